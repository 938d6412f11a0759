# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Start the ansible-playbook processes of apply and up. steps() and site() return a task result.

Both raise RefusedError on failure.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from ansible import constants as C
from ansible import context

from .._ansible.refused import RefusedError
from .._cluster_dir import up
from .._files.state import operation
from .._files.state.store import DIRECTORY, StateError
from .._inventory import deployed
from .._lifecycle import model, run
from .._lifecycle.context import Runners
from .._lifecycle.playbooks import SNAPSHOT
from .._patches import shared as caches
from .._progress import ending, journal
from .._progress.command import INHERITED, STEP, TYPED
from .._text.lines import clip
from . import attempt, fix_options, streams
from .child import StoppedError
from .lock import holder
from .parent import Parent

INTERRUPTED = "Interrupted. To resume, run the same command again."


def announce(text: str) -> None:
    """Print a message between child runs. Omit the STOPPED message if the final summary will show it."""
    if not (text.startswith(run.STOPPED) and journal.Operation.read(journal.own()).is_summarised):
        streams.say(fix_options.added(text))


def stopped(text: str) -> str:
    """Return the message of a task that has announced `text`. The default callback would print it a second time."""
    is_repeated = ending.has_default_callback() and streams.is_direct()
    return "A step has failed. Its cause and the next command are above." if is_repeated else text


def steps(
    parent: Parent, path: Path, check_mode: bool = False, runners: Runners | None = None
) -> dict[str, Any]:
    """Run the plan that is saved at path."""
    directory = path.parent.parent
    try:
        plan = model.STATE.loads(path.read_bytes(), directory)
    except StateError as exc:
        raise RefusedError("", str(exc)) from exc
    except OSError as exc:
        raise RefusedError(
            "", f"Cannot read the plan {path}: {exc.strerror}. Run k8n.cluster.plan."
        ) from exc
    result = {"changed": bool(plan.steps), "steps": [step.title for step in plan.steps]}
    if check_mode or not plan.steps:
        return {**result, "rc": 0}
    # A plan is refused unless --limit includes all cluster hosts, and the steps have limits of their own.
    child = caller(parent, "k8n.cluster.apply", directory, without=("subset",))
    messages = []

    def call(arguments: Sequence[str]) -> int:
        if arguments[0] == SNAPSHOT:
            result["took_snapshot"] = True
        return child(arguments)

    def say(text: str) -> None:
        messages.append(text.strip())
        announce(text)

    try:
        with attempt.recorded(directory, operation.APPLY):
            if code := run.run(
                plan, list(context.CLIARGS["inventory"]), directory, call, say, runners
            ):
                raise RefusedError("", stopped(messages[-1]), **result, rc=code)
    except StoppedError as exc:
        raise RefusedError("", INTERRUPTED, **result) from exc
    return {**result, "rc": 0}


def caller(
    parent: Parent,
    playbook: str,
    directory: Path,
    without: Sequence[str] = (),
    cache_facts: bool = True,
) -> Callable[[Sequence[str]], int]:
    """Return a function that runs one step of `playbook` with this run's options and lock.

    That function raises StoppedError.
    """
    # Drop --flush-cache, because a step with --limit needs the facts of the other hosts, which an earlier step cached.
    program, *options = parent.argv(playbook, without=("flush_cache", *without))
    command = [*up.program(program), *options, *([] if context.CLIARGS.get("become") else ["-b"])]
    environment = {
        STEP: "1",
        INHERITED: fix_options.of_run(),
        **holder.shared(),
        **caches.environment(),
        **(fact_cache(directory) if cache_facts else {}),
    }
    return lambda arguments: parent.run([*command, *arguments], arguments[0], environment)


def fact_cache(directory: Path) -> dict[str, str]:
    """Return the environment that enables a private fact cache, unless one is already configured.

    Kubespray needs the facts of hosts outside --limit. Facts include root's environment, so they must stay private.
    """
    if C.CACHE_PLUGIN not in ("memory", "ansible.builtin.memory"):
        return {}
    facts = directory / DIRECTORY / "facts"
    facts.parent.mkdir(mode=0o700, exist_ok=True)
    facts.mkdir(mode=0o700, exist_ok=True)
    (facts / ".gitignore").write_text("*\n", encoding="utf-8")
    return {"ANSIBLE_CACHE_PLUGIN": "jsonfile", "ANSIBLE_CACHE_PLUGIN_CONNECTION": str(facts)}


def site(parent: Parent, directory: Path, check_mode: bool = False) -> dict[str, Any]:
    """Run site.yml of a cluster directory, with its configuration and inventory, then take a snapshot."""
    result = {"changed": not check_mode, "path": str(directory)}
    if check_mode:
        return {**result, "rc": 0}
    command = up.command(
        parent.argv(up.PLAYBOOK, without=("inventory",)),
        (),
        directory,
        become=bool(context.CLIARGS.get("become")),
        extra={**parent.variables, **parent.extra_vars},
    )
    if not journal.Operation.read(journal.own()).is_summarised:
        # Reset the totals for the final summary, because an earlier import of up may have deployed another cluster.
        journal.Operation().write(journal.own())
    site_playbook = str(directory / up.SITE)
    environment = {
        **command.environment,
        TYPED: json.dumps(sys.argv),
        INHERITED: fix_options.of_run(without=("inventory",)),
    }

    def call(playbook: str) -> None:
        argv = [playbook if word == site_playbook else word for word in command.argv]
        if code := parent.run(argv, playbook, environment):
            message = f"{playbook} exited with status {code}. Fix the error above, then run the same command again."
            if (children := journal.Operation.read(journal.own())).cause:
                message += (
                    f" Cause: {clip(children.cause.splitlines()[0], 200)} Full log: {children.log}"
                )
            raise RefusedError("", message, **result, rc=code)

    try:
        with attempt.recorded(directory, operation.UP):
            call(site_playbook)
            if (directory / deployed.FILE).exists():
                call(SNAPSHOT)
    except StoppedError as exc:
        raise RefusedError("", INTERRUPTED, **result) from exc
    return {**result, "rc": 0}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The variables of k8n.cluster.maintain, including Kubespray's drain variables."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import yaml
from ansible import context
from ansible.module_utils.parsing.convert_bool import boolean

from ..._ansible.refused import RefusedError
from ..._text.outside import show
from .. import options as plan_options
from ..options import DEAD

ALWAYS, IF_REQUIRED, NEVER = "always", "if_required", "never"
RESTART = "k8n_maintain_restart"
_TASKS = "k8n_maintain_tasks"
_GATE = "k8n_workload_gate"
# Returns the value of a variable for one host, or None if it is unset.
Reader = Callable[[str], object]


class Work(NamedTuple):
    """The maintenance actions for each host. `tasks` is the absolute path of a task file, or empty."""

    reboot: str
    update: bool
    tasks: str

    def __str__(self) -> str:
        reboot = {ALWAYS: "reboot", IF_REQUIRED: "reboot if required"}.get(self.reboot)
        parts = (
            "update packages" if self.update else "",
            self.tasks and f"run {self.tasks}",
            reboot,
        )
        return ", ".join(filter(None, parts))


class HostOptions(NamedTuple):
    """Per-host drain and reboot options. `attempts` and `pod_selector` are passed to the node_drain module."""

    attempts: Sequence[Mapping[str, Any]]
    pod_selector: str
    reboot_timeout: int
    # Kubespray's variables for a confirmation prompt and for a pause. Each pair is (before the drain, before the
    # uncordon).
    confirms: tuple[bool, bool] = (False, False)
    pauses: tuple[int, int] = (0, 0)
    hooks: Sequence[str] = ()


class Gate(NamedTuple):
    """The workload check that must pass before the next drain.

    `accepted` lists workloads as NAMESPACE/NAME. `tasks` is the absolute path of a task file, or empty.
    """

    timeout: int = 600
    accepted: Sequence[str] = ()
    tasks: str = ""


class Options(NamedTuple):
    """The options of a maintenance run. `hosts` holds the selected hosts, in inventory order."""

    work: Work
    hosts: Mapping[str, HostOptions]
    max_unavailable: str
    budgets: Sequence[str]
    restart: bool
    gate: Gate = Gate()
    # Workers that the user has declared dead. They are excluded from `hosts`.
    dead: Sequence[str] = ()

    def batch_size(self, workers: int) -> int:
        number = int(self.max_unavailable.rstrip("%"))
        return max(1, workers * number // 100) if self.max_unavailable.endswith("%") else number


class _Variables:
    """Reads typed variables. An invalid value is added to `errors` and replaced by the default."""

    def __init__(self, get: Reader, errors: list[str]) -> None:
        self._get, self._errors = get, errors

    def text(self, name: str, default: str, pattern: str = ".*", expected: str = "one line") -> str:
        value = self._get(name)
        if isinstance(value, (str, int)) and re.fullmatch(pattern, str(value)):
            return str(value)
        if value is not None:
            self._errors.append(f"{name} is {show(value)}; expected {expected}.")
        return default

    def number(self, name: str, default: int, pattern: str = r"\d{1,6}") -> int:
        return int(self.text(name, str(default), pattern, f"an integer such as {default}"))

    def flag(self, name: str, default: bool) -> bool:
        value = self._get(name)
        try:
            return default if value is None else bool(boolean(value))
        except TypeError:
            self._errors.append(f"{name} is {show(value)}; expected true or false.")
            return default


def search_path() -> list[Path]:
    """Return the directories to search for a relative task file: the working directory, then the playbooks'."""
    return [Path.cwd(), *(Path(each).absolute().parent for each in context.CLIARGS.get("args", ()))]


def read(
    readers: Mapping[str, Reader], extra: Mapping[str, Any], search: Sequence[Path]
) -> Options:
    """Read and validate the maintenance options. Raises RefusedError.

    `readers` has a variable reader for each selected host. Relative task files are looked up in `search`.
    """
    errors: list[str] = []
    variables = {host: _Variables(get, errors) for host, get in readers.items()}
    shared = {_shared(each): host for host, each in variables.items()}
    if len(shared) > 1:
        errors.append(
            f"The maintenance variables differ between {' and '.join([*shared.values()][:2])}. Use the same "
            "values for all hosts, or select one group with --limit."
        )
    work, max_unavailable = min(shared)
    if not str(work):
        errors.append(
            f"k8n_maintain_reboot is never, and no other maintenance is requested. Set k8n_maintain_update or {_TASKS}."
        )
    if work.tasks:
        work = work._replace(tasks=_task_file(work.tasks, search, errors))
    first = readers[min(readers)]
    dead = plan_options.name_list({DEAD: first(DEAD)}, DEAD, "HOST")
    hosts = {
        host: _of_host(each)._replace(hooks=_hooks(readers[host], search, errors))
        for host, each in variables.items()
        if host not in dead
    }
    # Read the option that restarts the maintenance only from -e: in group_vars it would prevent every resume.
    restart = _Variables(extra.get, errors).flag(RESTART, False)
    _refuse(errors)
    name = plan_options.ACCEPT_BUDGETS
    budgets = plan_options.read({}, {name: first(name)}).budgets
    return Options(work, hosts, max_unavailable, budgets, restart, gate(first, search), dead)


def gate(get: Reader, search: Sequence[Path]) -> Gate:
    """Read the options of the workload health check that must pass between drains. Raises RefusedError."""
    errors: list[str] = []
    given, name = _Variables(get, errors), "k8n_accept_workloads"
    tasks = given.text(_GATE, "", expected="a path")
    found = Gate(
        given.number("k8n_workload_timeout", Gate().timeout),
        [*plan_options.name_list({name: get(name)}, name, "NAMESPACE/NAME")],
        tasks and _task_file(tasks, search, errors, _GATE),
    )
    _refuse(errors)
    return found


def of_drain(get: Reader) -> dict[str, Any]:
    """Return a host's options for the module node_drain. Raises RefusedError."""
    errors: list[str] = []
    found = _of_host(_Variables(get, errors))
    _refuse(errors)
    return {"attempts": found.attempts, "pod_selector": found.pod_selector}


def _refuse(errors: Sequence[str]) -> None:
    if errors:
        listed = "\n".join(f"- {each}" for each in dict.fromkeys(errors))
        raise RefusedError(listed, "Correct the variables above. Nothing changed.")


def _hooks(get: Reader, search: Sequence[Path], errors: list[str]) -> list[str]:
    files = get(name := "post_upgrade_hooks") or []
    return [
        _task_file(str(each), search, errors, name)
        for each in (files if isinstance(files, list) else [files])
    ]


def _shared(given: _Variables) -> tuple[Work, str]:
    reboot = given.text(
        "k8n_maintain_reboot",
        IF_REQUIRED,
        f"{ALWAYS}|{IF_REQUIRED}|{NEVER}",
        "always, if_required or never",
    )
    work = Work(
        reboot, given.flag("k8n_maintain_update", False), given.text(_TASKS, "", expected="a path")
    )
    return work, given.text(
        "k8n_maintain_max_unavailable",
        "1",
        r"[1-9]\d{0,4}|([1-9]\d?|100)%",
        "a positive number or a percentage",
    )


def _of_host(given: _Variables) -> HostOptions:
    """Read one host's options.

    The defaults are those of Kubespray's upgrade/pre-upgrade role, except that pods keep their own grace period.
    """

    def attempt(prefix: str, retries: int) -> dict[str, Any]:
        return {
            "grace_period": given.number(f"{prefix}_grace_period", -1, r"-?\d{1,6}"),
            "timeout": given.text(
                f"{prefix}_timeout", "360s", r"0|(\d+[hms])+", "a duration such as 360s"
            ),
            "retries": given.number(f"{prefix}_retries", retries),
            "delay": given.number(f"{prefix}_retry_delay_seconds", 10),
            "disable_eviction": prefix != "drain",
        }

    attempts = [attempt("drain", 3)]
    if given.flag("drain_fallback_enabled", False):
        attempts.append(attempt("drain_fallback", 0))
    return HostOptions(
        attempts if given.flag("drain_nodes", True) else [],
        given.text("drain_pod_selector", ""),
        given.number("k8n_maintain_reboot_timeout", 600, r"[1-9]\d{0,5}"),
        (
            given.flag("upgrade_node_confirm", False),
            given.flag("upgrade_node_post_upgrade_confirm", False),
        ),
        (
            given.number("upgrade_node_pause_seconds", 0),
            given.number("upgrade_node_post_upgrade_pause_seconds", 0),
        ),
    )


def _task_file(name: str, search: Sequence[Path], errors: list[str], variable: str = _TASKS) -> str:
    candidates = [directory / os.path.expanduser(name) for directory in search]
    path = next(filter(os.path.isfile, candidates), candidates[0]).resolve()
    try:
        content = path.read_bytes()
        if not content.startswith(b"$ANSIBLE_VAULT") and not _is_task_list(content):
            errors.append(
                f"{variable}: {path} is not a list of tasks. Use the format of include_tasks, without plays."
            )
    except OSError as exc:
        errors.append(f"{variable}: cannot read {path}: {exc.strerror}.")
    except yaml.YAMLError as exc:
        # Report only the line number. The parser's message quotes the line, which may hold a secret.
        mark = getattr(exc, "problem_mark", None)
        errors.append(
            f"{variable}: {path} is not valid YAML{f' at line {mark.line + 1}' if mark else ''}."
        )
    return str(path)


def _is_task_list(content: bytes) -> bool:
    root = yaml.compose(content, yaml.SafeLoader)
    return isinstance(root, yaml.SequenceNode) and all(
        isinstance(task, yaml.MappingNode)
        and all(key.value != "hosts" for key, _value in task.value)
        for task in root.value
    )

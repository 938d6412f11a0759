# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The steps of a plan, one after another, each a few runs of Ansible with a verify at its end."""

from __future__ import annotations

import json
import shlex
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from .._checks.deployed.model import PLAN
from .._files import private_file
from .._files.state.store import DIRECTORY, StateError, StateFile
from .._text.outside import address
from . import first
from .commands import CHECKS, KUBESPRAY, LEAVING, commands
from .model import (
    ADD,
    FIRST,
    REJOIN,
    RENEW,
    REPAIR,
    RESTORE,
    SETTINGS,
    STATE,
    UPGRADE,
    UPGRADE_ETCD,
    Plan,
    Step,
)

SAVED = STATE.path


def _seconds(data: dict[str, Any]) -> dict[str, float]:
    # Version 0 is the mapping alone.
    found = data["seconds"] if data.pop("version") else data
    return {kind: float(seconds) for kind, seconds in found.items()}


TIMES = StateFile(
    DIRECTORY / "steps.json", 1, _seconds, "It holds only durations. Delete it: rm {path}", oldest=0
)


def leaving(step: Step) -> str:
    """The inventory of the hosts that are removed, beside the other one: so they are the last of their groups."""
    hosts: dict[str, dict[str, Any]] = {}
    for name, where in step.addresses.items():
        ip = address(where)
        own = {} if ip is None else {"ip6": ip} if ":" in ip else {"ip": ip, "access_ip": ip}
        hosts[name] = {"ansible_host": where, **own}
    groups = ["kube_node", *(["kube_control_plane"] if step.control_plane else [])]
    children = {group: {"hosts": hosts} for group in groups}
    return json.dumps({"k8s_cluster": {"children": children}}, indent=1) + "\n"


def _stopped(step: Step, arguments: Sequence[str]) -> str:
    """What is so after a run of a step that has failed, and what to do."""
    if arguments[0] in CHECKS:
        # By apply the whole step would run again: an upgrade would drain each node once more.
        again = shlex.join(["ansible-playbook", arguments[0], "-b", *arguments[1:]])
        return (
            "The step is done, and only the check at its end has failed. Fix what that says above, and make it again, "
            f"with the options that apply had: {again}. Only then run k8n.cluster.apply again, for what is left."
        )
    return f"{_safe(step)} Then run k8n.cluster.apply again: it goes on from where things are."


def _safe(step: Step) -> str:
    """What is so in the middle of a step, and what to do."""
    if step.what in (UPGRADE, UPGRADE_ETCD):
        return (
            "The cluster goes on, some of it upgraded and some not: run nothing else on it. Fix what the failed task "
            "says above."
        )
    if step.what == RESTORE:
        return (
            "No data was deleted. Fix what the failed task says above, and run k8n.cluster.plan, which says what is "
            "left."
        )
    if step.members or step.what == REJOIN:
        return "etcd goes on with the members that it has. Fix what the failed task says above."
    hosts = ", ".join(step.hosts)
    if step.what == RENEW:
        return "What is renewed stays so, and the rest goes on until it ends. Fix what the failed task says above."
    if step.what in (SETTINGS, REPAIR):
        return "What has its new settings keeps them. Fix what the failed task says above."
    if step.what not in (ADD, FIRST):
        return (
            f"{hosts} may be cordoned, and some of its pods gone. To keep it, write it back into the inventory and run "
            f"'kubectl uncordon {hosts}' on a control plane host. If it is gone for good, run k8n.cluster.plan first, "
            "which then asks nothing of it. Else fix what the failed task says above."
        )
    if step.control_plane:
        return "What ran goes on. Fix what the failed task says above."
    return (
        f"The cluster goes on as it was: only {hosts} and the facts of the others were touched. Fix what the failed "
        "task says above."
    )


def times(folder: Path) -> dict[str, float]:
    """How many seconds a step of each kind took the last time."""
    return TIMES.read(folder) or {}


def run(
    plan: Plan,
    inventories: Sequence[str],
    folder: Path,
    call: Callable[[Sequence[str]], int],
    say: Callable[[str], None],
) -> int:
    """Do it; call runs ansible-playbook with these arguments. Stops at the first run that fails, with its status."""
    for number, step in enumerate(plan.steps, 1):
        say(f"\nSTEP {number} of {len(plan.steps)}: {step.title}")
        began = time.monotonic()
        if step.addresses:
            private_file.write(folder / LEAVING, leaving(step))
        checked = any(before.members for before in plan.steps[: number - 1])
        for arguments in commands(step, inventories, folder, checked):
            if code := call(arguments):
                if step.what == UPGRADE and arguments[0] == KUBESPRAY:
                    # Kubespray leaves cordoned what it had cordoned, for ever: a later run opens only its own.
                    call(["k8n.cluster.uncordon"])
                say(
                    f"\nSTOPPED in step {number} of {len(plan.steps)} ({step.title}), at {arguments[0]}. "
                    f"{_stopped(step, arguments)}"
                )
                return code
        try:
            if step.what == FIRST:
                first.write_down(folder, step.heads)
            took = {**times(folder), step.kind: round(time.monotonic() - began, 1)}
            TIMES.write(folder, TIMES.dumps({"seconds": took}))
        except StateError as exc:
            say(f"\nSTOPPED after step {number} of {len(plan.steps)}: {exc}")
            return 1
    # What comes next is another plan.
    (folder / SAVED).unlink()
    end = (
        ", and the cluster is verified."
        if plan.steps[-1].verifies
        else f". The cluster does not have the hosts of the inventory yet: run {PLAN}."
    )
    say(f"\nDONE: {len(plan.steps)} of {len(plan.steps)} steps{end}")
    return 0

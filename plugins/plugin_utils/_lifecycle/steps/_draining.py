# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Runs of upgrade_cluster.yml that drain nodes: waves, uncordoning and retries."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from ..._files.state import operation
from ..._progress import journal
from ..._text.words import some
from ..context import Execution
from ..draining import waves
from ..maintenance import child
from ..playbooks import Command, extra_vars
from ..upgrades.node_roll import NodeRoll

_UNCORDON = "k8n.cluster.__internal.uncordon"
_RETRIES = 2


class Draining(list[str]):
    """A command that drains `hosts`, or all hosts if empty. `command_for` builds the command for any hosts."""

    def __init__(self, command_for: Callable[..., Command], hosts: Sequence[str]) -> None:
        super().__init__(command_for(*hosts))
        self.command_for, self.hosts = command_for, hosts


def uncordon(hosts: Sequence[str]) -> Command:
    """Return the command that uncordons the hosts.

    Kubespray would neither drain nor uncordon a node that an earlier attempt left cordoned.
    """
    return [_UNCORDON, *extra_vars(_k8n_uncordon=hosts)]


def cleanup(folder: Path) -> Iterator[Command]:
    """Yield the command that uncordons the nodes that a failed run left cordoned.

    With a plan saved by 0.3.0, those nodes are not recorded, so all are uncordoned. That is safe, because such a plan
    starts only if no node is cordoned.
    """
    if not (upgrade := operation.read(folder).upgrade):
        yield [_UNCORDON]
    elif upgrade.cordons:
        yield uncordon(upgrade.cordons)


def call(command: Command, execution: Execution) -> int:
    """Run a command that does not drain nodes, and return its exit status.

    A successful uncordon is noted in operation.json, so that a later cordon is attributed to the user.
    """
    if not (code := execution.call(command)) and command[0] == _UNCORDON:
        with operation.editing(execution.folder) as record:
            if record.upgrade:
                record.upgrade.is_uncordoned = True
    return code


def run(draining: Draining, nodes: NodeRoll, execution: Execution) -> int:
    hosts = [*nodes.control_plane, *nodes.workers]
    if named := {*draining.hosts}:
        hosts = [host for host in hosts if host in named]
        if nodes.has_waves and named <= {*nodes.workers}:
            return _in_waves(draining, hosts, nodes, execution)
    _note(execution.folder, [[host] for host in hosts])
    command = [*draining, *(extra_vars(serial=1) if nodes.has_waves else [])]
    rest = [*command, *nodes.after_preparation]
    command = rest if hosts and {*hosts} <= {*nodes.prepared} else command
    for retry in range(1, _RETRIES + 1):
        if not (code := execution.call(command)) or not _was_late(
            nodes.control_plane[0], execution
        ):
            return code
        execution.say(
            f"\nRETRY {retry} of {_RETRIES}: kubeadm's health check passed, but after kubeadm had given up."
        )
        replace(journal.Operation.read(journal.own()), cause="").write(journal.own())
        if any(map(execution.call, cleanup(execution.folder))):
            return code
        command = rest
    return execution.call(command)


def _was_late(first: str, execution: Execution) -> bool:
    upgrade = operation.read(execution.folder).upgrade
    if not upgrade or first not in upgrade.active:
        return False
    results = child.run(execution.call, {"health_check": [first]})
    return results is not None and results["health_check"].get("late") is True


def _in_waves(draining: Draining, pending: list[str], nodes: NodeRoll, execution: Execution) -> int:
    limits = [*nodes.limits]
    while pending:
        known = _loads(pending, nodes, execution) if limits[0] > 1 and pending[1:] else {}
        wave = next(waves.chosen(pending, limits, known))
        execution.say(f"\nWAVE: {some(wave, 10)}")
        _note(execution.folder, [wave])
        tags = nodes.after_preparation if {*wave} <= {*nodes.prepared} else []
        if code := execution.call(
            [*draining.command_for(*wave), *extra_vars(serial="100%"), *tags]
        ):
            return code
        pending, limits = [host for host in pending if host not in wave], limits[1:] or limits
    return 0


def _loads(hosts: Sequence[str], nodes: NodeRoll, execution: Execution) -> waves.Loads:
    selectors = {nodes.names[host]: "" for host in hosts}
    results = child.run(
        execution.call, {"forecast": nodes.control_plane[:1], "selectors": selectors}
    )
    found = results and results["forecast"].get("nodes")
    return (
        waves.loads({host: found.get(nodes.names[host]) for host in hosts})
        if isinstance(found, Mapping)
        else {}
    )


def _note(folder: Path, order: list[list[str]]) -> None:
    with operation.editing(folder) as record:
        if record.upgrade:
            record.upgrade.drains(order)

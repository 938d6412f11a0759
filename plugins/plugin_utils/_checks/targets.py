# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""An extra variable that names a cluster or hosts is honoured or refused, never ignored."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from .._ansible.settled import Settled
from .._cluster_dir import directory
from .._cluster_dir.mistakes import InitError
from .._cluster_dir.nodes import entries
from .._inventory import groups
from .._inventory.mistakes import Mistakes
from .._inventory.nodes import read_nodes
from .._inventory.sources import read_list
from .._live.addresses import ADDRESSES, addresses, normal
from .._progress.command import INHERITED, STEP
from .._text.outside import show
from .._text.words import some

DIRECTORY, NODES, HOSTS = VARIABLES = ("k8n_dir", "k8n_nodes", "k8n_hosts")


def mistakes(task: Any, task_vars: Mapping[str, Any], all_hosts: bool) -> Iterator[str]:
    """all_hosts: the playbook does not read k8n_hosts. Values that name the whole active cluster are accepted."""
    manager, hostvars = task.get_variable_manager(), task_vars["hostvars"]
    hosts = groups.hosts(task_vars["groups"])
    # A step was checked by its parent run, and up has read the directory and the nodes for its child.
    names = (HOSTS,) if INHERITED in os.environ else VARIABLES
    if not hosts or STEP in os.environ:
        return
    variables = Settled(hostvars[hosts[0]])
    given = {name: variables.get(name) for name in names if name in manager.extra_vars}
    active = Path(str(variables.get("inventory_dir")))
    if (named := given.get(DIRECTORY)) and not _is_active(str(named), active):
        yield (
            f"{DIRECTORY} is {show(named)}, but this command would act on the cluster in {active} ({some(hosts)}). "
            f"Only up, init, controller and unpack read {DIRECTORY}. Remove it, or switch clusters first: "
            f"{directory.switch_to(Path(os.path.abspath(os.path.expanduser(str(named)))))}"
        )
    if given.get(NODES) and (others := _unlisted(given[NODES], hosts, hostvars)):
        yield _not_limited(NODES, others, "up and init")
    if all_hosts and given.get(HOSTS):
        selected = manager._inventory.get_hosts(
            given[HOSTS], ignore_limits=True, ignore_restrictions=True
        )
        if others := sorted({*hosts} - {host.name for host in selected}):
            yield _not_limited(HOSTS, others, "preflight and prepare")


def _is_active(named: str, active: Path) -> bool:
    """A relative path in a variable file also names the cluster when the command runs inside its directory."""
    path = Path(os.path.abspath(os.path.expanduser(named)))
    if os.path.exists(path):
        return path.resolve() == active.resolve()
    return str(active).endswith(f"/{os.path.normpath(named)}")


def _unlisted(value: object, hosts: Sequence[str], hostvars: Mapping[str, Any]) -> list[str]:
    errors = Mistakes()
    try:
        nodes = read_nodes(read_list(entries(value), NODES, errors), errors)
    except InitError:
        nodes = []
    listed = {normal(str(node.primary)) for node in nodes}
    return [
        host
        for host in hosts
        if not listed & addresses({key: Settled(hostvars[host]).get(key) for key in ADDRESSES})
    ]


def _not_limited(variable: str, others: Sequence[str], readers: str) -> str:
    return (
        f"{variable} leaves out {some(others)}, but only {readers} read it: this command would act on all hosts. "
        f"Remove {variable}. To select hosts, use --limit. To remove a host from the cluster, take it out of the "
        "inventory and run k8n.cluster.plan."
    )

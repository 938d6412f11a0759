# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Detect extra variables, such as k8n_dir or k8n_hosts, that the running playbook would ignore.

The user may believe that they select a cluster, hosts or data. Such a variable is an error if ignoring it could change
hosts that the user did not mean, and a warning otherwise.
"""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible.utils.display import Display

from .._ansible.settled import Settled
from .._cluster_dir import directory, inventory_options
from .._cluster_dir.mistakes import InitError
from .._cluster_dir.nodes import entries
from .._inventory import groups, roles
from .._inventory.mistakes import IpListError, Mistakes
from .._inventory.nodes import read_nodes
from .._inventory.sources import read_list
from .._live.addresses import ADDRESSES, addresses, normal
from .._progress.command import INHERITED, STEP
from .._text.outside import show
from .._text.words import some
from . import playbook_options

DIRECTORY, NODES, HOSTS = VARIABLES = ("k8n_dir", "k8n_nodes", "k8n_hosts")
_ROLES = {"k8n_control_plane": roles.CONTROL_PLANE, "k8n_etcd": roles.ETCD}
_JUMP_HOST, _SNAPSHOT = "k8n_jump_host", "k8n_snapshot"
# The playbooks for which k8n_snapshot is an error. They ignore it, but a user who passes it may expect them to restore
# that snapshot, or to take one first.
_REPLACE_DATA = ("apply", "converge", "deploy", "kubespray", "reset")


class _Mismatch(NamedTuple):
    text: str
    is_harmless: bool = False


def mistakes(
    task: Any, task_vars: Mapping[str, Any], all_hosts: bool, read_only: bool = False
) -> Iterator[str]:
    """Yield an error for each ignored extra variable that could lead to unintended changes, and warn about the rest.

    `all_hosts` is true if the playbook ignores k8n_hosts. `read_only` is true if it changes no host.
    """
    inventory, hostvars = task_vars["groups"], task_vars["hostvars"]
    # Skip a run that is a step of another playbook, such as apply: that parent run has already checked the variables.
    if not groups.hosts(inventory) or STEP in os.environ:
        return
    for each in _selection(task.get_variable_manager(), inventory, hostvars, all_hosts):
        if read_only or each.is_harmless:
            Display().warning(each.text)
        else:
            yield each.text
    for name, text in {} if read_only else playbook_options.unread_in_run().items():
        if why := _contradiction(name, inventory, hostvars):
            yield f"{text} {why} Remove the option."


def _selection(
    manager: Any,
    inventory: Mapping[str, Sequence[str]],
    hostvars: Mapping[str, Any],
    all_hosts: bool,
) -> Iterator[_Mismatch]:
    hosts = groups.hosts(inventory)
    variables = Settled(hostvars[hosts[0]])
    # If another playbook, such as up, started this run, check only k8n_hosts: the parent has already applied k8n_dir
    # and k8n_nodes.
    names = (HOSTS,) if INHERITED in os.environ else VARIABLES
    given = {name: variables.get(name) for name in names if name in manager.extra_vars}
    active = Path(str(variables.get("inventory_dir")))
    if (named := given.get(DIRECTORY)) and not _is_active(str(named), active):
        yield _Mismatch(
            f"{DIRECTORY} is {show(named)}, but this command acts on the cluster in {active} ({some(hosts)}). "
            f"Only up, init, controller and unpack read {DIRECTORY}. Remove it, or switch clusters first: "
            f"{directory.switch_to(Path(os.path.abspath(os.path.expanduser(str(named)))))}"
        )
    if given.get(NODES):
        yield from _nodes(given[NODES], bool(named), inventory, hostvars)
    if all_hosts and given.get(HOSTS):
        selected = manager._inventory.get_hosts(
            given[HOSTS], ignore_limits=True, ignore_restrictions=True
        )
        if others := sorted({*hosts} - {host.name for host in selected}):
            yield _Mismatch(_not_limited(HOSTS, others, "preflight and prepare"))


def _nodes(
    value: object,
    has_directory: bool,
    inventory: Mapping[str, Sequence[str]],
    hostvars: Mapping[str, Any],
) -> Iterator[_Mismatch]:
    """Yield a mismatch if k8n_nodes omits inventory hosts.

    The mismatch is marked harmless if k8n_nodes appears to come from the variable file that created the cluster. That
    file does not list workers added later, but the user still means the whole cluster.
    """
    in_file = NODES not in playbook_options.typed_in_run()
    try:
        others = _unlisted(value, groups.hosts(inventory), hostvars)
    except (InitError, IpListError) as exc:
        yield _Mismatch(
            f"Cannot compare {NODES} with the inventory ({exc}). Only up and init read it: this command acts on all "
            f"hosts. Remove {NODES}.",
            in_file and has_directory,
        )
        return
    if others:
        has_core = {*others}.isdisjoint(groups.hosts(inventory, tuple(_ROLES.values())))
        yield _Mismatch(
            _not_limited(NODES, others, "up and init"), in_file and (has_directory or has_core)
        )


def _contradiction(
    name: str, inventory: Mapping[str, Sequence[str]], hostvars: Mapping[str, Any]
) -> str:
    """Return why it is unsafe that this playbook ignores the variable `name`, or "" if it is safe."""
    value = Settled(hostvars[groups.hosts(inventory)[0]]).get(name)
    if not value:
        return ""
    if name in _ROLES and not _describes(
        value, members := inventory.get(_ROLES[name], ()), hostvars
    ):
        return (
            f"It is {show(value)}, but the group {_ROLES[name]} has {some(members) or 'no host'}."
        )
    if name == _JUMP_HOST and "bastion" not in inventory["all"]:
        return "The inventory has no bastion, so its addresses could lead to other machines."
    if name == _SNAPSHOT and playbook_options.running() in _REPLACE_DATA:
        return "It would change the hosts without that snapshot."
    return ""


def _describes(value: object, members: Sequence[str], hostvars: Mapping[str, Any]) -> bool:
    """Return whether `value`, a count or a list of names and addresses, matches the group's members."""
    try:
        wanted = inventory_options.options({"etcd": value})["etcd"]
        if not isinstance(wanted, list):
            return bool(wanted == len(members))
        unnamed = [host for host in members if host not in wanted]
        return not _unlisted([each for each in wanted if each not in members], unnamed, hostvars)
    except (InitError, IpListError):
        return False


def _is_active(named: str, active: Path) -> bool:
    """Return whether the path `named` refers to `active`, the cluster directory of this run.

    A relative path that does not exist matches if `active` ends with it. That happens if the path comes from a variable
    file and the command runs inside the cluster directory.
    """
    path = Path(os.path.abspath(os.path.expanduser(named)))
    if os.path.exists(path):
        return path.resolve() == active.resolve()
    return str(active).endswith(f"/{os.path.normpath(named)}")


def _unlisted(value: object, hosts: Sequence[str], hostvars: Mapping[str, Any]) -> list[str]:
    """Return the hosts whose addresses are not in the node list `value`. Raises InitError and IpListError."""
    errors = Mistakes()
    listed = {
        normal(str(node.primary))
        for node in read_nodes(read_list(entries(value), NODES, errors), errors)
    }
    others = [
        host
        for host in hosts
        if not listed & addresses({key: Settled(hostvars[host]).get(key) for key in ADDRESSES})
    ]
    if others:
        errors.raise_if_any()
    return others


def _not_limited(variable: str, others: Sequence[str], readers: str) -> str:
    return (
        f"{variable} leaves out {some(others)}, but only {readers} read it: this command acts on all hosts. "
        f"Remove {variable}. To select hosts, use --limit. To remove a host from the cluster, take it out of the "
        "inventory and run k8n.cluster.plan."
    )

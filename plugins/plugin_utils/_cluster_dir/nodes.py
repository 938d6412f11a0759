# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Convert the node list from the command line to entries for the ip_list inventory plugin."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .._inventory.cluster import build_cluster
from .._inventory.formats.stated import contradiction
from .._inventory.items import split_words
from .._inventory.mistakes import IpListError
from .._inventory.model import Cluster
from .._text.lines import counted, table
from .._text.words import some
from . import inventory_options, node_file
from .mistakes import InitError
from .names import is_name

VARIABLE = "k8n_nodes"
PLUGIN = "k8n.cluster.ip_list"
# The inventory file of a cluster directory. The plugin recognizes it by the ending k8n.yml.
FILE = "cluster.k8n.yml"
# The inventory file names used by Kubespray's sample, its guides and its former inventory_builder.
OTHER_FILES = ("inventory.ini", "hosts.yaml", "hosts.yml", "hosts.ini")
SSH_PORT = 22
# The host variables that identify a host and how to connect to it. The legacy ansible_ssh_* names apply if the newer
# ones are not set.
VARIABLES = (
    "ansible_host",
    "ansible_ssh_host",
    "ansible_port",
    "ansible_ssh_port",
    "ansible_connection",
    "ansible_user",
    "ip",
    "ip6",
    "group_names",
    "kube_proxy_mode",
)
_NAMED = 5
_LISTED = 12
# Enough hosts for three dedicated control plane hosts and two workers.
_MANY = 5
_ROLES = {"kube_control_plane": "control plane", "etcd": "etcd", "kube_node": "worker"}

NOTHING_GIVEN = (
    f"{VARIABLE}: not set, and {FILE} does not exist yet; list the host addresses, "
    f"such as -e {VARIABLE}=10.10.1.2-4,10.20.1.3."
)


@dataclass(frozen=True)
class Target:
    """A host and its SSH address. `local` is true if it is the control node itself."""

    name: str
    address: str
    port: int = SSH_PORT
    local: bool = False
    # The jump host as an ssh destination, or "".
    jump: str = ""
    # The host's `ip` and `ip6`, which identify the machine even if its name, SSH port or access address changes.
    own: Sequence[str] = field(default=(), compare=False)
    groups: Sequence[str] = field(default=(), compare=False)
    bastion: Target | None = field(default=None, compare=False)
    proxy_mode: str = field(default="", compare=False)

    @property
    def known_as(self) -> str:
        """The host's name in known_hosts: ADDRESS, or [ADDRESS]:PORT."""
        return self.address if self.port == SSH_PORT else f"[{self.address}]:{self.port}"


def entries(
    value: object,
    warn: Callable[[str], object] = lambda _message: None,
    stated: Callable[[list[str]], object] = lambda _addresses: None,
) -> list[Any]:
    """Return the nodes as a list of entries, or [] if none are given. Raises InitError for an ambiguous string.

    In a command-line string, commas separate nodes, because spaces would need quotes. In a list item, as in ip_list, a
    comma joins the name and addresses of one host.
    """
    if value is None or value == "":
        return []
    if not isinstance(value, str):
        return list(value) if isinstance(value, (list, tuple)) else [value]
    if "{{" not in value and (listed := node_file.read(value, warn, stated)) is not None:
        return listed
    words = [part for word in split_words(value) for part in _names_apart(word)]
    bound = next((word for word in words if "," in word), None)
    if bound is None or "{{" in value:
        return words
    parts = [part for part in bound.split(",") if part]
    named = next((part for part in parts if is_name(part)), None)
    item = f"""-e '{{"{VARIABLE}": ["{bound}"]}}'"""
    if named is not None:
        raise InitError(
            f"{VARIABLE}: {named!r} is not an address. In a string, a comma separates nodes; to name "
            "a host, pass name,ip as "
            f'a list item, such as -e \'{{"{VARIABLE}": ["db1,10.10.3.3"]}}\'.'
        )
    if len(words) > 1:
        raise InitError(
            f"{VARIABLE}: {bound!r} can mean one host with its access address, or {len(parts)} hosts, because "
            f"spaces separate the nodes here. For one host write a list, {item}; for {len(parts)} add a space "
            f"after the comma."
        )
    return parts


def _names_apart(word: str) -> list[str]:
    """Split a word at its commas if all parts are names. If one is an address, the parts describe one host."""
    parts = [part for part in word.split(",") if part]
    return parts if all(map(is_name, parts)) else [word]


def cluster(
    given: list[Any],
    defaults: Mapping[str, object],
    options: Mapping[str, object],
    even_waived: Callable[[], bool] = lambda: False,
) -> Cluster:
    """Build the cluster from the entries. Raises InitError with all errors that ip_list finds.

    `defaults` maps every ip_list option to its default, and `options` are the options given besides the nodes.
    `even_waived` is passed to build_cluster.
    """
    written = {"plugin": PLUGIN, "nodes": given, **options}
    try:
        return build_cluster(written, defaults, Path.cwd(), even_waived=even_waived)
    except IpListError as exc:
        raise InitError(*inventory_options.renamed(exc.mistakes)) from exc


def contradicted(marked: Sequence[str], hosts: Sequence[Target]) -> list[str]:
    """Return an error if the hosts that a table calls control plane hosts would not get that role."""
    chosen = [host.own[0] for host in hosts if "kube_control_plane" in host.groups and host.own]
    mistake = contradiction(marked, chosen, "k8n_control_plane")
    return [f"{VARIABLE}: {mistake}."] if mistake else []


def in_both_roles(options: Mapping[str, Any], hosts: Sequence[Target]) -> list[str]:
    """Return an error if the list in k8n_workers has a control plane host."""
    both = [host.name for host in hosts if {"kube_control_plane", "kube_node"} <= {*host.groups}]
    if not (both and isinstance(options.get("workers"), list)):
        return []
    return [
        f"k8n_workers: {some(both)} would also be in the control plane; expected only other hosts. Remove them from "
        "the list, choose others with k8n_control_plane, or leave out k8n_workers to run pods on every host."
    ]


def jump(variables: Mapping[str, Any]) -> str:
    """Return the bastion as an ssh:// destination, or "" if its variables lack the user or the address."""
    user, there = variables.get("ansible_user"), target("", variables)
    if not user or not there.address:
        return ""
    address = f"[{there.address}]" if ":" in there.address else there.address
    return f"ssh://{user}@{address}:{there.port}"


def target(name: str, variables: Mapping[str, Any], through: str = "") -> Target:
    """Build a host's Target from its inventory variables. `through` is the jump host."""
    port = str(variables.get("ansible_port") or variables.get("ansible_ssh_port") or "")
    return Target(
        name,
        str(variables.get("ansible_host") or variables.get("ansible_ssh_host") or name),
        int(port) if port.isdigit() else SSH_PORT,
        local=variables.get("ansible_connection") == "local",
        jump=through,
        own=tuple(str(variables[each]) for each in ("ip", "ip6") if variables.get(each)),
        groups=tuple(variables.get("group_names", ())),
        proxy_mode=str(variables.get("kube_proxy_mode") or ""),
    )


def overview(hosts: Sequence[Target]) -> str:
    """Format a table of the parsed hosts and their roles, control plane and etcd first."""
    ordered = sorted(hosts, key=lambda host: [group not in host.groups for group in _ROLES])
    rows = [
        (
            host.name,
            host.known_as,
            ", ".join(role for group, role in _ROLES.items() if group in host.groups),
        )
        for host in ordered[:_LISTED]
    ]
    more = [f"and {len(hosts) - len(rows)} more"] if hosts[_LISTED:] else []
    if len(hosts) >= _MANY and sum("kube_control_plane" in host.groups for host in hosts) == 1:
        more.append(
            "With one control plane host, its failure stops the Kubernetes API. For a new cluster with three that run "
            "no other pods, add: -e k8n_control_plane=3 -e k8n_workers=exclude_control_plane"
        )
    return "\n".join(
        [
            f"The inventory has {counted(len(hosts))}:",
            *table(("NAME", "ADDRESS", "ROLES"), rows),
            *more,
        ]
    )


def dropped(before: Iterable[Target], after: Iterable[Target]) -> str:
    """Return a message about the hosts that the new inventory would drop, or "" if there are none."""
    names = _not_among(before, after)
    if not names:
        return ""
    return (
        f"{VARIABLE} omits hosts that are in {FILE}: {some(names, _NAMED)}. For another cluster, set a different "
        f"k8n_dir. To remove them from this one, add -e init_overwrite={FILE}; if it is deployed, then plan and apply."
    )


def ignored(given: Iterable[Target], there: Iterable[Target]) -> str:
    """Return a message about the hosts in k8n_nodes that the user-edited inventory lacks, or "" if there are none.

    init does not overwrite an edited inventory, so it cannot add them.
    """
    names = _not_among(given, there)
    if not names:
        return ""
    return (
        f"{VARIABLE} lists hosts that are not in {FILE}: {some(names, _NAMED)}. init does not overwrite your "
        f"edits: add them to that file, or set init_overwrite={FILE}, which keeps a backup of yours."
    )


def renamed(hosts: Iterable[Target], there: Iterable[Target], file: str) -> str:
    """Return a message about hosts that have a different name in the inventory `file`, or "" if there are none."""
    names = {address: host.name for host in there for address in host.own or (host.address,)}
    found = []
    for host in hosts:
        known = {names[each]: each for each in (host.address, *host.own) if each in names}
        if known and host.name not in known:
            found.append((host.name, *next(iter(known.items()))))
    if not found:
        return ""
    new, old, address = found[0]
    more = f" ({len(found) - 1} more like this)" if found[1:] else ""
    return (
        f"{VARIABLE}: {file} in this directory gives {address} the name {old}, but {FILE} would name it "
        f"{new}{more}. A node of a running cluster cannot be renamed. Pass the existing names as list items, -e "
        f'\'{{"{VARIABLE}": ["{old},{address}"]}}\', or continue with -i {file} and without init; if that cluster '
        f"is gone, delete {file}."
    )


def _not_among(hosts: Iterable[Target], others: Iterable[Target]) -> list[str]:
    """Return the names of the hosts that share no address with any host in `others`."""
    known = {address for other in others for address in other.own or (other.known_as,)}
    return [host.name for host in hosts if known.isdisjoint(host.own or (host.known_as,))]

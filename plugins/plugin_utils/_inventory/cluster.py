# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from pathlib import Path

from . import deployed as _deployed
from . import sticky
from .address_checks import check_families, find_duplicates, locate
from .formats import stated
from .given import BASTION, Hosts, read_bastion, read_given
from .items import Item
from .local import is_this_machine
from .mistakes import AddressMistakes, Mistakes
from .model import Cluster, assemble
from .naming import ROLES, Names, Naming, read_naming
from .node import Node
from .nodes import read_nodes
from .options import Entries, Options, read_options
from .references import Directory, find_all
from .selection import RoleRequest, Roles, check_counts, check_even, choose_roles
from .sources import read_list, read_nodes_file
from .zones import Zones, read_zones

_NO_NODES = (
    "no nodes are given; set nodes to a list of addresses, or nodes_file to the path of"
    " such a list, or set the environment variable K8N_NODES"
)
_NO_OCTETS = "is IPv6, so the naming pattern cannot use its octets; use {ip} in the pattern or give the host a name"


def build_cluster(
    written: Mapping[str, object],
    defaults: Mapping[str, object],
    folder: Path,
    is_local: Callable[[str], bool] = is_this_machine,
    even_waived: Callable[[], bool] = lambda: False,
) -> Cluster:
    """Build the inventory from the source file's options in `written`. Raises IpListError with all errors.

    `defaults` maps every option to its default. `folder` contains the source file and the deployment state.
    `even_waived` returns whether a waiver allows an even number of etcd members, and is called only if needed.
    """
    mistakes = Mistakes()
    options = read_options(written, defaults, mistakes)
    zones = read_zones(options.zones, mistakes)
    naming = read_naming(options.naming, options.role_names, mistakes)
    before = len(mistakes)
    nodes = read_nodes(
        _items(options, written.get("nodes") is not None, folder, mistakes), mistakes
    )
    if not nodes and len(mistakes) == before:
        mistakes.add("nodes", _NO_NODES)
    complete = len(mistakes) == before
    directory = Directory(nodes, lambda node: _possible_names(node, naming, zones))
    excluded = find_all(options.exclude, "exclude", directory, mistakes) if nodes else {}
    kept = [position for position in range(len(nodes)) if position not in excluded]
    if nodes and not kept:
        mistakes.add("exclude", f"all {len(nodes)} nodes are excluded; keep at least one")
    hosts = [nodes[position] for position in kept]
    doubled = find_duplicates(hosts, mistakes)
    check_families(hosts, mistakes)
    zone_names = locate(hosts, zones, mistakes)
    given = read_given(
        options.vars if kept else {},
        Hosts(hosts, zone_names, directory, kept, excluded),
        zones.names,
        mistakes,
    )
    bastion = read_bastion(options.bastion, mistakes)
    deployed = _deployed.read(folder, mistakes)
    if deployed and kept and complete:
        given_options = {key for key, value in written.items() if value is not None}
        options = sticky.settle(options, given_options, deployed, hosts, mistakes)
    request = (
        _read_role_request(options, directory, kept, excluded, even_waived, mistakes)
        if kept
        else None
    )
    roles = None
    # Assign roles only if every entry of the node list was valid (`complete`). Otherwise hosts are missing, and a "too
    # few hosts" error would be misleading.
    if complete and kept and _counts_fit(options, len(kept), mistakes) and request is not None:
        roles = choose_roles(request, zone_names, mistakes)
    names = _name_hosts(hosts, zone_names, roles, naming, doubled, mistakes)
    if deployed and roles is not None:
        sticky.check_names(deployed, hosts, names, mistakes)
    if BASTION in names:
        mistakes.add(
            hosts[names.index(BASTION)].place,
            f"Kubespray connects to all hosts through the one named {BASTION}; rename this host, or move it from"
            " the list to the option bastion",
        )
    if roles is not None and not deployed and mistakes.stated_control_plane:
        listed = {str(node.primary) for node in hosts}
        marked = [each for each in mistakes.stated_control_plane if each in listed]
        chosen = [str(hosts[number].primary) for number in roles.control_plane]
        if mistake := stated.contradiction(marked, chosen, "control_plane"):
            mistakes.add("nodes_file" if options.nodes is None else "nodes", mistake)
    local = _find_local(hosts, is_local, mistakes) if options.local_connection == "auto" else None
    mistakes.raise_if_any()
    if roles is None:
        raise AssertionError("host roles could not be assigned, for an unknown reason")
    hosts = [
        node._replace(variables=variables)
        for node, variables in zip(hosts, given.of_hosts, strict=True)
    ]
    cluster = assemble(hosts, names, zone_names, roles, local)
    cluster = cluster._replace(
        given=given.of_all, bastion=bastion, warnings=tuple(mistakes.warnings)
    )
    if deployed:
        sticky.keep_names(deployed, cluster)
    # Tell preflight that an even number of etcd members is allowed. An even control plane counts too, because with
    # etcd_deployment_type: kubeadm, the control plane hosts are the etcd members.
    if options.allow_even_etcd and not all(
        len(numbers) % 2 for numbers in (roles.etcd, roles.control_plane)
    ):
        cluster.variables["k8n_allow_even_etcd"] = True
    return cluster


def _items(options: Options, in_file: bool, folder: Path, mistakes: Mistakes) -> Iterable[Item]:
    if options.nodes is not None:
        return read_list(options.nodes, "nodes" if in_file else "K8N_NODES", mistakes)
    if options.nodes_file is not None:
        return read_nodes_file(options.nodes_file, folder, mistakes)
    return ()


def _possible_names(node: Node, naming: Naming | None, zones: Zones) -> Iterable[str]:
    """Return the names that the node could get from the naming pattern, one for each role.

    Roles are not assigned yet, so an option may refer to the node by any of these names.
    """
    if node.name is not None:
        return (node.name,)
    zone = zones.find(node.primary)
    if naming is None or zone is None or not naming.fits(node):
        return ()
    roles = ROLES if naming.uses_role else ROLES[:1]
    return {naming.name(node, role, zone.name) for role in roles}


def _read_role_request(
    options: Options,
    directory: Directory,
    kept: Sequence[int],
    excluded: Mapping[int, str],
    even_waived: Callable[[], bool],
    mistakes: Mistakes,
) -> RoleRequest | None:
    """Resolve the role options to counts or host indexes. Return None if they have an error."""
    before = len(mistakes)
    numbers = {position: number for number, position in enumerate(kept)}

    def hosts_of(value: object, option: str) -> list[int] | None:
        if not isinstance(value, Entries):
            return None
        found = find_all(value.value, option, directory, mistakes, excluded)
        return [numbers[position] for position in found]

    control_plane, etcd, workers = options.control_plane, options.etcd, options.workers
    listed_control_plane = hosts_of(control_plane, "control_plane")
    before_etcd = len(mistakes)
    listed_etcd = hosts_of(etcd, "etcd")
    members = etcd if isinstance(etcd, int) else listed_etcd
    if members is not None and not options.allow_even_etcd and len(mistakes) == before_etcd:
        check_even(members, len(kept), even_waived, mistakes)
    listed_workers = hosts_of(workers, "workers")
    requested_control_plane = (
        control_plane if isinstance(control_plane, int) else listed_control_plane
    )
    if requested_control_plane is None or len(mistakes) > before:
        return None
    auto = options.layout == "auto"
    return RoleRequest(
        control_plane=requested_control_plane,
        etcd=members,
        etcd_placement=options.etcd_placement,
        workers=workers if isinstance(workers, str) else listed_workers,
        dedicated_etcd_from=options.dedicated_etcd_from if auto else None,
        dedicated_control_plane_from=options.dedicated_control_plane_from if auto else None,
    )


def _counts_fit(options: Options, total: int, mistakes: Mistakes) -> bool:
    before = len(mistakes)
    control_plane, etcd = options.control_plane, options.etcd
    check_counts(
        control_plane if isinstance(control_plane, int) else None,
        etcd if isinstance(etcd, int) else None,
        total,
        mistakes,
    )
    return len(mistakes) == before


def _name_hosts(
    hosts: Sequence[Node],
    zone_names: Sequence[str],
    roles: Roles | None,
    naming: Naming | None,
    doubled: Container[int],
    mistakes: Mistakes,
) -> list[str]:
    """Return each host's name, or "" if it cannot be determined, and report invalid or duplicate names.

    If `roles` is None and the naming pattern contains the role, only explicitly named hosts get a name.
    """
    if naming is None or (roles is None and naming.uses_role):
        naming = None
    control_plane = set(roles.control_plane) if roles is not None else set()
    etcd_only = set(roles.calico_rr) if roles is not None else set()
    register, misfits = Names(mistakes), AddressMistakes(mistakes)
    names: list[str] = []
    for number, node in enumerate(hosts):
        name = node.name
        if name is None and naming is not None:
            role = "worker"
            if number in control_plane:
                role = "control_plane"
            elif number in etcd_only:
                role = "etcd"
            if naming.fits(node):
                name = naming.name(node, role, zone_names[number])
            else:
                misfits.add(node.place, f"{node.primary} {_NO_OCTETS}")
        if name is not None and number not in doubled:
            register.add(name, node)
        names.append(name or "")
    register.finish()
    misfits.report()
    return names


def _find_local(
    hosts: Sequence[Node], is_local: Callable[[str], bool], mistakes: Mistakes
) -> int | None:
    """Return the index of the host that is the control node itself, or None."""
    found: int | None = None
    for number, node in enumerate(hosts):
        if not any(is_local(str(address)) for address in node.own):
            continue
        if found is not None:
            mistakes.add(
                node.place,
                f"{node.primary} and {hosts[found].primary} ({hosts[found].place}) are both addresses of the "
                "control node; keep only one of them, or set"
                " local_connection: never",
            )
        else:
            found = number
    return found

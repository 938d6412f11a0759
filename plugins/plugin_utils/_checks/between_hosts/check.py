# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run the checks that compare the hosts' probe results with each other."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..isolation import isolated, isolated_by_place
from ..model import Judged, by_place
from . import addresses, clones, first_install, sizes, subnets


def known(probes: Mapping[str, object]) -> dict[str, Mapping[str, Any]]:
    """Return the data that node_probe collected on each host. `probes` maps host names to node_probe results.

    Hosts without data are omitted, because their failure is reported separately.
    """
    return {
        host: probe["host"]
        for host, probe in probes.items()
        if isinstance(probe, Mapping) and isinstance(probe.get("host"), Mapping) and probe["host"]
    }


def check(
    found: Mapping[str, Mapping[str, Any]],
    settings: Mapping[str, Any],
    nodes: int,
    others: Iterable[str] = (),
    inventory: Mapping[str, addresses.Node] | None = None,
    control_plane: Sequence[str] = (),
) -> dict[str, Any]:
    """Compare the hosts' data with each other, and return the result of the between_check action.

    `found` is the result of known(), and `settings` that of kubespray_settings. `nodes` is the number of hosts that get
    a pod CIDR. `others` are the addresses of cluster hosts that are not in `found`. `inventory` has the hosts whose
    addresses and names are compared. `control_plane` names the control plane hosts. A run that checks only one batch of
    hosts passes none, which postpones the checks in first_install.py until the batches are merged.
    """
    network = settings.get("network")
    judged = {host: Judged() for host in found}
    identities = {host: said.get("identity") for host, said in found.items()}
    networks = {host: said.get("network") for host, said in found.items()}
    by_clones = by_place(
        isolated_by_place(dict.fromkeys(found, clones.CHECKS), clones.judge, identities)
    )
    by_subnets = by_place(
        isolated_by_place(
            dict.fromkeys(found, subnets.CHECKS), subnets.judge, networks, network, others
        )
    )
    inventory = inventory or {}
    by_addresses = by_place(addresses.judge(inventory))
    by_endpoint = by_place(
        isolated_by_place(
            dict.fromkeys(found, first_install.ENDPOINT),
            first_install.load_balancer,
            found,
            control_plane,
        )
    )
    for host, of_host in judged.items():
        of_host.add((), by_endpoint.get(host, ()))
        of_host.add(clones.CHECKS, by_clones.get(host, ()))
        of_host.add(subnets.CHECKS, by_subnets.get(host, ()))
        if host in inventory:
            of_host.add(addresses.CHECKS, by_addresses.get(host, ()))
    cluster = Judged().add(sizes.CHECKS, isolated(sizes.CHECKS, sizes.judge, network, nodes))
    cluster.add(
        (), isolated(first_install.POOL, first_install.calico_pools, found, control_plane, network)
    )
    return {
        "hosts": {host: of_host.as_dict() for host, of_host in judged.items()},
        "cluster": cluster.as_dict(),
    }

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build the Cluster that the checks evaluate from Ansible's variables and registered results."""

from __future__ import annotations

import calendar
import time
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block

from ..._ansible.settled import Settled
from ..._inventory import groups as _groups
from ..._inventory import roles
from ..._live import addons
from ..._live.addresses import for_clients, virtual_ip
from ..._ssh.module_failure import module_failure
from ..._ssh.unreachable import unreachable
from ..model import Host
from . import api_address, hardening
from .model import Cluster
from .shape import PROBE, fits

_VARIABLES = (
    "ip", "access_ip", "ip6", "access_ip6", "ansible_host", "kube_override_hostname", "node_taints", "dns_mode",
    "kube_apiserver_port", "kube_config_dir", "kube_proxy_nodeport_addresses", "kube_proxy_nodeport_addresses_cidr",
    "etcd_member_name", "etcd_events_cluster_enabled", *hardening.VARIABLES,
)  # fmt: skip
_OF_SERVERS = (*addons.VARIABLES, *api_address.VARIABLES)
_LEFT_OUT = "the host was left out of this run (--limit)."
_UNSEEN = "the host could not be queried."


def gather(
    groups: Mapping[str, Sequence[str]],
    hostvars: Mapping[str, Mapping[str, Any]],
    probes: Mapping[str, object],
    left_out: Collection[str],
    thresholds: Mapping[str, float],
    started: float,
    now: float,
) -> tuple[Cluster, dict[str, Problem]]:
    """Return the Cluster, and a problem for each host that should have been probed but could not be.

    `probes` holds the registered results of cluster_probe. A host without a result failed earlier in this run, unless
    it is in `left_out`.
    """
    found: dict[str, Mapping[str, Any]] = {}
    unseen: dict[str, str] = {}
    lost: dict[str, Problem] = {}
    hosts = {}
    groups = roles.groups(groups, hostvars)
    servers = groups.get(roles.CONTROL_PLANE, ())
    for name in _groups.hosts(groups):
        variables = Settled(hostvars[name])
        hosts[name] = Host(
            name,
            frozenset(group for group in groups if name in groups[group]),
            {
                key: variables.get(key)
                for key in (*_VARIABLES, *(_OF_SERVERS if name in servers else ()))
            },
        )
        result = probes.get(name)
        if isinstance(result, Mapping) and fits(result, PROBE):
            found[name] = result
        elif name in left_out:
            unseen[name] = _LEFT_OUT
        else:
            unseen[name] = _UNSEEN
            lost[name] = _why_lost(result, name, str(variables.get("ansible_host") or name))
    return Cluster(hosts, found, unseen, started, now, thresholds), lost


def started(text: str, now: float) -> float:
    """Convert the probe's start time from ISO 8601 (UTC) to Unix time. Return `now` if `text` is invalid."""
    try:
        return float(calendar.timegm(time.strptime(text, "%Y-%m-%dT%H:%M:%SZ")))
    except ValueError:
        return now


def _why_lost(result: object, host: str, address: str) -> Problem:
    if not isinstance(result, Mapping):
        return block(
            "probe_failed",
            "Kubespray did not finish: this host failed or became unreachable earlier in this run, or was "
            "stopped when another host failed. Its current state is unknown.",
            "Fix the error of the failed task above, and run k8n.cluster.deploy again.",
        )
    if result.get("unreachable"):
        return unreachable(str(result.get("msg")), address)
    return module_failure(result, host)


def api_server(cluster: Cluster) -> dict[str, str] | None:
    """Return the first control plane host with a responding API server, and the API's address for clients."""
    shared = virtual_ip(api_address.variables(cluster)) if api_address.responds(cluster) else ""
    for host in cluster.control_plane:
        if host in cluster.api_versions:
            own = for_clients(cluster.hosts[host].variables, host)
            return {"host": host, "address": shared or own}
    return None

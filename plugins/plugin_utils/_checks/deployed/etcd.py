# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the etcd members match the inventory and that each member is healthy.

A Kubespray run can succeed with a member missing: its health check ignores a member that has never started, and its
task that starts the members tolerates a failed one. These checks therefore count the members.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, block, on_host, warn

from ..._inventory import quorum
from ..._live.etcd import EtcdState, Member
from ..._text.outside import word
from ..commands import container_log, journal, playbook, redeploy, restart
from ..isolation import isolated
from ..model import Check, Finding, Stage, Unknown
from . import etcd_database
from .etcd_database import NODES
from .model import CLUSTER, Cluster, deployed, hosts_of, listed

HOST_CHECKS = (
    deployed("etcd_member_missing", "the host is an etcd member", "block", Stage.ETCD),
    deployed(
        "etcd_clusters_differ",
        "the etcd member has the same cluster ID as the others",
        "block",
        Stage.ETCD,
    ),
    deployed(
        "etcd_member_unhealthy",
        "the etcd member responds locally and to its peers",
        "block",
        Stage.ETCD,
    ),
    deployed("etcd_alarm", "the etcd member has raised no alarm", "block", Stage.ETCD),
    deployed(
        "etcd_database_large", "the etcd database is well below its quota", "warn", Stage.ETCD
    ),
)
CLUSTER_CHECKS = (
    deployed("etcd_member_foreign", "every etcd member is in the inventory", "block", Stage.ETCD),
    deployed("etcd_no_leader", "etcd has a leader", "block", Stage.ETCD),
    deployed(
        "etcd_raft_terms_differ", "all etcd members are in the same raft term", "warn", Stage.ETCD
    ),
)
CHECKS = (*HOST_CHECKS, *CLUSTER_CHECKS)
THRESHOLDS = {"etcd_database_percent": 80.0}

# The fix for each state of etcd.service. None means that there is no unit: etcd is a kubeadm static pod.
_RESTART = {
    "inactive": Fix("Start etcd.", [on_host("systemctl start etcd")]),
    "masked": Fix(
        "Unmask and start etcd.", [on_host("systemctl unmask etcd && systemctl start etcd")]
    ),
    None: Fix(
        "Correct the error in the etcd log. The configuration is in /etc/kubernetes/manifests/etcd.yaml.",
        [container_log("etcd")],
    ),
}
_FIX = Fix(
    "Correct the error in the etcd log, then restart etcd.",
    [journal("etcd"), restart("etcd", "Then")],
)
_EMPTY = Fix(
    "The member has no data. If its disk is not mounted, mount it. If the data is lost, plan shows how to recover.",
    [restart("etcd", "After mounting the disk"), playbook("plan", purpose="If the data is lost")],
)


def judge(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (host or CLUSTER, finding) for missing, unhealthy and unexpected etcd members, alarms and a lost leader."""
    view = cluster.etcd_state
    for host in cluster.etcd:
        for finding in isolated(HOST_CHECKS, _host, cluster, view, host):
            yield host, finding
    for finding in isolated(CLUSTER_CHECKS, _cluster, cluster, view):
        yield CLUSTER, finding


def _host(cluster: Cluster, view: EtcdState, host: str) -> Iterator[Finding]:
    part = cluster.part(host, "etcd")
    if part is None:
        unseen = cluster.why_unseen(host)
        yield from _unknown((HOST_CHECKS[1], *HOST_CHECKS[3:]), unseen)
    elif not part["configured"]:
        yield block(
            "etcd_member_missing",
            "This host is in the group etcd, but etcd is not installed: there is no /etc/etcd.env with etcdctl's "
            "certificate in it.",
            "Deploy again on all hosts, and check the output of Kubespray's role etcd for this host.",
            [redeploy()],
        )
        yield from _unknown(HOST_CHECKS[1:], "etcd is not installed on this host.")
        return
    elif host in view.status and view.status[host].cluster != view.cluster:
        yield _other_cluster(view, host)
        yield from _unknown(
            (HOST_CHECKS[0], HOST_CHECKS[2]),
            "this etcd member belongs to a different cluster than the other hosts.",
        )
        yield from isolated(HOST_CHECKS[3:], etcd_database.judge, cluster, host, part)
        return
    yield from isolated((HOST_CHECKS[0], HOST_CHECKS[2]), _membership, cluster, view, host)
    if part is not None:
        yield from isolated(HOST_CHECKS[3:], etcd_database.judge, cluster, host, part)


def _unknown(checks: Iterable[Check], why: str) -> Iterator[Finding]:
    yield from (Unknown(check.id, why) for check in checks)


def _other_cluster(view: EtcdState, host: str) -> Finding:
    others = [name for name, status in view.status.items() if status.cluster == view.cluster]
    return block(
        "etcd_clusters_differ",
        f"This host's etcd member has cluster ID {view.status[host].cluster}, but the ID on {listed(others)} is "
        f"{view.cluster}: it started a separate cluster instead of joining.",
        "Back up and remove this host's etcd data (by default /var/lib/etcd), then add the member as described in "
        f"{NODES}.",
    )


def _membership(cluster: Cluster, view: EtcdState, host: str) -> Iterator[Finding]:
    if view.members is None:
        why = cluster.unseen.get(host) or "no etcd host could list the members."
        yield Unknown("etcd_member_missing", why)
    member = view.of(host)
    if view.members is None or (member is not None and member.started):
        yield from _health(cluster, view, host, member)
        return
    if member is None:
        state = f"is not in the etcd member list: {listed(map(_shown, view.members.values()))}"
    else:
        state = f"is a registered member that has never started{_service(cluster, host)}"
    yield block(
        "etcd_member_missing",
        f"This host is in the group etcd, but it {state}. {view.quorum_summary}",
        f"Correct the error in the etcd log and start etcd, or add the member as described in {NODES}.",
        [journal("etcd")],
    )
    yield Unknown("etcd_member_unhealthy", "the host has no etcd member to query.")


def _service(cluster: Cluster, host: str) -> str:
    """Return the state of etcd.service in parentheses, or "" if it is unknown."""
    service = (cluster.part(host, "etcd") or {}).get("service")
    return f" (etcd.service is {service})" if service else ""


def _shown(member: Member) -> str:
    return f"{member.name or '(not started)'} ({'/'.join(sorted(hosts_of(member.urls)))})"


def _health(
    cluster: Cluster, view: EtcdState, host: str, member: Member | None
) -> Iterator[Finding]:
    part = cluster.part(host, "etcd")
    if part is not None and part["status"] is None:
        yield block(
            "etcd_member_unhealthy",
            f"This host's etcd member is not responding{_service(cluster, host)}: "
            f"{part['errors'].get('status', 'no error message')}. {view.quorum_summary}",
            _EMPTY if cluster.etcd_reports[host].empty else _RESTART.get(part["service"], _FIX),
        )
        return
    addresses = cluster.addresses(host) | hosts_of(member.urls if member else ())
    errors = [each for address in sorted(addresses) for each in view.errors.get(address, ())]
    if view.without_leader:
        # Without a leader, every member fails its health check. So ignore those errors here; etcd_no_leader reports the
        # cause.
        if part is None:
            yield Unknown(
                "etcd_member_unhealthy", "etcd has no leader, and the host could not be queried."
            )
    elif errors and part is not None and part.get("has_just_started") is True:
        yield Unknown(
            "etcd_member_unhealthy", "the member was still starting when its peers queried it."
        )
    elif errors:
        askers = [asker for asker, _error in errors]
        yield block(
            "etcd_member_unhealthy",
            f"This host's etcd member is not responding to {listed(askers)}: {errors[0][1]}. {view.quorum_summary}",
            "Open TCP ports 2379 and 2380 between the etcd hosts. If they are open, check the etcd log.",
            [journal("etcd")],
        )
    elif part is None and not addresses & view.reachable:
        yield Unknown(
            "etcd_member_unhealthy",
            cluster.unseen.get(host, "no other etcd member could query this member."),
        )
    elif member is not None and member.learner:
        yield block(
            "etcd_member_unhealthy",
            f"This host's etcd member is a learner, which has no vote. {view.quorum_summary}",
            "Promote it to a voting member.",
            [
                on_host(
                    f"etcdctl.sh member promote {word(view.member_of[host])}",
                    "another etcd host",
                    purpose="Once it has caught up",
                )
            ],
        )


def _cluster(cluster: Cluster, view: EtcdState) -> Iterator[Finding]:
    if view.members is None:
        yield Unknown("etcd_member_foreign", "no etcd host could list the members.")
    else:
        own = set(view.member_of.values())
        strangers = [
            _shown(each) for member_id, each in view.members.items() if member_id not in own
        ]
        if strangers:
            yield block(
                "etcd_member_foreign",
                f"etcd has members that are not in the inventory's etcd group: {listed(strangers)}. They count "
                f"towards quorum, which is {quorum.majority(len(view.members))} of {len(view.members)}.",
                "Add the host to the group etcd again, or remove its member from etcd.",
                [
                    on_host(
                        f"etcdctl.sh member remove {word(each)}",
                        "a healthy etcd host",
                        purpose="To remove it",
                    )
                    for each in view.members
                    if each not in own
                ],
            )
    if not view.status:
        yield Unknown("etcd_no_leader", "no etcd member responded.")
    elif view.without_leader:
        count = len(view.members or cluster.etcd)
        yield block(
            "etcd_no_leader",
            f"{listed(view.without_leader)} {'reports' if len(view.without_leader) == 1 else 'report'} no etcd "
            f"leader: {len(view.status)} of {count} members respond, and quorum is {quorum.majority(count)}. etcd "
            "accepts no writes.",
            "Bring back the members that are not responding. If they are permanently lost, plan shows how to "
            "recover. Do not run Kubespray's recover_control_plane.yml: with etcd 3.6 it deletes the remaining data "
            "and cannot restore it.",
            [playbook("plan", purpose="If they are permanently lost")],
        )
    terms = Counter(status.term for status in view.status.values())
    if len(terms) > 1:
        each = ", ".join(f"{host} {status.term}" for host, status in view.status.items())
        yield warn(
            "etcd_raft_terms_differ",
            f"The etcd members are in different raft terms ({each}): a leader election is in progress, or a member "
            "cannot reach the leader.",
            "If the terms still differ in the next verify run, check the network and the clocks between the members.",
        )
    elif len(view.status) < len(cluster.etcd):
        yield Unknown(
            "etcd_raft_terms_differ",
            f"{len(view.status)} of {len(cluster.etcd)} etcd hosts reported their raft term.",
        )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    block,
    on_control_node,
    on_host,
    warn,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.commands import playbook
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import etcd
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import (
    CLUSTER,
    Cluster,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Unknown
from healthy_cluster import ADDRESSES, lose, member

FIX_MEMBER = Fix(
    "Correct the error in the etcd log, then restart etcd.",
    [
        on_host("journalctl -u etcd -n 50 --no-pager", purpose="To find the cause"),
        on_host("systemctl restart etcd", purpose="Then"),
    ],
)


def judged(cluster: Cluster) -> list[tuple[str, Any]]:
    return list(etcd.judge(cluster))


def stop(cluster, host):
    """Simulate a stopped etcd member on `host`, which the other members report as unhealthy."""
    part = cluster.found[host]["etcd"]
    part.update(
        status=None,
        members=None,
        health=None,
        service="failed",
        errors={"status": "context deadline exceeded"},
    )
    for other, found in cluster.found.items():
        if other != host:
            for each in found["etcd"]["health"] or ():
                if each["url"] in part["urls"]:
                    each["error"] = "context deadline exceeded"


def test_healthy_etcd_passes(cluster):
    assert judged(cluster) == []


def test_one_stopped_member_blocks_although_kubespray_accepts_it(cluster):
    stop(cluster, "n2")

    assert judged(cluster) == [
        (
            "n2",
            block(
                "etcd_member_unhealthy",
                "This host's etcd member is not responding (etcd.service is failed): context deadline exceeded. 2 of "
                "3 members respond, quorum is 2: one more failure loses quorum.",
                FIX_MEMBER,
            ),
        ),
        ("n2", Unknown("etcd_alarm", "this host's etcd member is not responding.")),
        ("n2", Unknown("etcd_database_large", "this host's etcd member is not responding.")),
        (CLUSTER, Unknown("etcd_raft_terms_differ", "2 of 3 etcd hosts reported their raft term.")),
    ]


def test_two_stopped_members_of_three_are_reported_as_lost_quorum(cluster):
    stop(cluster, "n2")
    stop(cluster, "n3")
    last = cluster.found["n1"]["etcd"]
    # A real surviving member still lists the members, but reports no leader and no healthy endpoint.
    last["status"].update(leader="0", errors=["etcdserver: no leader"])
    last["health"] = [{**each, "error": "context deadline exceeded"} for each in last["health"]]

    found = judged(cluster)

    assert [(place, each["id"]) for place, each in found if not isinstance(each, Unknown)] == [
        ("n2", "etcd_member_unhealthy"),
        ("n3", "etcd_member_unhealthy"),
        (CLUSTER, "etcd_no_leader"),
    ]
    assert found[0][1]["message"].endswith(
        "1 of 3 members respond, quorum is 2: etcd has lost quorum."
    )
    assert dict(found)[CLUSTER] == Unknown(
        "etcd_raft_terms_differ", "1 of 3 etcd hosts reported their raft term."
    )
    assert (
        CLUSTER,
        block(
            "etcd_no_leader",
            "n1 reports no etcd leader: 1 of 3 members respond, and quorum is 2. etcd accepts no writes.",
            "Bring back the members that are not responding. If they are permanently lost, plan shows how to "
            "recover. Do not run Kubespray's recover_control_plane.yml: with etcd 3.6 it deletes the remaining data "
            "and cannot restore it.",
            [playbook("plan", purpose="If they are permanently lost")],
        ),
    ) in found


def test_stopped_member_on_an_unreachable_host_is_detected_from_the_other_members(cluster):
    stop(cluster, "n2")
    lose(cluster, "n2")

    assert judged(cluster) == [
        ("n2", Unknown("etcd_clusters_differ", "the host could not be queried.")),
        ("n2", Unknown("etcd_alarm", "the host could not be queried.")),
        ("n2", Unknown("etcd_database_large", "the host could not be queried.")),
        (
            "n2",
            block(
                "etcd_member_unhealthy",
                "This host's etcd member is not responding to n1, n3: context deadline exceeded. 2 of 3 members "
                "respond, quorum is 2: one more failure loses quorum.",
                Fix(
                    "Open TCP ports 2379 and 2380 between the etcd hosts. If they are open, check the etcd log.",
                    [on_host("journalctl -u etcd -n 50 --no-pager", purpose="To find the cause")],
                ),
            ),
        ),
        (CLUSTER, Unknown("etcd_raft_terms_differ", "2 of 3 etcd hosts reported their raft term.")),
    ]


def test_member_is_not_reported_unhealthy_if_its_peers_reach_it_but_ansible_cannot(cluster):
    lose(cluster, "n2")

    # Only these checks are unknown. The membership and health checks of the unreachable n2 pass, because the other
    # members confirm both.
    assert {each.id for _place, each in judged(cluster)} == {
        "etcd_clusters_differ",
        "etcd_alarm",
        "etcd_database_large",
        "etcd_raft_terms_differ",
    }


def test_all_checks_are_unknown_if_no_host_is_reachable(cluster):
    for host in ("n1", "n2", "n3"):
        lose(cluster, host)

    found = judged(cluster)

    assert all(isinstance(each, Unknown) for _place, each in found)
    for host in ("n1", "n2", "n3"):
        assert {each.id for place, each in found if place == host} == {
            check.id for check in etcd.HOST_CHECKS
        }
    assert {each.id for place, each in found if place == CLUSTER} == {
        check.id for check in etcd.CLUSTER_CHECKS
    }


def test_etcd_host_without_etcd_installed_blocks(cluster):
    cluster.found["n3"]["etcd"].update(configured=False, status=None, members=None, health=None)

    found = judged(cluster)

    assert found[0] == (
        "n3",
        block(
            "etcd_member_missing",
            "This host is in the group etcd, but etcd is not installed: there is no /etc/etcd.env with etcdctl's "
            "certificate in it.",
            Fix(
                "Deploy again on all hosts, and check the output of Kubespray's role etcd for this host.",
                [on_control_node("ansible-playbook k8n.cluster.deploy -b -e k8n_unprotected=true")],
            ),
        ),
    )
    assert {each.id for place, each in found[1:] if place == "n3"} == {
        check.id for check in etcd.HOST_CHECKS[1:]
    }


def test_host_missing_from_the_member_list_blocks(cluster):
    stop(cluster, "n3")
    for host in ("n1", "n2"):
        cluster.found[host]["etcd"]["members"] = [member("n1"), member("n2")]
        cluster.found[host]["etcd"]["health"] = cluster.found[host]["etcd"]["health"][:2]

    assert judged(cluster)[0] == (
        "n3",
        block(
            "etcd_member_missing",
            "This host is in the group etcd, but it is not in the etcd member list: etcd1 (10.0.0.1), etcd2 "
            "(10.0.0.2). 2 of 2 members respond, quorum is 2: one more failure loses quorum.",
            Fix(
                "Correct the error in the etcd log and start etcd, or add the member as described in Kubespray's "
                "docs/operations/nodes.md.",
                [on_host("journalctl -u etcd -n 50 --no-pager", purpose="To find the cause")],
            ),
        ),
    )


def test_registered_member_that_never_started_blocks(cluster):
    stop(cluster, "n3")
    for host in ("n1", "n2"):
        part = cluster.found[host]["etcd"]
        part["members"][2].update(urls=["https://10.0.0.3:2380"], started=False)
        part["health"].pop()

    place, found = judged(replace(cluster))[0]

    assert (place, found["id"]) == ("n3", "etcd_member_missing")
    assert found["message"] == (
        "This host is in the group etcd, but it is a registered member that has never started (etcd.service is "
        "failed). 2 of 3 members respond, quorum is 2: one more failure loses quorum."
    )

    lose(cluster, "n3")
    found = [
        each for place, each in judged(replace(cluster)) if place == "n3" and isinstance(each, dict)
    ]
    assert [each["id"] for each in found] == ["etcd_member_missing"]


def test_member_health_is_unknown_if_no_peer_reports_it(cluster):
    lose(cluster, "n3")
    for host in ("n1", "n2"):
        cluster.found[host]["etcd"]["health"] = None

    assert ("n3", Unknown("etcd_member_unhealthy", "the host could not be queried.")) in judged(
        cluster
    )


def test_member_outside_the_etcd_group_blocks(cluster):
    for host in ("n1", "n2", "n3"):
        cluster.found[host]["etcd"]["members"].append(
            {
                "id": "ff",
                "name": "etcd4",
                "urls": ["https://10.0.0.9:2379"],
                "started": True,
                "learner": False,
            }
        )

    assert judged(cluster) == [
        (
            CLUSTER,
            block(
                "etcd_member_foreign",
                "etcd has members that are not in the inventory's etcd group: etcd4 (10.0.0.9). They count towards "
                "quorum, which is 3 of 4.",
                Fix(
                    "Add the host to the group etcd again, or remove its member from etcd.",
                    [
                        on_host(
                            "etcdctl.sh member remove ff",
                            "a healthy etcd host",
                            purpose="To remove it",
                        )
                    ],
                ),
            ),
        )
    ]


def test_member_with_a_different_cluster_id_blocks(cluster):
    own = cluster.found["n3"]["etcd"]
    own["status"].update(cluster="c9", leader="n3n3n3n3")
    own["members"] = [member("n3")]
    own["health"] = own["health"][2:]

    assert judged(cluster)[0] == (
        "n3",
        block(
            "etcd_clusters_differ",
            "This host's etcd member has cluster ID c9, but the ID on n1, n2 is c1: it started a separate cluster "
            "instead of joining.",
            "Back up and remove this host's etcd data (by default /var/lib/etcd), then add the member as described "
            "in Kubespray's docs/operations/nodes.md.",
        ),
    )


def test_member_unreachable_from_its_peers_blocks(cluster):
    for host in ("n1", "n2"):
        cluster.found[host]["etcd"]["health"][2]["error"] = "connection refused"

    assert judged(cluster) == [
        (
            "n3",
            block(
                "etcd_member_unhealthy",
                "This host's etcd member is not responding to n1, n2: connection refused. 3 of 3 members respond, "
                "quorum is 2: 1 more may fail.",
                Fix(
                    "Open TCP ports 2379 and 2380 between the etcd hosts. If they are open, check the etcd log.",
                    [on_host("journalctl -u etcd -n 50 --no-pager", purpose="To find the cause")],
                ),
            ),
        )
    ]


def test_etcd_learner_is_reported_as_a_member_without_a_vote(cluster):
    for host in ("n1", "n2", "n3"):
        cluster.found[host]["etcd"]["members"][1]["learner"] = True

    ((place, found),) = judged(cluster)
    assert place == "n2"
    assert found["message"].startswith("This host's etcd member is a learner, which has no vote.")


def test_differing_raft_terms_warn(cluster):
    cluster.found["n2"]["etcd"]["status"]["term"] = 9

    assert judged(cluster) == [
        (
            CLUSTER,
            warn(
                "etcd_raft_terms_differ",
                "The etcd members are in different raft terms (n1 3, n2 9, n3 3): a leader election is in progress, "
                "or a member cannot reach the leader.",
                "If the terms still differ in the next verify run, check the network and the clocks between the "
                "members.",
            ),
        )
    ]


NO_SPACE = Fix(
    "Compact and defragment the database, then disarm the alarm. If the alarm returns, raise "
    "etcd_quota_backend_bytes and apply that change.",
    [
        on_host(
            'etcdctl.sh compact $(etcdctl.sh endpoint status -w json | grep -oE "revision.:[0-9]+" | head -1 | cut '
            "-d: -f2)"
        ),
        on_host("etcdctl.sh defrag --cluster"),
        on_host("etcdctl.sh alarm disarm"),
    ],
)


def test_nospace_alarm_blocks_and_large_database_warns(cluster):
    # Every member reports the alarms of all members.
    for number, host in enumerate(ADDRESSES):
        cluster.found[host]["etcd"]["status"].update(
            member=f"a{number}", errors=["memberID:161 alarm:NOSPACE "]
        )
        cluster.found[host]["etcd"]["members"] = [
            {**member(each), "id": f"a{n}"} for n, each in enumerate(ADDRESSES)
        ]
        # While an alarm is active, etcdctl reports every member as unhealthy.
        for each in cluster.found[host]["etcd"]["health"]:
            each["error"] = "Active Alarm(s): NOSPACE "
    cluster.found["n2"]["etcd"]["status"].update(size_bytes=2040109466, used_bytes=1073741824)

    assert judged(cluster) == [
        (
            "n2",
            block(
                "etcd_alarm",
                "This host's etcd member has raised the alarm NOSPACE: its database has reached its quota, and etcd "
                "refuses every write.",
                NO_SPACE,
            ),
        ),
        (
            "n2",
            warn(
                "etcd_database_large",
                "The etcd database is 1946 MiB, 95 % of its 2048 MiB quota. etcd rejects writes once the quota is "
                "reached; the warning threshold is 80 %. 1024 MiB of the database is in use.",
                Fix(
                    "Defragment one member at a time. If that frees little space, raise etcd_quota_backend_bytes.",
                    [on_host("etcdctl.sh defrag")],
                ),
            ),
        ),
    ]
    cluster.thresholds["etcd_database_percent"] = 96.0
    assert [found["id"] for _place, found in judged(cluster)] == ["etcd_alarm"]


@pytest.mark.parametrize(
    ("error", "message"),
    [
        ("memberID:161 alarm:CORRUPT ", "The etcd member a1 has raised the alarm CORRUPT: its database is "
         "inconsistent with the other members."),
        ("memberID:161 alarm:NEWKIND ", "The etcd member a1 reports memberID:161 alarm:NEWKIND."),
        ("etcdserver: something is wrong", "This host's etcd member reports etcdserver: something is wrong."),
    ],
)  # fmt: skip
def test_alarm_of_a_member_outside_the_inventory_is_reported_once(cluster, error, message):
    for host in ("n1", "n2") if "memberID" in error else ("n1",):
        cluster.found[host]["etcd"]["status"]["errors"] = [error]

    ((place, found),) = judged(cluster)

    assert (place, found["id"], found["message"]) == ("n1", "etcd_alarm", message)


def test_responding_member_outside_the_inventory_is_included_in_the_quorum_count(cluster):
    """Of four members, one is outside the inventory but responds, and one never started: three respond."""
    stranger = {
        **member("n3"),
        "id": "ffff",
        "urls": ["https://10.0.0.9:2380", "https://10.0.0.9:2379"],
    }
    never = {
        "id": "eeee",
        "name": "",
        "urls": ["https://10.0.0.3:2380"],
        "started": False,
        "learner": False,
    }
    lose(cluster, "n3")
    for host in ("n1", "n2"):
        part = cluster.found[host]["etcd"]
        part["members"] = [member("n1"), member("n2"), stranger, never]
        part["health"] = [
            {"url": url, "error": None}
            for url in (member("n1")["urls"][1], member("n2")["urls"][1], stranger["urls"][1])
        ]

    found = {
        check["id"]: check["message"]
        for _place, check in judged(cluster)
        if isinstance(check, dict)
    }

    assert found["etcd_member_missing"].endswith(
        " 3 of 4 members respond, quorum is 3: one more failure loses quorum."
    )
    assert [*found] == ["etcd_member_missing", "etcd_member_foreign"]


@pytest.mark.parametrize(
    ("service", "fix"),
    [
        ("inactive", ("Start etcd.\nRun on this host as root:\n  systemctl start etcd")),
        (
            "masked",
            (
                "Unmask and start etcd.\n"
                "Run on this host as root:\n"
                "  systemctl unmask etcd && systemctl start etcd"
            ),
        ),
        ("activating", FIX_MEMBER),
        # With kubeadm, etcd runs as a static pod and has no systemd service.
        (
            None,
            (
                "Correct the error in the etcd log. The configuration is in /etc/kubernetes/manifests/etcd.yaml.\n"
                "To find the cause, run on this host as root:\n"
                "  crictl logs --tail 50 $(crictl ps -a -q --name etcd | head -1)"
            ),
        ),
    ],
)
def test_fix_for_a_stopped_member_depends_on_its_service_state(cluster, service, fix):
    cluster.found["n2"]["etcd"].update(service=service, status=None, members=None, health=None)
    cluster.found["n2"]["etcd"]["errors"] = {"status": "connection refused"}

    found = next(check for place, check in judged(cluster) if place == "n2")

    assert (found["id"], found["fix"]) == ("etcd_member_unhealthy", fix)


def test_etcd_is_expected_on_the_control_plane_hosts_if_the_inventory_has_no_etcd_group(cluster):
    for name, host in cluster.hosts.items():
        cluster.hosts[name] = type(host)(name, host.groups - {"etcd"}, host.variables)

    assert cluster.etcd == ["n1"]
    # n2 and n3 still run etcd members, so they are reported as members that are not in the inventory's etcd group.
    ((place, found),) = judged(cluster)
    assert (place, found["id"]) == (CLUSTER, "etcd_member_foreign")


def test_etcd_member_name_that_is_empty_or_a_jinja_template_is_discarded(cluster):
    """The member name becomes an inventory variable, so Ansible would run a template in it on the control node."""
    for part in cluster.found.values():
        part["etcd"]["members"][1]["name"] = "{{ lookup('pipe', 'evil') }}"
        part["etcd"]["members"][2]["name"] = ""

    assert cluster.etcd_state.names == {"n1": "etcd1"}

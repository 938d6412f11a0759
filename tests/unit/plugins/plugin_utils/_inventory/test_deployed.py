# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.mistakes import IpListError
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.model import Cluster

Build = Callable[..., Cluster]
# The addresses from a real incident: these three hosts were the etcd members, until adding an address changed the
# selection.
FIRST = ["10.0.1.11", "10.0.1.12", "10.0.2.11"]
GROWN = [*FIRST, "10.0.1.13", "10.0.0.5"]


def record(folder: Path, cluster: Cluster) -> None:
    """Write the state file that deploying this inventory would produce."""
    addresses = {host.name: str(host.variables["ip"]) for host in cluster.hosts}
    path = folder / deployed.FILE
    path.parent.mkdir(exist_ok=True)
    path.write_text(deployed.of_groups(cluster.groups, addresses).text(), encoding="utf-8")


def refusal(build: Build, **options: Any) -> tuple[str, ...]:
    with pytest.raises(IpListError) as caught:
        build(**options)
    return caught.value.mistakes


def roles(cluster: Cluster) -> list[list[str]]:
    return [cluster.groups[group] for group in ("kube_control_plane", "etcd")]


@pytest.mark.parametrize("nodes", [GROWN, sorted(GROWN), GROWN[::-1]], ids=["end", "sort", "turn"])
@pytest.mark.parametrize("layout", ["stacked", "auto"])
def test_adding_or_reordering_nodes_does_not_move_deployed_etcd_or_control_plane_roles(
    build: Build, tmp_path: Path, nodes: list[str], layout: str
) -> None:
    options = {"layout": layout, "control_plane": 2, "dedicated_etcd_from": 5}
    first = build(nodes=FIRST, **options)
    moved = build(nodes=nodes, **options)
    assert roles(moved) != roles(first)
    record(tmp_path, first)

    grown = build(nodes=nodes, folder=tmp_path, **options)

    assert roles(grown) == roles(first)
    assert sorted(grown.groups["kube_node"]) == sorted(host.name for host in grown.hosts)
    assert "k8n_etcd_pin" not in grown.variables


def test_growing_a_deployed_single_node_cluster_to_three_hosts_adds_no_etcd_members(
    build: Build, tmp_path: Path
) -> None:
    record(tmp_path, build(nodes=FIRST[:1]))

    assert build(nodes=FIRST, folder=tmp_path).groups["etcd"] == ["node-10-0-1-11"]


def test_explicit_host_lists_override_the_deployed_roles(build: Build, tmp_path: Path) -> None:
    record(tmp_path, build(nodes=FIRST))

    cluster = build(
        nodes=GROWN,
        folder=tmp_path,
        control_plane=["10.0.1.11", "10.0.1.12", "10.0.1.13"],
        etcd=["10.0.1.12", "10.0.1.11", "10.0.0.5"],
    )

    assert roles(cluster) == [
        ["node-10-0-1-11", "node-10-0-1-12", "node-10-0-1-13"],
        ["node-10-0-1-12", "node-10-0-1-11", "node-10-0-0-5"],
    ]


def test_changing_the_deployed_etcd_or_control_plane_count_requires_an_explicit_host_list(
    build: Build, tmp_path: Path
) -> None:
    record(tmp_path, build(nodes=FIRST, control_plane=1))

    assert refusal(build, nodes=GROWN, folder=tmp_path, control_plane=3, etcd=5) == (
        "control_plane: set to 3, but the cluster was deployed with 1 (.k8n/deployed.json); to change the count, "
        "list the hosts explicitly; the current ones, in order, are control_plane: [10.0.1.11]",
        "etcd: set to 5, but the cluster was deployed with 3 (.k8n/deployed.json); to change the count, list "
        "the hosts explicitly; the current ones, in order, are etcd: [10.0.1.11, 10.0.1.12, 10.0.2.11]",
    )


def test_removing_a_deployed_etcd_member_is_rejected(build: Build, tmp_path: Path) -> None:
    record(tmp_path, build(nodes=FIRST))

    assert refusal(build, nodes=GROWN, exclude="10.0.1.12", folder=tmp_path) == (
        "nodes: 10.0.1.12 is an etcd member of the deployed cluster (.k8n/deployed.json) but is no longer in the list; "
        "add it back. To remove it, run k8n.cluster.plan after listing the remaining members, followed by "
        "its replacement: etcd: [10.0.1.11, 10.0.2.11]; "
        "if the whole cluster is gone, delete .k8n/deployed.json",
    )


def test_removing_a_deployed_control_plane_host_is_rejected(build: Build, tmp_path: Path) -> None:
    record(tmp_path, build(nodes=FIRST, control_plane=["10.0.1.11", "10.0.2.11"], etcd=1))

    assert refusal(build, nodes=FIRST[:2], folder=tmp_path) == (
        "nodes: 10.0.2.11 is a control plane host of the deployed cluster (.k8n/deployed.json) but is no longer in the "
        "list; add it back. To remove it from the cluster, run k8n.cluster.plan after listing the remaining hosts: "
        "control_plane: [10.0.1.11]; if the whole cluster is gone, delete .k8n/deployed.json",
    )


def test_renaming_a_deployed_host_is_rejected(build: Build, tmp_path: Path) -> None:
    record(tmp_path, build(nodes=FIRST, naming="k{octet3}-{octet4}"))

    mistakes = refusal(build, nodes=GROWN, folder=tmp_path)

    assert mistakes[0] == (
        "nodes, item 1: 10.0.1.11 is k1-11 in the deployed cluster (.k8n/deployed.json) and would be renamed to "
        "node-10-0-1-11; write k1-11,10.0.1.11"
    )
    assert len(mistakes) == len(FIRST)


@pytest.mark.parametrize(
    "workers", ["all", "exclude_control_plane", "exclude_etcd", "exclude_both"]
)
def test_workers_option_defaults_to_the_value_that_the_cluster_was_deployed_with(
    build: Build, tmp_path: Path, workers: str
) -> None:
    first = build(nodes=GROWN, workers=workers, layout="auto")
    record(tmp_path, first)

    again = build(nodes=GROWN, layout="auto", folder=tmp_path)

    assert again.groups["kube_node"] == first.groups["kube_node"]


def test_explicit_worker_list_can_change_after_deployment(build: Build, tmp_path: Path) -> None:
    record(tmp_path, build(nodes=GROWN, workers=["10.0.0.5"]))

    assert build(nodes=GROWN, folder=tmp_path, workers="10.0.0.5 10.0.1.13").groups[
        "kube_node"
    ] == ["node-10-0-0-5", "node-10-0-1-13"]


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("{", "it is truncated or not valid JSON"),
        ("[]", "it is not a JSON object"),
        pytest.param("[" * 1_000_000, "its structure is invalid", id="nested"),
        ("{}", "it has no version"),
        ('{"version": 1, "control_plane": [], "etcd": []}', "control_plane is []"),
        (
            '{"version": 1, "control_plane": [{"name": "a", "address": 1}]}',
            "its structure is invalid (1 is not",
        ),
        (
            '{"version": 1, "control_plane": [{"name": "a", "address": "b"}], "etcd": [{"name": "a", "address": "b"}], '
            '"workers": "none"}',
            "workers is 'none', expected one of all, exclude_control_plane, exclude_etcd, exclude_both",
        ),
        (
            '{"version": 1, "control_plane": [{"name": "a", "address": "b"}], "etcd": [{"name": "a", "address": "b"}], '
            '"workers": "all", "etcd_member_names": {"a": "{{ evil }}"}}',
            "etcd_member_names has '{{ evil }}', which is not a name or an address",
        ),
        (
            '{"version": 1, "control_plane": [{"name": "a", "address": "{{ evil }}"}]}',
            "control_plane has '{{ evil }}', which is not a name or an address",
        ),
        (
            '{"version": 1, "control_plane": [{"name": "a", "address": "b"}], "etcd": [{"name": "a", "address": "b"}], '
            '"workers": "all", "ansible_host": {"a": "-oProxyCommand=evil"}}',
            "ansible_host has '-oProxyCommand=evil', which is not a name or an address",
        ),
    ],
)
def test_corrupt_state_file_is_rejected(build: Build, tmp_path: Path, text: str, why: str) -> None:
    path = tmp_path / deployed.FILE
    path.parent.mkdir()
    path.write_text(text, encoding="utf-8")

    (mistake,) = refusal(build, nodes=FIRST, folder=tmp_path)

    assert mistake.startswith(f".k8n/deployed.json: it cannot be read: {why}")
    assert mistake.endswith(
        "Restore it from version control, or set control_plane and etcd to the deployed hosts and move the file away"
    )


def test_state_file_with_a_newer_format_is_rejected_with_advice_to_update_the_collection(
    build: Build, tmp_path: Path
) -> None:
    (tmp_path / ".k8n").mkdir()
    (tmp_path / deployed.FILE).write_text('{"version": 2}')
    (mistake,) = refusal(build, nodes=FIRST, folder=tmp_path)
    assert "Install the release of k8n.cluster that wrote it" in mistake


def test_fifo_as_state_file_is_rejected(build: Build, tmp_path: Path) -> None:
    (tmp_path / ".k8n").mkdir()
    os.mkfifo(tmp_path / deployed.FILE)

    (mistake,) = refusal(build, nodes=FIRST, folder=tmp_path)

    assert "it is a device or a pipe, not a regular file" in mistake


def test_worker_names_and_etcd_member_names_are_preserved(build: Build, tmp_path: Path) -> None:
    cluster = build(nodes=GROWN)
    addresses = {host.name: str(host.variables["ip"]) for host in cluster.hosts}
    made = deployed.of_groups(cluster.groups, addresses)
    members = cluster.groups["etcd"]
    # Member names with a gap, as they are after the second of four members has been removed.
    names = dict(zip(members, ("etcd1", "etcd3", "etcd4"), strict=True))
    (tmp_path / ".k8n").mkdir()
    (tmp_path / deployed.FILE).write_text(made._replace(names=names).text(), encoding="utf-8")

    again = build(nodes=GROWN[::-1], folder=tmp_path)

    told = {host.name: host.variables.get("etcd_member_name") for host in again.hosts}
    assert {name: told.get(name) for name in members} == dict(
        zip(members, (None, "etcd3", "etcd4"), strict=True)
    )
    # A joining member must get the unused name etcd5. Kubespray numbers by position, and would call it etcd4, which the
    # third member already has.
    named = [f"10.0.{name[10:].replace('-', '.')}" for name in members]
    more = build(nodes=GROWN, folder=tmp_path, etcd=[*named, "10.0.0.5"], allow_even_etcd=True)
    told = {host.name: host.variables.get("etcd_member_name") for host in more.hosts}
    assert told["node-10-0-0-5"] == "etcd5"
    with pytest.raises(IpListError, match="is node-10-0-0-5 in the deployed cluster"):
        build(nodes=[*GROWN[:-1], "other,10.0.0.5"], folder=tmp_path)


def test_host_removed_from_the_inventory_stays_in_the_state_file_while_it_is_in_the_cluster() -> (
    None
):
    one, two, three = (deployed.Member(name, f"10.0.0.{name[1]}") for name in ("n1", "n2", "n3"))
    before = deployed.Deployed((one,), (one,), "all", (one, two, three))
    assert deployed.leaving(before, ["n1"], ["n1", "n3"]) == (three,)
    assert deployed.leaving(None, ["n1"], ["n1", "n3"]) == ()


@pytest.mark.parametrize(
    ("kubernetes", "installed", "kubespray"),
    [("1.34.3", False, "2.30.0"), ("1.34.3", True, "2.31.0"), ("1.35.4", False, "2.31.0")],
)
def test_recorded_kubespray_version_changes_only_on_install_or_upgrade(
    kubernetes: str, installed: bool, kubespray: str
) -> None:
    before = deployed.Deployed(
        (), (), None, versions={"kubernetes": "1.34.3", "kubespray": "2.30.0"}
    )
    now = deployed.versions(kubernetes, "2.31.0", before, installed)
    assert now == {"kubernetes": kubernetes, "kubespray": kubespray}
    assert deployed.versions("", "2.31.0", None, False) == {"kubespray": "2.31.0"}


def test_cluster_settings_are_stored_under_kubespray_variable_names() -> None:
    assert deployed.settings("c", None, "crio", ["10.0.0.0/18", "fd00::/108"], ["fd01::/64"]) == {
        "cluster_name": "c",
        "container_manager": "crio",
        "kube_service_addresses": "10.0.0.0/18",
        "kube_service_addresses_ipv6": "fd00::/108",
        "kube_pods_subnet_ipv6": "fd01::/64",
        "ipv4_stack": True,
        "ipv6_stack": True,
    }

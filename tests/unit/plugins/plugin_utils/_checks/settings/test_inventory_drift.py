# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for detecting drift between a live cluster and its inventory."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    Problem,
    block,
    on_control_node,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import kept
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings.wanted import wanted_by
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed

HOSTS = ("n1", "n2", "n3", "n4")
GROUPS = {"kube_control_plane": ["n1"], "etcd": ["n1", "n2", "n3"], "kube_node": [*HOSTS]}
ADDRESSES = {name: {"ip": f"10.0.1.1{number}"} for number, name in enumerate(HOSTS, 1)}
NETWORK = {"plugin": "flannel", "services": ["10.233.0.0/18"], "pods": ["10.233.64.0/18"]}
SETTINGS: dict[str, Any] = {
    "kubespray": {"version": "2.31.0", "path": "/k"},
    "kube_version": "1.35.4",
    "cluster_name": "cluster.local",
    "container_manager": "containerd",
    "network": NETWORK,
}
CONTROL_PLANE: dict[str, Any] = {
    "version": "1.35.4",
    "cluster_name": "cluster.local",
    "services": ["10.233.0.0/18"],
    "pods": ["10.233.64.0/18"],
    "etcd": ["https://10.0.1.11:2379", "https://10.0.1.12:2379", "https://10.0.1.13:2379"],
    "runtime": "unix:///var/run/containerd/containerd.sock",
}
RUNS: dict[str, Any] = {"networks": ["10-flannel.conflist"], "control_plane": CONTROL_PLANE}
NONE: dict[str, Any] = {"networks": [], "control_plane": None}
LIVE = {"n1": RUNS, "n2": NONE, "n3": NONE, "n4": NONE}


def write(folder: Path, **versions: str) -> None:
    """Write the state file that verify records for the cluster."""
    addresses = {name: each["ip"] for name, each in ADDRESSES.items()}
    made = deployed.of_groups(GROUPS, addresses)._replace(
        settings=wanted_by(GROUPS, ADDRESSES, SETTINGS).settings,
        versions={"kubernetes": "1.35.4", "kubespray": "2.31.0", **versions},
    )
    (folder / ".k8n").mkdir()
    (folder / deployed.FILE).write_text(made.text())


def found(
    groups: dict[str, list[str]] | None = None,
    settings: dict[str, Any] | None = None,
    states: dict[str, Any] | None = None,
    folder: Path | None = None,
) -> list[Problem]:
    """Return all problems, with the given overrides of the default groups, settings and host states."""
    result = kept.check(
        {**GROUPS, **(groups or {})},
        ADDRESSES,
        {**SETTINGS, **(settings or {})},
        LIVE if states is None else states,
        folder,
    )
    places = [*result["hosts"].values(), result["cluster"]]
    assert all(place["unknown"] == [] for place in places)
    return [problem for place in places for problem in place["problems"]]


@pytest.mark.parametrize("pods", ["10.233.64.1/18", "10.233.64.0/33", "{{ pods }}"])
def test_invalid_pod_subnet_in_the_inventory_makes_the_drift_check_unknown(pods: str) -> None:
    settings = {**SETTINGS, "network": {**NETWORK, "pods": [pods]}}
    whole = kept.check(GROUPS, ADDRESSES, settings, LIVE, None)["cluster"]
    assert [each["id"] for each in whole["unknown"]] == ["cluster_setting_changed"]


@pytest.mark.parametrize(
    ("states", "known"), [({}, False), ({"n1": {"failed": True}}, False), ({"n1": NONE}, True)]
)
def test_cluster_checks_are_unknown_without_control_plane_data(
    states: dict[str, Any], known: bool
) -> None:
    whole = kept.check(GROUPS, ADDRESSES, SETTINGS, states, None)["cluster"]
    ids = [check.id for check in kept.CLUSTER_CHECKS]
    assert whole["passed"] == (ids if known else [])
    assert [each["id"] for each in whole["unknown"]] == ([] if known else ids)


def test_cluster_that_matches_the_inventory_passes(tmp_path: Path) -> None:
    write(tmp_path)
    assert found(folder=tmp_path) == []
    # Adding or removing workers is allowed.
    assert found({"kube_node": ["n1", "n2", "n3", "n5"]}, folder=tmp_path) == []


def test_any_inventory_passes_before_the_first_installation(tmp_path: Path) -> None:
    assert found(states=dict.fromkeys(HOSTS, NONE), folder=tmp_path) == []
    # A control plane host without an API server is accepted, because an interrupted installation leaves one on the
    # first host only.
    assert found({"kube_control_plane": ["n1", "n2"]}) == []


def test_changed_etcd_members_are_detected_without_a_state_file() -> None:
    assert found({"etcd": ["n1", "n3", "n4"]}) == [
        block(
            "cluster_member_moved",
            "In the inventory the group etcd is n1, n3, n4; the live cluster's etcd is n1, n2, n3 (according to the "
            "API server on n1). The order matters, especially the first host.",
            Fix(
                "Change the inventory group etcd back to n1, n2, n3, in this order. Changing the etcd members "
                "requires a plan.",
                [
                    on_control_node(
                        "ansible-playbook k8n.cluster.plan -b", purpose="To plan the change"
                    )
                ],
            ),
        )
    ]


@pytest.mark.parametrize(
    ("etcd", "finds"),
    [(["n1", "n3", "n4"], []), (["n1", "n4", "n3"], ["cluster_member_moved"]), (["n1", "n2", "n3"], [])],
    ids=["as planned", "in another order", "as it was"],
)  # fmt: skip
def test_etcd_or_control_plane_group_change_is_accepted_only_if_it_matches_the_plan(
    tmp_path: Path, etcd: list[str], finds: list[str]
) -> None:
    write(tmp_path)
    groups = {**GROUPS, "etcd": etcd}
    planned = {"etcd": ["n1", "n3", "n4"], "kube_control_plane": ["n1"]}
    for states in (LIVE, {}):
        said = kept.check(groups, ADDRESSES, SETTINGS, states, tmp_path, planned)
        assert [each["id"] for each in said["cluster"]["problems"]] == finds
    moved = {**groups, "kube_control_plane": ["n2"]}
    said = kept.check(moved, ADDRESSES, SETTINGS, LIVE, tmp_path, planned)
    found = [each["message"] for each in said["cluster"]["problems"]]
    assert any("the group kube_control_plane is n2;" in message for message in found)


def test_etcd_members_are_not_compared_if_the_inventory_has_no_ip(tmp_path: Path) -> None:
    """Without `ip`, Kubespray takes a member's address from facts, so the inventory has no address to compare."""
    by_name = {name: {"ansible_host": f"{name}.example"} for name in HOSTS}
    result = kept.check(GROUPS, by_name, SETTINGS, LIVE, None)
    assert result["cluster"]["problems"] == []


@pytest.mark.parametrize(
    ("wanted", "files"),
    [
        ("custom_cni", ["10-calico.conflist"]),
        ("flannel", ["10-calico.conflist", "10-flannel.conflist"]),
    ],
)
def test_custom_cni_or_config_files_of_two_plugins_are_not_reported_as_a_plugin_change(
    wanted: str, files: list[str]
) -> None:
    states = {**LIVE, "n1": {**RUNS, "networks": files}}
    assert found(settings={"network": {**NETWORK, "plugin": wanted}}, states=states) == []


def test_changed_first_control_plane_host_is_reported() -> None:
    (problem,) = found({"kube_control_plane": ["n2", "n1"]})
    assert problem["message"] == (
        "In the inventory the group kube_control_plane is n2, n1; the live cluster's control plane is n1 (the hosts "
        "that run an API server). The order matters, especially the first host."
    )
    # There is no finding if n2 could not be queried, because it may be running an API server.
    for silent in ({}, {"n2": {"unreachable": True, "msg": "No route to host"}}):
        assert found({"kube_control_plane": ["n2", "n1"]}, states={**silent, "n1": RUNS}) == []


def test_changed_etcd_order_is_detected_from_the_state_file(tmp_path: Path) -> None:
    write(tmp_path)
    (problem,) = found({"etcd": ["n2", "n1", "n3"]}, states={}, folder=tmp_path)
    assert problem["id"] == "cluster_member_moved"
    assert "the live cluster's etcd is n1, n2, n3 (.k8n/deployed.json)" in problem["message"]


@pytest.mark.parametrize(
    ("control_plane", "workers", "finds"),
    [
        (["n1", "n5"], [*HOSTS, "n5"], None),
        # Kubespray cannot convert a worker to a control plane host, or the reverse.
        (["n1", "n4"], HOSTS, "cluster_member_moved"),
        (["n5", "n1"], [*HOSTS, "n5"], "cluster_member_moved"),
    ],
    ids=["new", "worker", "first"],
)
def test_only_a_new_host_may_be_appended_to_the_control_plane(
    tmp_path: Path, control_plane: list[str], workers: list[str], finds: str | None
) -> None:
    write(tmp_path)
    said = found(
        {"kube_control_plane": control_plane, "kube_node": [*workers]}, states={}, folder=tmp_path
    )
    assert [each["id"] for each in said] == ([finds] if finds else [])


def test_removing_a_control_plane_host_from_the_inventory_blocks(tmp_path: Path) -> None:
    two = {**GROUPS, "kube_control_plane": ["n1", "n4"]}
    addresses = {name: each["ip"] for name, each in ADDRESSES.items()}
    (tmp_path / ".k8n").mkdir()
    (tmp_path / deployed.FILE).write_text(deployed.of_groups(two, addresses).text())
    assert found({"kube_node": ["n1", "n2", "n3"]}, states={}, folder=tmp_path) == [
        block(
            "control_plane_left",
            "n4: part of the live cluster's control plane (.k8n/deployed.json), but missing from the inventory. "
            "Kubespray's cluster.yml, which deploy runs, does not remove hosts from the cluster.",
            Fix(
                "Restore the missing inventory entries, so that the group kube_control_plane is n1, n4, in this order.",
                [
                    on_control_node(
                        "ansible-playbook k8n.cluster.plan -b",
                        purpose="To plan its removal instead",
                    )
                ],
            ),
        )
    ]
    (moved,) = found(states={}, folder=tmp_path)
    assert moved["id"] == "cluster_member_moved"
    # Removing the first control plane host from the inventory blocks too, and so does moving it to second place.
    two["kube_control_plane"] = ["n4", "n1"]
    (tmp_path / deployed.FILE).write_text(deployed.of_groups(two, addresses).text())
    (left,) = found({"kube_node": ["n1", "n2", "n3"]}, states={}, folder=tmp_path)
    assert (left["id"], left["severity"]) == ("control_plane_left", "block")
    (moved,) = found({"kube_control_plane": ["n1", "n4"]}, states={}, folder=tmp_path)
    assert moved["id"] == "cluster_member_moved"
    # The only control plane host cannot be replaced.
    two["kube_control_plane"] = ["n4"]
    (tmp_path / deployed.FILE).write_text(deployed.of_groups(two, addresses).text())
    new = {"kube_control_plane": ["n5"], "kube_node": ["n1", "n2", "n3"]}
    (moved,) = found(new, states={}, folder=tmp_path)
    assert moved["id"] == "cluster_member_moved"


def test_fix_suggests_restoring_a_removed_control_plane_host_at_its_original_position(
    tmp_path: Path,
) -> None:
    """Appending the host at the end instead would change the group's order, which would cause another finding."""
    three = {**GROUPS, "kube_control_plane": ["n1", "n4", "n2"]}
    addresses = {name: each["ip"] for name, each in ADDRESSES.items()}
    (tmp_path / ".k8n").mkdir()
    (tmp_path / deployed.FILE).write_text(deployed.of_groups(three, addresses).text())

    def said(control_plane: list[str], *workers: str) -> list[Problem]:
        groups = {"kube_control_plane": control_plane, "kube_node": ["n1", "n2", "n3", *workers]}
        return found(groups, states={}, folder=tmp_path)

    (left,) = said(["n1", "n2", "n5"])
    assert "so that the group kube_control_plane is n1, n4, n2, n5, in this order" in left["fix"]
    assert said(["n1", "n4", "n2", "n5"], "n4") == []


@pytest.mark.parametrize("live", [True, False], ids=["by the hosts", "by the file"])
@pytest.mark.parametrize(
    ("settings", "variable", "wanted", "made"),
    [
        ({"cluster_name": "prod.example"}, "cluster_name", "prod.example", "cluster.local"),
        ({"container_manager": "crio"}, "container_manager", "crio", "containerd"),
        ({"network": {**NETWORK, "plugin": "calico"}}, "kube_network_plugin", "calico", "flannel"),
        ({"network": {**NETWORK, "pods": ["10.244.0.0/16"]}}, "kube_pods_subnet", "10.244.0.0/16", "10.233.64.0/18"),
        ({"network": {**NETWORK, "services": ["10.233.0.0/18", "fd85::/108"]}}, "ipv6_stack", "true", "false"),
    ],
)  # fmt: skip
def test_changing_an_immutable_cluster_setting_blocks(
    tmp_path: Path, live: bool, settings: dict[str, Any], variable: str, wanted: str, made: str
) -> None:
    if not live:
        write(tmp_path)
    where = "n1" if live else ".k8n/deployed.json; not observed on a host"
    assert found(settings=settings, states=None if live else {}, folder=tmp_path) == [
        block(
            "cluster_setting_changed",
            f"{variable} is {wanted}, but the live cluster was deployed with {made} ({where}). Kubespray cannot "
            "change this setting on a live cluster: the change would be only partially applied.",
            f"Set {variable}: {made}.",
        )
    ]


def test_kubernetes_or_kubespray_version_that_differs_from_the_deployed_one_blocks(
    tmp_path: Path,
) -> None:
    write(tmp_path, kubespray="2.30.0")
    older = {**RUNS, "control_plane": {**CONTROL_PLANE, "version": "1.34.3"}}
    assert found(states={**LIVE, "n1": older}, folder=tmp_path) == [
        block(
            "kubernetes_version_differs",
            "The control plane on this host runs Kubernetes 1.34.3, but this Kubespray installs 1.35.4. deploy runs "
            "Kubespray's cluster.yml, which does not upgrade a cluster: it would install kubelets that do not match "
            "the control plane.",
            Fix(
                "To keep the cluster at 1.34.3, set kube_version: 1.34.3, or use the Kubespray that installed it.",
                [
                    on_control_node(
                        "ansible-playbook k8n.cluster.plan -b",
                        purpose="To upgrade the cluster, one minor release at a time",
                    )
                ],
            ),
        ),
        block(
            "kubespray_changed",
            "Kubespray 2.31.0 is installed, but the cluster was deployed with 2.30.0 (.k8n/deployed.json). deploy "
            "runs Kubespray's cluster.yml, which does not upgrade a cluster.",
            Fix(
                "Use Kubespray 2.30.0, or upgrade to the next release.",
                [
                    on_control_node(
                        "ansible-playbook k8n.cluster.controller -e k8n_dir=. -e kubespray_version=v2.30.0",
                        purpose="To reinstall that release",
                    ),
                    on_control_node("ansible-playbook k8n.cluster.plan -b", purpose="To upgrade"),
                ],
            ),
        ),
    ]


def test_version_mismatch_fix_suggests_the_upgrade_cluster_playbook_if_no_state_file_exists() -> (
    None
):
    older = {**RUNS, "control_plane": {**CONTROL_PLANE, "version": "1.34.3"}}
    (problem,) = found(states={**LIVE, "n1": older})
    assert problem["fix"].endswith(
        "one minor release at a time, run on the control node:\n  ansible-playbook k8n.cluster.kubespray -b -e "
        "k8n_playbook=upgrade_cluster"
    )


def test_old_versions_in_the_state_file_pass_if_the_live_cluster_is_already_upgraded(
    tmp_path: Path,
) -> None:
    write(tmp_path, kubernetes="1.34.3", kubespray="2.30.0")
    assert found(folder=tmp_path) == []


def test_checks_are_unknown_without_settings_or_a_readable_state_file(tmp_path: Path) -> None:
    nothing = dict.fromkeys(SETTINGS)
    said = kept.check(GROUPS, ADDRESSES, nothing, LIVE, None)
    assert [each["id"] for each in said["hosts"]["n1"]["unknown"]] == ["kubernetes_version_differs"]
    assert [each["id"] for each in said["cluster"]["unknown"]] == ["cluster_setting_changed"]
    (tmp_path / ".k8n").mkdir()
    (tmp_path / deployed.FILE).write_text("{")
    said = kept.check(GROUPS, ADDRESSES, SETTINGS, LIVE, tmp_path)
    (unknown,) = said["cluster"]["unknown"]
    assert unknown["id"] == "cluster_member_moved"
    assert unknown["reason"] == ".k8n/deployed.json cannot be read."
    (problem,) = said["cluster"]["problems"]
    assert (problem["id"], problem["severity"]) == ("state_unreadable", "block")


def test_jinja_template_returned_by_a_host_never_appears_in_a_message_or_fix() -> None:
    template = "{{ lookup('pipe', 'evil') }}"
    hostile = {"version": template, "cluster_name": template, "etcd": [f"https://{template}:2379"]}
    said = found(states={**LIVE, "n1": {**RUNS, "control_plane": {**CONTROL_PLANE, **hostile}}})
    assert {each["id"]: "evil" in each["fix"] + each["message"] for each in said} == {
        "kubernetes_version_differs": False,
        "cluster_setting_changed": False,
        "cluster_member_moved": False,
    }


@pytest.mark.parametrize(
    "strange",
    [{"control_plane": "x"}, {"control_plane": {**CONTROL_PLANE, "pods": ["x"]}, "networks": 5}],
)
def test_malformed_host_state_is_ignored(strange: dict[str, Any]) -> None:
    assert found(states={"n1": strange}) == []

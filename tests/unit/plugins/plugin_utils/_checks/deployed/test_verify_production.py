# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the checks of the API address, the security settings and the last snapshot, and the closing status."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import (
    api_address,
    backup,
    certificates,
    gather,
    hardening,
    nodes,
    status,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Unknown
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots.options import Options
from healthy_cluster import DAY, NOW, node

VIP = {
    "kube_vip_enabled": True,
    "kube_vip_controlplane_enabled": True,
    "kube_vip_address": "10.0.0.100",
}
API = "/etc/kubernetes/manifests/kube-apiserver.yaml"


def options(directory, **variables):
    return Options(
        {"all": ["n1"], "kube_control_plane": ["n1"]},
        {"n1": {"inventory_dir": directory, **variables}},
    )


def with_address(cluster, error=None, has_kube_vip=True):
    cluster.hosts["n1"].variables.update(VIP)
    cluster.found["n1"]["api_address"] = {
        "error": error,
        "holds": not error,
        "has_kube_vip": has_kube_vip,
    }
    return [finding for _place, finding in api_address.evaluate(cluster)]


def test_the_kubeconfig_gets_the_shared_address_only_if_it_responds(cluster):
    assert with_address(cluster) == []
    assert gather.api_server(cluster) == {"host": "n1", "address": "10.0.0.100"}
    (problem,) = with_address(cluster, "no route to host")
    assert (problem["id"], problem["severity"]) == ("api_address_down", "block")
    assert gather.api_server(cluster)["address"] == "10.0.0.1"


def test_an_address_that_is_not_applied_yet_does_not_fail_the_earlier_steps_of_a_plan(cluster):
    (problem,) = with_address(cluster, "no route to host", has_kube_vip=False)
    assert (problem["id"], problem["severity"]) == ("api_address_down", "warn")


def hardened(cluster, flags, **variables):
    cluster.hosts["n1"].variables.update(variables)
    cluster.found["n1"]["settings"] = [
        {"place": API, "name": name, "value": value} for name, value in flags.items()
    ]
    return [finding for host, finding in hardening.evaluate(cluster) if host == "n1"]


def test_security_settings_are_compared_with_the_running_api_server(cluster):
    given = {"kubernetes_audit": True, "kube_apiserver_enable_admission_plugins": ["A", "B"]}
    assert (
        hardened(
            cluster, {"--audit-log-path": "/log", "--enable-admission-plugins": "B,A"}, **given
        )
        == []
    )
    (problem,) = hardened(cluster, {"--enable-admission-plugins": "A"})
    assert (problem["id"], problem["severity"]) == ("hardening_not_in_effect", "warn")
    assert all(f"{name} (kube-apiserver)" in problem["message"] for name in given)


def test_a_component_that_has_not_loaded_its_files_does_not_pass(cluster):
    cluster.found["n1"]["not_loaded"] = [{"component": "kube-apiserver", "source": "/policy"}]
    (finding,) = hardened(cluster, {"--audit-log-path": "/log"}, kubernetes_audit=True)
    assert isinstance(finding, Unknown)


@pytest.mark.parametrize(("code", "kinds"), [(403, []), (200, [dict]), (None, [Unknown])])
def test_anonymous_access_is_tried(cluster, code, kinds):
    cluster.found["n1"]["anonymous_status"] = code
    assert [*map(type, hardened(cluster, {}, remove_anonymous_access=True))] == kinds


def recorded(cluster, hours):
    cluster.found["n1"]["last_snapshot"] = {"taken": int(NOW - hours * 3600), "sha256": "ab" * 32}


def test_a_clone_without_snapshots_knows_the_last_one_from_the_hosts(cluster, tmp_path):
    recorded(cluster, 25)
    assert [*backup.evaluate(options(tmp_path), cluster, True)] == []
    assert {type(each) for each in backup.availability(options(tmp_path), cluster, True)} == {
        Unknown
    }
    recorded(cluster, 27)
    (problem,) = backup.evaluate(options(tmp_path), cluster, True)
    assert (problem["id"], problem["severity"]) == ("snapshot_outdated", "warn")
    assert "is 27.0 hours old; k8n_snapshot_max_age_hours is 26." in problem["message"]


def test_an_uploaded_snapshot_of_another_clone_is_not_the_only_copy(cluster, tmp_path):
    recorded(cluster, 1)
    uploading = options(tmp_path, k8n_snapshot_upload="cp {file} /x")
    assert [*backup.availability(uploading, cluster, True)] == [
        Unknown("snapshot_cannot_rebuild", "The last snapshot is not stored on this control node.")
    ]


def test_a_local_file_does_not_hide_a_failing_upload(cluster, tmp_path):
    (tmp_path / "2027-01-15T07-00-00Z.tar.gz.age").touch()
    assert [*backup.evaluate(options(tmp_path, k8n_snapshot_dir="."), cluster, True)] == []
    uploading = options(tmp_path, k8n_snapshot_dir=".", k8n_snapshot_upload="cp {file} /x")
    (problem,) = backup.evaluate(uploading, cluster, True)
    assert problem["message"] == "No etcd snapshot has been uploaded."


@pytest.mark.parametrize(
    ("name", "days", "is_due"),
    [
        ("apiserver.crt", 119, True),
        ("apiserver.crt", 121, False),
        ("kubelet-client-current.pem", 37, False),
        ("kubelet-client-current.pem", 29, True),
    ],
)
def test_certificates_are_due_after_the_kubelet_should_have_rotated_its_own(
    cluster, name, days, is_due
):
    cluster.found["n1"]["certificates"]["first"] = [
        {"path": f"/ssl/{name}", "not_after": int(NOW) + days * DAY}
    ]
    assert bool(certificates.ending(cluster, "n1")) == is_due


def test_the_status_has_six_lines_and_never_calls_an_unknown_host_up_to_date(cluster, tmp_path):
    with_address(cluster)
    recorded(cluster, 7)
    cluster.found["n1"]["reboot_required"], cluster.found["n2"]["reboot_required"] = False, True
    assert status.lines(status.of(cluster, options(tmp_path))) == [
        "API address:     https://10.0.0.100:6443, held by n1",
        "Versions:        API servers v1.35.4, kubelets v1.35.4",
        "etcd:            3 of 3 members respond, quorum is 2: 1 more may fail.",
        "Certificates:    ca.pem on n1 expires in 3650 days",
        "Last snapshot:   2027-01-15T01:00:00Z, 7 h ago, SHA-256 abababababab",
        "Pending reboots: n2; unknown for n3",
    ]


def test_a_stale_clone_is_told_to_pull_and_not_to_delete_a_ready_node(cluster):
    stale = replace(cluster, hosts={name: cluster.hosts[name] for name in ("n1", "n2")})
    assert stale.found["n1"]["kubernetes"]["nodes"][2] == node("n3")
    (problem,) = (each for _place, each in nodes.judge(stale))
    assert "git pull" in problem["fix"] and "delete" not in problem["fix"]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that manual changes on a host are reported as drift, and that Kubespray's changes are not."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace
from typing import Any

from ansible_collections.k8n.cluster.plugins.action.__internal.verify.host_drift import ActionModule
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import drift
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed

DEPLOY = "ansible-playbook k8n.cluster.deploy -b -e k8n_unprotected=true"


def check_drift(folder: Path, pods: int, check: bool = False, **more: Any) -> dict[str, Any]:
    """Run host_drift, and return its result for n1, the only host with probe results."""
    setting = {"place": "/k/kubelet-config.yaml", "name": "maxPods", "value": str(pods)}
    given = {
        "probes": {"n1": {"settings": [setting]}, "n2": {}},
        "installed": False,
        "adopt": False,
        "reinstalled": [],
    }
    variables = {
        "groups": {"all": ["n1", "n2"], "kube_node": ["n1", "n2"]},
        "hostvars": {"n1": {"inventory_dir": str(folder)}, "n2": {}},
    }
    action = ActionModule.__new__(ActionModule)
    action._task = SimpleNamespace(check_mode=check)
    found: dict[str, dict[str, Any]] = action.act({"checked": {}, **given, **more}, variables)[
        "hosts"
    ]
    assert list(found) == ["n1"]
    return found["n1"]


def test_manual_change_on_a_host_is_reported_as_drift_until_adopt_accepts_it(
    tmp_path: Path,
) -> None:
    path = tmp_path / drift.FILE
    assert check_drift(tmp_path, 110)["skipped"] and not path.exists()
    path.parent.mkdir()
    assert check_drift(tmp_path, 110, check=True)["skipped"] and not path.exists()
    assert check_drift(tmp_path, 110, installed=True)["passed"] == ["host_changed"]

    (problem,) = check_drift(tmp_path, 250)["problems"]
    assert problem["message"] == (
        "This host has drifted from its deployed state: /k/kubelet-config.yaml: maxPods is 250 instead of 110."
    )
    assert problem["commands"][0]["line"] == DEPLOY
    # The drift is reported again until it is reverted or adopted.
    assert check_drift(tmp_path, 250)["problems"]
    assert check_drift(tmp_path, 250, adopt=True)["passed"] == ["host_changed"]
    assert check_drift(tmp_path, 250)["passed"] == ["host_changed"]

    path.write_text("<<<<<<< HEAD")
    (unknown,) = check_drift(tmp_path, 250)["unknown"]
    assert unknown["reason"].startswith(f"{path} cannot be read: ")
    assert path.read_text() == "<<<<<<< HEAD"


def test_only_a_reinstalled_host_gets_a_new_baseline(tmp_path):
    (tmp_path / ".k8n").mkdir()
    check_drift(tmp_path, 110, installed=True)
    assert check_drift(tmp_path, 250, reinstalled=["n2"])["problems"]
    assert check_drift(tmp_path, 250, reinstalled=["n1"])["passed"] == ["host_changed"]
    assert check_drift(tmp_path, 250)["passed"] == ["host_changed"]
    assert check_drift(tmp_path, 110)["problems"]


def test_partly_deployed_host_is_not_checked_for_drift(tmp_path: Path) -> None:
    """A host that deployed.json does not list yet is skipped, because the next Kubespray run will still change it.

    That happens if verify runs after an interrupted deployment.
    """
    (tmp_path / ".k8n").mkdir()
    assert check_drift(tmp_path, 110)["skipped"]

    def record(*hosts: str) -> None:
        groups = {"kube_control_plane": ["n2"], "etcd": ["n2"], "kube_node": hosts}
        text = deployed.of_groups(groups, {"n1": "10.0.0.1", "n2": "10.0.0.2"}).text()
        (tmp_path / deployed.FILE).write_text(text)

    record()
    assert check_drift(tmp_path, 250)["skipped"]
    record("n1")
    assert check_drift(tmp_path, 110)["problems"]


def problem_of(before: drift.Settings, now: drift.Settings) -> Any:
    (problem,) = drift.judge(before, now)
    return problem


def test_drift_message_names_each_difference() -> None:
    before = {"a": {"x": "1", "y": "2"}, "b": {"x": "1"}, "programs": {"runc": "1", "etcd": ""}}
    now = {"a": {"x": "1", "z": "3\x1b"}, "c": {}, "programs": {"runc": "", "etcd": "2"}}

    assert problem_of(before, now)["message"] == (
        "This host has drifted from its deployed state: a: y is gone, a: z is new, b: is gone, c: is new."
    )


def test_fix_for_a_changed_static_pod_manifest_sets_upgrade_cluster_setup() -> None:
    place = "/etc/kubernetes/manifests/kube-apiserver.yaml"

    assert problem_of({place: {"--v": "2"}}, {place: {"--v": "9"}})["commands"][0]["line"] == (
        f"""{DEPLOY} -e '{{"upgrade_cluster_setup": true}}'"""
    )


def test_drift_during_an_unfinished_apply_is_reported_without_a_command_to_revert_it(tmp_path):
    (tmp_path / ".k8n").mkdir()
    check_drift(tmp_path, 110, installed=True)
    operation.begin(tmp_path)
    assert not check_drift(tmp_path, 111)["problems"][0].get("commands")
    operation.end(tmp_path)
    assert check_drift(tmp_path, 111)["problems"][0]["commands"][0]["line"] == DEPLOY

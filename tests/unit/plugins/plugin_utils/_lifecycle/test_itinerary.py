# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the upgrade path report for an inventory, using fake Kubespray releases."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import versions
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import pythons
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.upgrades import (
    itinerary,
    releases,
)
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._kubespray.settings.host_variables import (
    host_values,
)

OLD = {
    "kube_version": "1.34.3",
    "etcd_version": "3.5.26",
    "container_manager": "containerd",
    "containerd_version": "2.1.4",
    "kube_network_plugin": "weave",
    "ingress_enabled": False,
    "dashboard_enabled": False,
    "dashboard_port": 443,
    "dashboard_skin": "",
    "node_taints": [],
    "api_name": "{{ 'lb' }}.local",
    "log_format": "{{ 'text' }}",
    "admin_password": "x",
    "kube_router_mode": "a",
}
NEW = {
    **{name: value for name, value in OLD.items() if not name.startswith(("dashboard", "ingress"))},
    "kube_version": "1.35.4",
    "etcd_version": "3.6.10",
    "api_name": "localhost",
    # A variable of a network plugin that this cluster does not use, so the report must not mention its change.
    "kube_router_mode": "b",
    "log_format": "text",
    "node_taints": ["{{ api_name }}"],
    "admin_password": "{{ lookup('ansible.builtin.password', '/nowhere/x') }}",
}
# Kubespray's check of the minimum etcd version before an upgrade to 3.6, shortened from v2.31.0.
CLEAN = """\
- when: etcd_current_version is version('3.6.0', '<')
  block:
    - when: etcd_current_version is version('3.5.26', '<')
      fail: {}
"""
GIVEN = {"ingress_enabled": "true", "dashboard_enabled": False, "dashboard_port": 8443}


def release(
    root: Path,
    tag: str,
    defaults: dict[str, Any],
    plugin: str,
    core: str = ">=2.18,<2.19",
    **given: Any,
) -> releases.Release:
    """Write a fake release with these defaults, and read it with `given` as the inventory's variables."""
    known = {f"{name}_checksums": {"amd64": dict.fromkeys(("1.34.3", defaults["kube_version"]), "0")}
             for name in ("kubeadm", "kubelet", "kubectl")}  # fmt: skip
    for name, content in {
        "galaxy.yml": {"version": tag.removeprefix("v")},
        "meta/runtime.yml": {"requires_ansible": core},
        "playbooks/ansible_version.yml": [],
        "roles/kubespray_defaults/defaults/main.yml": {**defaults, **known},
        "roles/etcd/tasks/clean.yml": CLEAN,
        f"roles/network_plugin/{plugin}/tasks/main.yml": [],
        "roles/network_plugin/kube-router/tasks/main.yml": [],
    }.items():
        (root / tag / name).parent.mkdir(parents=True)
        (root / tag / name).write_text(
            content if isinstance(content, str) else yaml.safe_dump(content)
        )
    return releases.read(tag, root / tag, host_values(root / tag, given), "")


@pytest.fixture(autouse=True)
def python(monkeypatch: pytest.MonkeyPatch) -> None:
    found = pythons.Python("/usr/bin/python3", (3, 11, 2), True)
    monkeypatch.setattr(pythons, "on_this_machine", lambda _path: [found])
    monkeypatch.setattr("shutil.which", {"uv": "/usr/bin/uv"}.get)


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """A cluster directory with one host variable and one group variable."""
    (tmp_path / "prod" / "host_vars").mkdir(parents=True)
    (tmp_path / "prod" / "host_vars" / "b.yml").write_text("dashboard_skin: red\n")
    (tmp_path / "prod" / "group_vars").mkdir()
    (tmp_path / "prod" / "group_vars" / "all.yml").write_text("---\ningress_enabled: true\n")
    return tmp_path / "prod"


def text(stops: list[releases.Release], folder: Path, runs: str = "") -> str:
    """Return the upgrade path report for these releases."""
    steps = list(itinerary.steps(stops, runs, GIVEN, folder))
    pins = releases.pins(stops[0], {"etcd_version": "", "my_version": ""}, folder)
    return "\n".join(itinerary.lines(steps, pins, "/srv/k.git", folder, 1000))


def test_upgrade_path_report_lists_version_and_variable_changes_and_the_commands_to_run(
    tmp_path: Path, folder: Path
) -> None:
    (folder / ".k8n").mkdir()
    (folder / ".k8n" / "init.json").touch()
    stops = [release(tmp_path, "v2.30.0", OLD, "weave"), release(tmp_path, "v2.31.0", NEW, "weave")]
    assert (
        text(stops, folder, "1.34.1")
        == """\
UPGRADE PATH: Kubespray v2.30.0 to v2.31.0, 1 step. Nothing was changed.

     KUBESPRAY  KUBERNETES  ETCD    ENGINE            ANSIBLE-CORE  PYTHON
now  v2.30.0    1.34.1      3.5.26  containerd 2.1.4  >=2.18,<2.19  3.11.2
1.   v2.31.0    1.35.4      3.6.10  containerd 2.1.4  >=2.18,<2.19  3.11.2

You can skip patch releases, but not minor releases: see Kubespray's docs/operations/upgrades.md.
Pinned in your inventory, so not upgraded with Kubespray: etcd_version.

1. v2.30.0 to v2.31.0
   - etcd 3.5.26 to 3.6.10 cannot be undone: the snapshot restores only the data. Every member must first run 3.5.26 \
or newer; v2.30.0 installs 3.5.26. See also etcd's upgrade requirements: https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/
   - Enabled in your inventory, but removed from Kubespray: ingress_enabled (group_vars/all.yml:2). These add-ons \
stay installed and are no longer upgraded.
   - Set in your inventory, but no longer used by Kubespray: dashboard_port, dashboard_skin (host_vars/b.yml:1).
   - Changed defaults that your inventory does not override: admin_password, api_name (from 'lb.local' to \
'localhost'), node_taints.
   - Removed from Kubespray, and not set in your inventory: 1 variable.

   ansible-playbook k8n.cluster.snapshot -b
   ansible-playbook k8n.cluster.controller -e k8n_dir=. -e kubespray_version=v2.31.0 -e k8n_kubespray_source=/srv/k.git
   . ./activate
   ansible-playbook k8n.cluster.init -e k8n_dir=.
   ansible-playbook k8n.cluster.kubespray -b -e k8n_playbook=upgrade_cluster
   ansible-playbook k8n.cluster.adopt -b"""
    )


def test_release_after_the_supported_ones_is_untested_and_its_missing_items_are_named(
    tmp_path: Path, folder: Path
) -> None:
    stops = [release(tmp_path, "v2.32.0", OLD, "weave"), release(tmp_path, "v2.99.0", NEW, "weave")]
    report = text(stops, folder)
    assert "1.   v2.99.0 (untested)  " in report
    assert report.count("Kubespray 2.99.0 is untested: ") == report.count("is untested") == 1
    assert "role bootstrap_os" in report


def test_upgrade_path_report_applies_inventory_overrides_to_the_old_and_the_new_release(
    tmp_path: Path, folder: Path
) -> None:
    """Cover a pinned Kubernetes version, an etcd too old for the next release, and an overridden default."""
    mine = {"kube_version": "1.33.9", "api_name": "mine"}
    stops = [
        release(tmp_path, "v2.30.0", OLD, "weave", etcd_version="3.5.21", **mine),
        release(tmp_path, "v2.31.0", NEW, "weave", **mine),
    ]
    said = text(stops, folder)
    assert (
        " kube_version is '1.33.9', and Kubespray 2.31.0 does not support that version; it supports 1.34.3 to "
        "1.35.4. Set kube_version: 1.35.4, or remove it for the default, or use " in said
    )
    assert (
        " Every member must first run 3.5.26 or newer; v2.30.0 installs 3.5.21. Set etcd_version: 3.5.26, and run "
        "that release's upgrade_cluster again. " in said
    )
    assert (
        "Changed defaults that your inventory does not override: admin_password, node_taints.\n"
        in said
    )
    assert (
        "upgrade_cluster -e kube_version=1.34.3\n   ansible-playbook k8n.cluster.kubespray -b -e "
        "k8n_playbook=upgrade_cluster\n" in said
    )


def test_upgrade_path_suggests_plan_and_apply_if_the_cluster_has_a_deployed_json(
    tmp_path: Path, folder: Path
) -> None:
    (folder / ".k8n").mkdir()
    (folder / ".k8n" / "deployed.json").touch()
    stops = [
        release(tmp_path, "v2.30.0", OLD, "weave", kube_version="1.33.9"),
        release(tmp_path, "v2.31.0", NEW, "weave"),
    ]
    assert text(stops, folder).endswith(
        """

   ansible-playbook k8n.cluster.controller -e k8n_dir=. -e kubespray_version=v2.31.0 -e k8n_kubespray_source=/srv/k.git
   . ./activate
   ansible-playbook k8n.cluster.plan -b -e kube_version=1.34.3
   ansible-playbook k8n.cluster.apply -b -e kube_version=1.34.3
   ansible-playbook k8n.cluster.plan -b
   ansible-playbook k8n.cluster.apply -b"""
    )


def test_report_warns_that_the_etcd_version_is_unknown_if_kube_version_is_unsupported(
    tmp_path: Path, folder: Path
) -> None:
    """Kubespray looks up the etcd version by kube_version, which fails for the pinned old version.

    The report must still show the upgrade to etcd 3.6.
    """
    new = {**NEW, "etcd_version": "{{ {'1.35.4': '3.6.10'}[kube_version] }}"}
    stops = [
        release(tmp_path, "v2.30.0", OLD, "weave", kube_version="1.33.9"),
        release(tmp_path, "v2.31.0", new, "weave", kube_version="1.33.9"),
    ]
    assert (
        "or use a Kubespray release that supports 1.33.9. Then run upgrade_path again: the etcd version, and "
        "whether it can be rolled "
        "back, depend on the Kubernetes version.\n" in text(stops, folder)
    )


def test_upgrade_step_that_this_collection_cannot_run_gives_a_reason_instead_of_commands(
    tmp_path: Path, folder: Path
) -> None:
    stops = [
        # The etcd version of this release cannot be evaluated.
        release(tmp_path, "v2.27.0", {**OLD, "etcd_version": "{{ nowhere }}"}, "weave"),
        release(tmp_path, "v2.28.0", OLD, "weave", core=">=2.16,<2.17"),
        release(tmp_path, "v2.29.0", OLD, "calico"),
        release(tmp_path, "v2.30.0", OLD, "calico", core=">=2.20,<2.21"),
    ]
    assert (
        text(stops, folder).partition("\n\n1. ")[2]
        == """\
v2.27.0 to v2.28.0
   - This collection does not run on ansible-core >=2.16,<2.17. Run this step with Kubespray's own \
upgrade-cluster.yml, in a venv with its requirements.txt; then continue with -e k8n_upgrade_from=v2.28.0.

2. v2.28.0 to v2.29.0
   - The network plugin weave is no longer in Kubespray, which has no playbook to replace it on a live cluster: this \
cluster cannot upgrade to this release.

3. v2.29.0 to v2.30.0
   - Kubespray 2.30.0 requires ansible-core >=2.20,<2.21, which runs on Python 3.12 to 3.14 with venv; found 3.11.2 \
(/usr/bin/python3). Install a supported Python, then run the playbook again.
     With uv, run on the control node:
       uv python install 3.14"""
    )


def test_kubernetes_is_upgraded_one_minor_release_at_a_time() -> None:
    known = ("1.32.0", "1.32.9", "1.33.5", "1.33.7", "1.34.1", "1.34.3")
    there = versions.Kubernetes("2.30.0", "1.34.3", known)
    assert releases.minors("1.31.4", there) == ["1.32.9", "1.33.7", "1.34.3"]
    assert releases.minors("1.33.5", there) == ["1.34.3"]
    # A kube_version that the inventory pins is kept, unless this Kubespray release no longer supports it.
    assert releases.minors("1.33.5", there._replace(wanted="1.33.5")) == ["1.33.5"]
    assert releases.minors("1.33.5", there._replace(wanted="1.31.5")) == ["1.34.3"]

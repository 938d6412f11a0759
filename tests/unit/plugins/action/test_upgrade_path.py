# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test upgrade_path with Kubespray's real repository and a fake cluster."""

from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.collection import (
    DEFAULT_VERSION,
)
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import REPOSITORY, needs_tags

INVENTORY = """\
[kube_control_plane]
a ansible_host=10.1.1.1
[etcd]
a
[kube_node]
a
[all:vars]
ingress_nginx_enabled=true
"""


def run(folder: Path, *arguments: str) -> tuple[int, str]:
    (folder / "hosts.ini").write_text(INVENTORY)
    done = isolated_ansible.ansible(
        folder, "playbook", "-i", "hosts.ini", "k8n.cluster.upgrade_path", *arguments, COLUMNS="120"
    )
    return done.returncode, done.stdout


@needs_tags
def test_upgrade_path_from_kubespray_2_29_to_2_31_goes_through_2_30_and_lists_changes(
    tmp_path: Path,
) -> None:
    status, said = run(
        tmp_path, "-e", f"k8n_kubespray_source={REPOSITORY}", "-e", "k8n_upgrade_from=v2.29.0",
        "-e", "kubespray_version=v2.31.0",
    )  # fmt: skip
    assert status == 0, said
    rows = [line.split()[:4] for line in said.splitlines() if " containerd " in line]
    assert rows[0] == ["now", "v2.29.0", "1.33.5", "3.5.23"]
    # Ignore the patch version: the path uses the newest patch release of 2.30.
    assert [re.sub(r"\.\d+$", "", row[1]) for row in rows] == ["v2.29", "v2.30", "v2.31"]
    assert rows[2] == ["2.", "v2.31.0", "1.35.4", "3.6.10"]
    plain = " ".join(said.split())
    assert "Every member must first run 3.5.26 or newer; v2.30." in plain
    assert (
        "apiserver_loadbalancer_domain_name (from 'lb-apiserver.kubernetes.local' to 'localhost')"
        in plain
    )
    assert (
        "Enabled in your inventory, but removed from Kubespray: ingress_nginx_enabled (hosts.ini:8)."
        in plain
    )
    assert not (tmp_path / ".k8n").exists()


@needs_tags
def test_upgrade_path_from_2_31_prints_the_command_that_installs_the_default_release(
    tmp_path: Path,
) -> None:
    status, said = run(
        tmp_path, "-e", f"k8n_kubespray_source={REPOSITORY}", "-e", "k8n_upgrade_from=v2.31.0"
    )
    assert status == 0, said
    assert f"k8n.cluster.controller -e k8n_dir=. -e kubespray_version={DEFAULT_VERSION} " in said
    assert "v2.32.0" not in said


def test_upgrade_path_reports_all_input_errors_together(tmp_path: Path) -> None:
    status, said = run(tmp_path, "-e", "k8n_kubespray_source=/nowhere", "-e", "k8n_upgrad_from=v1")
    assert status == 2
    assert (
        "- k8n_upgrad_from: this is not a k8n.cluster variable; did you mean k8n_upgrade_from?"
        in said
    )
    assert "- k8n_kubespray_source: git cannot read /nowhere: " in said
    assert (
        "/.k8n/deployed.json does not record which Kubespray release deployed this cluster." in said
    )
    assert "Cannot compute the upgrade path; 3 errors to fix, listed above." in said

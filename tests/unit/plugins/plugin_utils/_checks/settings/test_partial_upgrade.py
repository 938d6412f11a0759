# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for detecting that an older Kubespray is about to run on a partially upgraded cluster."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    block,
    on_control_node,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.reasons import NO_SETTINGS
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import kept

ID = "upgrade_unfinished"
OLD = {"kube_version": "1.34.3", "etcd": {"version": "3.5.26"}}
NEW = {"kube_version": "1.35.4", "etcd": {"version": "3.6.10"}}
LEFT = {"etcd": "3.6.10", "kubelet": "1.35.4"}
FIX = Fix(
    "Finish the upgrade: reinstall the newer Kubespray, and remove any older kube_version or etcd_version.",
    [
        on_control_node(
            "ansible-playbook k8n.cluster.upgrade_path", purpose="To print the install commands"
        ),
        on_control_node("ansible-playbook k8n.cluster.plan -b", purpose="Then"),
    ],
)


def judged(settings: dict[str, Any], versions: object, server: str | None = "1.34.3") -> Any:
    """Return the findings for a host with these component versions. `server` is its API server version, if any."""
    head: dict[str, Any] = {
        "version": server, "cluster_name": None, "services": [], "pods": [], "etcd": [], "runtime": None,
    }  # fmt: skip
    state = {"control_plane": head if server else None, "versions": versions}
    return kept.check({}, {}, settings, {"n1": state}, None)["hosts"].get("n1")


def test_etcd_and_kubelet_newer_than_the_versions_that_kubespray_installs_block() -> None:
    assert judged(OLD, LEFT)["problems"] == [
        block(
            ID,
            "An upgrade installed etcd 3.6.10 and kubelet 1.35.4 on this host, but this Kubespray installs etcd "
            "3.5.26 and kubelet 1.34.3. An older etcd cannot start with data from a newer version. A kubelet must "
            "not be newer than its API server.",
            FIX,
        )
    ]


def test_newer_etcd_on_an_etcd_only_host_is_reported() -> None:
    (found,) = judged(OLD, {"etcd": "3.6.10"}, None)["problems"]
    assert found["message"] == (
        "An upgrade installed etcd 3.6.10 on this host, but this Kubespray installs etcd 3.5.26. An older etcd "
        "cannot start with data from a newer version."
    )
    assert found["fix"] == Fix(
        f"{FIX.text} If you did not start an upgrade, set etcd_version: 3.6.10.", FIX.commands
    )


@pytest.mark.parametrize(
    ("settings", "versions", "server"),
    [
        (NEW, LEFT, "1.34.3"),
        (NEW, {"etcd": "3.5.26", "kubelet": "1.34.3"}, "1.34.3"),
        (OLD, {"etcd": "3.5.33", "kubelet": "1.34.9"}, "1.34.3"),
        (OLD, {"kubelet": "1.35.4"}, "1.35.4"),
    ],
    ids=["it goes on", "it begins", "later patches", "another check says it"],
)
def test_unfinished_upgrade_check_passes_if_kubespray_would_not_downgrade_a_minor_version(
    settings: dict[str, Any], versions: object, server: str
) -> None:
    assert ID in judged(settings, versions, server)["passed"]


@pytest.mark.parametrize(
    ("settings", "version", "reason"),
    [(OLD, None, "the version of etcd is not known."), ({}, "3.6.10", NO_SETTINGS)],
)
def test_unfinished_upgrade_check_is_unknown_if_the_installed_or_target_version_is_unknown(
    settings: dict[str, Any], version: str | None, reason: str
) -> None:
    assert judged(settings, {"etcd": version}, None)["unknown"] == [{"id": ID, "reason": reason}]


@pytest.mark.parametrize("versions", [{}, None, "3.6.10", {"etcd": 3.6}, {"other": "9.9.9"}])
def test_host_without_valid_versions_has_no_findings(versions: object) -> None:
    assert judged(OLD, versions, None) is None


def test_jinja_template_in_a_version_returned_by_a_host_never_appears_in_the_message() -> None:
    (found,) = judged(OLD, {"etcd": "9.9 {{ lookup('pipe', 'evil') }}"}, None)["problems"]
    assert "evil" not in found["message"]

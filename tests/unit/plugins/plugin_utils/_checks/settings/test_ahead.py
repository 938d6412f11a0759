# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An upgrade has stopped half way, and the older Kubespray is installed again."""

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
    """What is said of a host with these programs and this API server, or with none."""
    head: dict[str, Any] = {
        "version": server, "cluster_name": None, "services": [], "pods": [], "etcd": [], "runtime": None,
    }  # fmt: skip
    state = {"control_plane": head if server else None, "versions": versions}
    return kept.check({}, {}, settings, {"n1": state}, None)["hosts"].get("n1")


def test_etcd_and_the_kubelet_are_new_and_the_api_server_is_not() -> None:
    assert judged(OLD, LEFT)["problems"] == [
        block(
            ID,
            "An upgrade installed etcd 3.6.10 and kubelet 1.35.4 on this host, but this Kubespray installs etcd "
            "3.5.26 and kubelet 1.34.3. An older etcd cannot start with data from a newer version. A kubelet must "
            "not be newer than its API server.",
            FIX,
        )
    ]


def test_a_member_that_is_no_control_plane_host() -> None:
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
def test_what_does_not_go_back_passes(
    settings: dict[str, Any], versions: object, server: str
) -> None:
    assert ID in judged(settings, versions, server)["passed"]


@pytest.mark.parametrize(
    ("settings", "version", "reason"),
    [(OLD, None, "the version of etcd is not known."), ({}, "3.6.10", NO_SETTINGS)],
)
def test_what_is_not_known_does_not_pass(
    settings: dict[str, Any], version: str | None, reason: str
) -> None:
    assert judged(settings, {"etcd": version}, None)["unknown"] == [{"id": ID, "reason": reason}]


@pytest.mark.parametrize("versions", [{}, None, "3.6.10", {"etcd": 3.6}, {"other": "9.9.9"}])
def test_nothing_is_said_of_a_host_without_them_or_with_a_strange_answer(versions: object) -> None:
    assert judged(OLD, versions, None) is None


def test_no_host_writes_a_template_into_the_message() -> None:
    (found,) = judged(OLD, {"etcd": "9.9 {{ lookup('pipe', 'evil') }}"}, None)["problems"]
    assert "evil" not in found["message"]

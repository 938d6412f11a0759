# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the checks of readiness, systemd units and images, with mock binaries."""

from __future__ import annotations

import json

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import (
    ask,
    components,
    images,
    kubernetes,
    service,
)
from ansible_collections.k8n.cluster.plugins.module_utils._commands import CommandTimeoutError


def test_failed_readyz_checks_and_unhealthy_control_plane_components_are_reported(
    programs, tmp_path
):
    programs(
        kubectl='echo "Error from server: [+]ping ok [-]etcd failed: reason withheld" >&2; exit 1'
    )
    (tmp_path / "manifests").mkdir()
    (tmp_path / "manifests" / "kube-scheduler.yaml").write_text("    - --secure-port=1\n")

    found = components.collect(
        kubernetes.Places(f"{tmp_path}/kubectl", f"{tmp_path}/admin.conf"), 60
    )

    assert (found["readyz"], found["api_services"]) == ("failed checks: etcd", None)
    assert [(each["manifest"], each["error"]) for each in found["components"]] == [
        (False, None),
        (True, "https://127.0.0.1:1/healthz: Connection refused"),
    ]
    assert not components.settled(found)


@pytest.mark.parametrize(
    ("kubelet", "runtime", "expected"),
    [
        ("enabled", "disabled", []),
        ("enabled", "masked", ["containerd"]),
        ("disabled", "disabled", ["kubelet", "containerd"]),
        ("enabled-runtime", "enabled", ["kubelet"]),
    ],
)
def test_unit_starts_at_boot_if_enabled_or_wanted_by_an_enabled_unit(
    monkeypatch, kubelet, runtime, expected
):
    shown = {
        "kubelet": f"UnitFileState={kubelet}",
        "containerd": f"UnitFileState={runtime}\nWantedBy=kubelet",
        "etcd": "",
    }
    monkeypatch.setattr(service, "read", lambda argv, _timeout: shown[argv[-1]])

    assert [each["unit"] for each in service.not_enabled(shown, 1)] == expected


@pytest.mark.parametrize(
    ("pinned", "expected"), [("r/pause:3.9", "r/pause:3.9"), ("r/etcd:9", "r/pause:3.10")]
)
def test_pause_image_is_the_one_pinned_in_the_runtime_or_else_the_newest(
    programs, pinned, expected
):
    names = ("r/pause:3.9", "r/pause:3.10", "r/etcd:9", "pause/web:9")
    listed = {"images": [{"repoTags": [name], "pinned": name == pinned} for name in names]}
    directory = programs(crictl=f"echo '{json.dumps(listed)}'")

    assert images.pause_image(f"{directory}/crictl", 60) == expected


def test_api_server_uptime_is_computed_from_its_process_start_time(tmp_path):
    (tmp_path / "uptime").write_text("1000.0 0.0")
    assert components.api_server_seconds(tmp_path) is None

    for pid, name, ticks in ((7, "kube-apiserver", 96500), (8, "kubelet", 99900)):
        (tmp_path / str(pid)).mkdir()
        (tmp_path / f"{pid}/comm").write_text(name)
        (tmp_path / f"{pid}/stat").write_text(f"{pid} ({name}) {'0 ' * 19}{ticks}")
    assert components.api_server_seconds(tmp_path) == 35


def test_hanging_command_raises_a_timeout_instead_of_returning_empty_output():
    with pytest.raises(CommandTimeoutError, match="'sleep 600' did not finish"):
        ask.read(["sleep", "600"], 0.02)

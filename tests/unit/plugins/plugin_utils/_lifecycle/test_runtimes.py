# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the real runtime_guard script, with mocks of systemctl, docker, ctr and the package managers."""

from __future__ import annotations

import subprocess

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.risks import runtimes
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.add import Add
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.settings import Settings

DOCKER = "case $* in *docker.service|*containerd*) echo SubState=running LoadState=loaded;; esac"
CONTAINERD = "case $* in *containerd*) echo SubState=running;; esac"


@pytest.mark.parametrize(
    ("manager", "mocks", "confirmation"),
    [
        ("containerd", {"systemctl": CONTAINERD}, ""),
        ("containerd", {"systemctl": DOCKER, "docker": "true"}, ""),
        ("docker", {"systemctl": DOCKER}, ""),
        ("crio", {"systemctl": CONTAINERD, "ctr": "true"}, ""),
        ("containerd", {"dpkg": "true", "apt-get": "echo Remv containerd; echo Remv runc"}, ""),
        *(
            (
                "containerd",
                {"systemctl": DOCKER, "docker": f"case $3 in {kind}) echo one;; esac"},
                "container_manager",
            )
            for kind in ("ps", "volume", "images")
        ),
        ("containerd", {"systemctl": DOCKER, "docker": "false"}, "container_manager"),
        (
            "containerd",
            {"systemctl": DOCKER, "docker": "true", "kubelet.conf": ""},
            "container_manager",
        ),
        (
            "containerd",
            {"systemctl": CONTAINERD.replace("containerd", "crio")},
            "container_manager",
        ),
        ("crio", {"systemctl": CONTAINERD, "ctr": "echo default"}, "container_manager"),
        (
            "containerd",
            {"dpkg": "true", "apt-get": "echo Remv podman; echo Remv runc"},
            "runc_package_name",
        ),
        (
            "containerd",
            {"rpm": "echo 'runc is needed by (installed) podman-4'"},
            "runc_package_name",
        ),
    ],
)
def test_removing_a_runtime_that_is_in_use_needs_confirmation(
    tmp_path, manager, mocks, confirmation
):
    for name, script in {
        **dict.fromkeys(("systemctl", "docker", "ctr", "dpkg", "rpm", "ls"), "false"),
        **mocks,
    }.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}")
        (tmp_path / name).chmod(0o700)
    script = runtimes.script(manager, "runc", f"{tmp_path}/kubelet.conf", "/")
    output = subprocess.check_output(
        ["sh", "-c", script], env={"PATH": f"{tmp_path}:/usr/bin:/bin"}, text=True
    )
    found = runtimes.Runtimes("a", manager, output.splitlines())
    assert [
        fix.partition("k8n_confirm=")[2].split()[0] for _why, fix in found.refusals(())
    ] == confirmation.split()
    assert not [*found.refusals([confirmation])]


@pytest.mark.parametrize(
    ("step", "stops"),
    [
        (Add(("a",), "scale"), True),
        (Add(("b",), "scale"), False),
        (Settings(("b",), "cluster"), True),
        (Settings(("a",), "cluster", tags="container-engine"), True),
        (Settings(("a",), "cluster", tags="kubelet"), False),
    ],
)
def test_plan_refuses_to_replace_a_running_docker_only_if_a_step_installs_the_runtime_there(
    step, stops
):
    found = runtimes.inspected(
        {
            "a": {"inspection": {"manager": "containerd", "lines": ["running docker"]}},
            "b": {"skipped": True},
        }
    )
    assert bool([*runtimes.foreseen([step], found, [])]) is stops
    assert not [*runtimes.foreseen([step], found, ["container_manager"])]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the real runtime_guard script, with mocks of systemctl, docker, ctr and the package managers."""

from __future__ import annotations

import itertools
import subprocess

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import files
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.risks import runtimes
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.add import Add
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.settings import Settings
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._kubespray.settings.host_variables import (
    host_values,
)
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import ROOT, needs_kubespray

DOCKER = "case $* in *docker.service|*containerd*) echo SubState=running LoadState=loaded;; esac"
CONTAINERD = "case $* in *containerd*) echo SubState=running;; esac"


def inspect(root, manager, mocks, paths):
    for name, script in {
        **dict.fromkeys(("systemctl", "docker", "ctr", "dpkg", "rpm", "ls"), "false"),
        **mocks,
    }.items():
        (root / name).write_text(f"#!/bin/sh\n{script}")
        (root / name).chmod(0o700)
    for path in paths:
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).touch()
    script = runtimes.script(manager, "runc", f"{root}/kubelet.conf", "/", str(root))
    output = subprocess.check_output(
        ["sh", "-c", script], env={"PATH": f"{root}:/usr/bin:/bin"}, text=True
    )
    return runtimes.Runtimes("a", manager, output.splitlines())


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
    units = ["lib/systemd/system/containerd.service", "etc/systemd/system/crio.service"]
    units += ["lib/systemd/system/docker.service"] if mocks.get("systemctl") == DOCKER else []
    found = inspect(tmp_path, manager, mocks, units)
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
            "a": {
                "inspection": {"manager": "containerd", "lines": ["running docker", "has-docker"]}
            },
            "b": {"skipped": True},
        }
    )
    assert bool([*runtimes.foreseen([step], found, [])]) is stops
    assert not [*runtimes.foreseen([step], found, ["container_manager"])]


def test_masked_docker_without_a_unit_file_does_not_protect_containerd(tmp_path):
    (tmp_path / "etc/systemd/system").mkdir(parents=True)
    (tmp_path / "etc/systemd/system/docker.service").symlink_to("/dev/null")
    found = inspect(
        tmp_path, "crio", {"systemctl": CONTAINERD}, ["lib/systemd/system/containerd.service"]
    )
    assert found.others == ["containerd"]


@needs_kubespray
def test_guard_agrees_with_the_conditions_of_the_installed_kubespray(tmp_path):
    tasks = files.tasks(ROOT / "roles/container-engine/validate-container-engine/tasks/main.yml")
    probes = {task["register"]: task for task in tasks if "register" in task}
    flags = {name: task["stat"]["path"][1:] for name, task in probes.items() if "stat" in task}
    blocks = {task["vars"]["service_name"].split(".")[0]: task for task in tasks if "block" in task}
    values = host_values(tmp_path, {"ansible_distribution": "Debian"})
    cases = itertools.product(
        blocks,
        ([], ["docker", "containerd"], ["containerd"], ["crio"]),
        ([], ["kubelet_systemd_unit_exists"], [*flags]),
    )
    for number, (manager, installed, existing) in enumerate(cases):
        (root := tmp_path / str(number)).mkdir()
        paths = [flags[name] for name in existing]
        for name in installed:
            directories = probes[f"{name}_installed"]["find"]["paths"]
            paths.append(f"{directories[number % len(directories)][1:]}/system/{name}.service")
        found = inspect(root, manager, {"systemctl": "echo SubState=running"}, paths)
        host = values.beside(
            {
                **{name: {"stat": {"exists": name in existing}} for name in flags},
                **{f"{name}_installed": {"matched": int(name in installed)} for name in blocks},
                "container_manager": manager,
                "is_ostree": "ostree" in existing,
                "service_name": "any",
                "ansible_facts": {
                    "distribution": "Debian",
                    "services": {"any": {"state": "running"}},
                },
            }
        )
        removed = [name for name, task in blocks.items() if host.holds(task["when"])]
        assert sorted(found.others) == sorted(removed)
        assert found.drains == any(host.holds(blocks[name]["block"][0]["when"]) for name in removed)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that the fixes for control node, inventory and settings findings work when followed literally.

A scenario has several independent faults. preflight must find exactly those. After the reported fixes are applied, the
same command must find nothing.
"""

from __future__ import annotations

import os
import shlex
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.tests.e2e._fixes import printed
from conftest import DEFAULT_CORE_RUNS, run
from cures import config, inventory, load, settings
from cures import kubespray as needs
from cures.cluster import CHECKS, Cluster, Found, command
from cures.scene import Scene

SCENES = {**config.SCENES, **load.SCENES, **inventory.SCENES, **settings.SCENES}

# Checks that are covered by the dedicated tests below instead of by a scenario.
KUBESPRAY_CHECKS = {
    "kubespray_missing", "kubespray_unreadable", "library_missing", "library_version", "collection_missing",
    "collection_version",
}  # fmt: skip
NOT_SHOWN = {
    "cluster_needs_recovery": "it needs a cluster that has lost a host: tests/e2e/stages/recovery.py",
    "template_fails": "it needs Kubespray's templates: test_rehearsal.py applies its fix",
    "other_cluster": "it needs two clusters: tests/e2e/stages/protections.py",
    "control_path_shared": "it needs a jump host: test_ssh.py applies its fix",
    "variable_overridden": "it needs a directory from an earlier release: test_overridden.py applies its fix",
    "controller_unknown": "said where a task of ours failed, whose own words have the cure: test_controller_check.py",
    "etcd_members": "said where a task of ours failed; an inventory without members ends before that",
    "ansible_core_version": "its cure installs another ansible-core: test_controller.py does it, from the web",
    "control_plane_left": "its cure takes a host out of a cluster: tests/e2e/stages/stacked/members.py",
    "kube_version_end_of_life": "it depends on the date: test_end_of_life.py applies its fix",
    "kubespray_changed": "its cure installs another Kubespray: test_controller.py does it, from the web",
    "state_unreadable": "its fix is adopt, which needs a cluster: test_state_files.py runs the tasks of that",
    "python_version": "it needs a Python on which an ansible-core runs that does not name it, and one that it names",
    "sshd_max_sessions": "it needs an sshd: the fault few_sessions of test_faults.py, and the role's molecule scenario",
    "sshd_max_startups": "it needs an sshd: likewise",
    "become_password_not_given": "it needs a host whose sudo asks: the fault password_sudo of test_faults.py",
}


def test_suggested_fix_of_every_non_host_check_is_tested_or_listed_as_exempt() -> None:
    scenes = [*SCENES.values(), load.LITTLE_MEMORY]
    cured = {check for scene in scenes for way in scene.ways for check in way} | KUBESPRAY_CHECKS
    assert cured & NOT_SHOWN.keys() == set()
    assert cured | NOT_SHOWN.keys() == CHECKS


def play(scene: Scene, folder: Path) -> None:
    """Assert that preflight finds exactly the scenario's faults, and none after each alternative set of fixes."""
    found = scene.make(folder).look()
    for way in scene.ways:
        assert set(found) - scene.more == set(way), found
        cluster = scene.make(folder)
        for check, cure in way.items():
            for each in found[check]:
                cure(cluster, each)
        assert cluster.look() == {}


@pytest.mark.usefixtures("kubespray")
@pytest.mark.parametrize("name", SCENES)
@pytest.mark.slow
def test_preflight_finds_no_problems_after_its_suggested_fixes_are_applied(
    name: str, tmp_path: Path
) -> None:
    play(SCENES[name], tmp_path / "my cluster")


@pytest.mark.skipif(
    os.getuid() != 0 or run("unshare", "-m", "true").code != 0,
    reason="it takes root and mount namespaces to have another /proc/meminfo",
)
@pytest.mark.usefixtures("kubespray")
def test_low_control_node_memory_warning_disappears_after_either_suggested_fix(
    tmp_path: Path,
) -> None:
    play(load.LITTLE_MEMORY, tmp_path / "my cluster")


def test_kubespray_has_the_facts_playbook_that_preflight_recommends(kubespray: Path) -> None:
    assert (kubespray / "playbooks" / "facts.yml").is_file()


def test_suggested_commands_install_and_repair_kubespray(tmp_path: Path, repository: Path) -> None:
    cluster = needs.without_kubespray(tmp_path / "my cluster", repository)
    found = cluster.look()
    assert set(found) == {"kubespray_missing"}
    command(cluster, found["kubespray_missing"][0])
    assert cluster.look() == {}

    # Find where the printed command installed Kubespray. If the running ansible-core is not the one Kubespray needs,
    # the command creates a cluster directory that is literally called NAME.
    own = cluster.folder if DEFAULT_CORE_RUNS else cluster.folder / "NAME/.k8n/controller/current"
    installed = own / "collections" / needs.INSTALLED
    (installed / "meta" / "runtime.yml").write_text("requires_ansible: [")
    found = cluster.look()
    assert set(found) == {"kubespray_unreadable"}
    (broken,) = found["kubespray_unreadable"]
    # The fix moves the broken copy into the home directory; redirect it to this test's directory.
    command(cluster, broken._replace(fix=broken.fix.replace("~/", f"{tmp_path}/")))
    assert len([*tmp_path.glob("kubespray.*/kubespray")]) == 1
    assert cluster.look() == {}


def test_installed_kubespray_is_found_after_sourcing_activate(
    tmp_path: Path, kubespray: Path
) -> None:
    cluster = needs.with_installation(tmp_path / "my cluster", kubespray)
    found = cluster.look()
    assert set(found) == {"kubespray_missing"}
    command(cluster, found["kubespray_missing"][0])
    assert cluster.look() == {}


def galaxy_command(cluster: Cluster, found: Found) -> None:
    """Run the fix's last command, which installs only the missing collection."""
    cluster.type(printed(found.fix)[-1].line)


def test_suggested_commands_install_kubesprays_dependencies(
    tmp_path: Path, kubespray: Path
) -> None:
    cluster = needs.with_needs(
        tmp_path / "my cluster",
        kubespray,
        "ansible==11.13.0\nk8n_lib==1.2\nk8n_old==2.0\n",
        {
            "k8n_test.missing": ">=1.0.0",
            "k8n_test.old": ">=1.2.0,<2.0.0",
            "k8n_test.new": ">=1.2.0,<2.0.0",
        },
    )
    for name, version in (
        ("k8n_lib", "1.2"),
        ("k8n_lib", "1.3"),
        ("k8n_old", "1.0"),
        ("k8n_old", "2.0"),
    ):
        needs.wheel(cluster.folder / "wheels", name, version)
    cluster.type("python3 -m pip install -q k8n_old==1.0")
    served = {
        "k8n_test.missing": ["1.0.0"],
        "k8n_test.old": ["1.0.0", "1.5.0", "2.0.0"],
        "k8n_test.new": ["1.0.0", "1.5.0", "2.0.0"],
    }
    with needs.galaxy(served) as address:
        cluster.shell.append(f"export ANSIBLE_GALAXY_SERVER={shlex.quote(address)}")
        cluster.type("ansible-galaxy collection install k8n_test.old:1.0.0 k8n_test.new:2.0.0")
        found = cluster.look()
        assert {check: len(each) for check, each in found.items()} == {
            "collection_missing": 1,
            "collection_version": 2,
            "library_missing": 1,
            "library_version": 1,
        }
        for check, each in found.items():
            for one in each:
                (galaxy_command if check == "collection_missing" else command)(cluster, one)
        assert cluster.look() == {}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for k8n.cluster.up: choosing the directory and Kubespray, and the command that runs site.yml."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import record, source, up

DIRECTORY = Path("/srv/prod")


def test_k8n_dir_defaults_to_the_current_cluster_directory_or_a_new_subdirectory(tmp_path):
    assert up.place("prod", tmp_path) == "prod"
    assert up.place(" ", tmp_path) == "cluster"
    (tmp_path / record.FILE).parent.mkdir()
    (tmp_path / record.FILE).write_text("{}")
    assert up.place("", tmp_path) == "."
    assert up.place("other", tmp_path) == "other"


def test_up_playbook_rejects_the_inventory_and_limit_options():
    assert up.mistakes((), None) == []
    assert up.mistakes(("a.ini", "b.ini"), "node1") == [
        "-i a.ini -i b.ini: k8n.cluster.up creates its own inventory in k8n_dir. Omit -i, or run k8n.cluster.deploy "
        "with your existing inventory.",
        "--limit node1: k8n.cluster.up covers the whole cluster. To target specific hosts, run site.yml in the cluster "
        "directory with --limit.",
    ]


@pytest.mark.parametrize(
    ("inside", "wanted", "installed", "needed"),
    [
        (False, "", None, True),
        (False, "", "2.31.0", False),
        (True, "", None, False),
        # With kubespray_version=installed, up never installs. If no Kubespray is installed, init reports that later.
        (False, "installed", None, False),
        (False, "v2.31.0", "2.31.0", False),
        (False, "v2.30.0", "2.31.0", True),
        (False, "v2.31.0", None, True),
        # If the cluster directory has its own Kubespray, a matching installed collection is not enough, because the
        # directory's copy takes precedence.
        (True, "v2.31.0", "2.31.0", True),
    ],
)
def test_up_playbook_installs_kubespray_unless_the_installed_one_satisfies_the_request(
    tmp_path, inside, wanted, installed, needed
):
    if inside:
        (tmp_path / source.CURRENT).mkdir(parents=True)
    assert up.needs_controller(tmp_path, wanted, None, installed, True) is needed


def run(argv, become=False, extra=(), path=DIRECTORY):
    return up.command(
        argv, ("k8n.cluster.up",), path, become=become, extra=dict.fromkeys(extra, True)
    )


def test_site_yml_runs_with_the_same_ansible_and_the_cluster_directorys_ansible_cfg():
    found = run(["/v/bin/ansible-playbook", "-u", "admin", "k8n.cluster.up", "-K"])
    assert found.environment == {
        "ANSIBLE_CONFIG": "/srv/prod/ansible.cfg",
        "K8N_TYPED_COMMAND": '["/v/bin/ansible-playbook", "-u", "admin", "k8n.cluster.up", "-K"]',
    }
    assert found.argv == (
        *(sys.executable, "/v/bin/ansible-playbook", "/srv/prod/site.yml", "-u", "admin", "-K"),
        *("-b", "-e", '{"k8n_fetch_kubeconfig": true, "k8n_report_dir": "/srv/prod/reports"}'),
    )
    assert found.typed == ("ansible-playbook", *found.argv[2:])


def test_default_options_are_not_added_to_the_site_yml_command_if_the_user_set_them():
    extra = ("k8n_fetch_kubeconfig", "k8n_report_dir")
    found = run(["ansible-playbook", "k8n.cluster.up", "-b"], become=True, extra=extra)
    assert found.typed == ("ansible-playbook", "/srv/prod/site.yml", "-b")


def test_site_yml_runs_through_python_m_ansible_if_the_up_playbook_did():
    found = run(["/v/ansible/__main__.py", "playbook", "k8n.cluster.up"])
    assert found.argv[:5] == (sys.executable, "-m", "ansible", "playbook", "/srv/prod/site.yml")


@pytest.mark.parametrize("first", [(), ("playbook",)])
def test_site_yml_runs_with_the_ansible_installed_in_the_cluster_directory(tmp_path, first):
    (tmp_path / "activate").write_text("")
    program = "/v/ansible/__main__.py" if first else "ansible-playbook"
    found = run([program, *first, "k8n.cluster.up", "-v"], path=tmp_path)
    assert list(found.environment) == ["K8N_TYPED_COMMAND"]
    assert found.argv[:6] == (
        *("sh", "-c", '. "$0" && exec ansible-playbook "$@"', f"{tmp_path}/activate"),
        *(f"{tmp_path}/site.yml", "-v"),
    )
    assert found.argv[6:8] == ("-b", "-e")


@pytest.mark.parametrize(
    ("inside", "wanted", "installed", "needed"),
    [
        (False, "v2.31.0", "2.31.0", True),
        (False, "installed", "2.30.0", True),
        (False, "", "2.32.1", True),
        # The user decides whether the default release replaces another one.
        (False, "", "2.30.0", None),
        (True, "", "2.31.0", False),
    ],
)
def test_up_playbook_does_not_keep_a_kubespray_that_cannot_run(
    tmp_path, inside, wanted, installed, needed
):
    if inside:
        (tmp_path / source.CURRENT).mkdir(parents=True)
    assert up.needs_controller(tmp_path, wanted, None, installed, is_usable=False) is needed


def test_up_installs_the_committed_release_unless_it_is_in_use(tmp_path, kubespray):
    (tmp_path / "kubespray.cfg").write_text("[kubespray]\nrelease = v2.31.0\n")
    assert up.needs_controller(tmp_path, "", None, None, False)
    assert up.needs_controller(tmp_path, "", kubespray("2.32.1"), "2.32.1", True)
    assert not up.needs_controller(tmp_path, "", kubespray("2.31.0"), "2.31.0", True)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""examples/repository with the built and installed collection, on blank hosts. tests/e2e deploys a cluster with it."""

import json
import sys

import pytest
from conftest import ROOT

sys.path += [str(ROOT / "tests" / "lab"), str(ROOT / "tests" / "e2e")]
import _example
import _guests

NODE, WEB = "10.98.1.11", "10.98.1.21"
LAB = f"""\
name: example
hosts:
  - {{name: node-10-98-1-11, address: {NODE}}}
  - {{name: web1, address: {WEB}}}
"""
VAULT = ("--vault-password-file", "vault-password")


@pytest.fixture(scope="module")
def example(kubespray, repository, boot, tmp_path_factory):
    directory = _example.install(tmp_path_factory.mktemp("example"))
    _example.connect(directory, boot(LAB), [NODE], WEB, {})
    for host in ("node-10-98-1-11", "web1"):
        _guests.podman("exec", f"k8n-example-{host}", "sh", "-c", _example.REQUIRE_PASSWORD)
    return directory


def test_check_modules_pass_with_the_sudo_password_from_the_vault(example):
    output = _example.succeeds(example, "ansible-playbook", "checks.yml", *VAULT)
    assert _example.recap(output) == {"node-10-98-1-11": 0, "web1": 0}


def test_check_mode_plans_the_installation_and_writes_no_state(example):
    output = _example.site(example, "--check", "--diff")
    assert "1. Install the cluster on node-10-98-1-11" in output
    assert "+web1 is managed by Ansible." in output
    assert not (example / "inventory/.k8n").exists()


@pytest.mark.parametrize("option", ["--limit", "--tags"])
def test_option_for_the_web_servers_runs_only_their_play(example, option):
    assert "Acquire the lock" not in _example.site(example, option, "web")
    motd = _guests.podman("exec", "k8n-example-web1", "cat", "/etc/motd")
    assert motd == "web1 is managed by Ansible."


def test_failed_installation_ends_with_its_cause(example):
    _guests.podman(
        "exec", "k8n-example-node-10-98-1-11", "sh", "-c", "echo debian x > /etc/apt/sources.list"
    )
    levels = {"k8n_checks": dict.fromkeys(("download_unreachable", "registry_unreachable"), "off")}
    done = _example.run(example, *_example.SITE, "-e", json.dumps(levels))
    assert done.returncode == 2
    assert "apt_unusable on node-10-98-1-11" in done.stdout.rpartition("PLAY RECAP")[2], (
        done.stdout[-5000:]
    )


def test_molecule_scenario_passes(example):
    # The scenario starts its own container. The lab provides only a Debian image, since there may be no registry.
    variables = {"TEST_IMAGE": _guests.ensure_image("trixie"), **_guests.podman_environment()}
    assert "2 passed" in _example.succeeds(example, "molecule", "test", **variables)

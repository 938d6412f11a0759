# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the decisions of host_firewall with mock commands. Molecule and tests/vm run the real ones."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._firewall import ssh
from ansible_collections.k8n.cluster.plugins.module_utils._firewall.configure import (
    configure,
    confirm,
)
from ansible_collections.k8n.cluster.plugins.module_utils._firewall.model import FirewallError

CONNECTION = "10.9.9.9 50000 10.1.1.1 2222"
OPTIONS = {
    "ports": ["10250/tcp"], "public_ports": [], "sources": [], "pod_subnets": [], "ipip": False, "ssh_ports": [],
    "rollback_after": 120, "enable": True,
}  # fmt: skip
UFW_ON = {"ufw status": (0, "Status: active")}
FIREWALLD_ON = {"systemctl is-active firewalld": (0, "")}


class MockCommands(list):
    """A command runner that records each command, and picks its result by command prefix."""

    def __init__(self, answers):
        super().__init__()
        self.answers = {
            **answers,
            "systemctl is-active": (3, ""),
            "systemctl is-enabled": (0, "enabled"),
            "": (0, ""),
        }

    def __call__(self, argv):
        self.append(" ".join(argv))
        return next(
            (*answer, "") for prefix, answer in self.answers.items() if self[-1].startswith(prefix)
        )


@pytest.fixture
def root(tmp_path):
    files = {
        "proc/self/environ": "SUDO_USER=server\0",
        "proc/self/stat": "9 (a) b) S 7 9",
        "proc/7/environ": f"A=b\0SSH_CONNECTION={CONNECTION}\0",
        "usr/lib/firewalld/zones/public.xml": "",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    for name in ("run", "usr/lib/firewalld/policies"):
        (tmp_path / name).mkdir()
    return tmp_path


def configured(root, name, answers, check_mode=False, **options):
    run = MockCommands(answers)
    return configure({**OPTIONS, "name": name, **options}, run, check_mode, root), run


def test_ssh_ports_are_gathered_from_sshd_its_socket_unit_the_option_and_the_connection(root):
    run = MockCommands(
        {
            "sshd": (0, "port 22\nlistenaddress [fd00::1]:23\nlistenaddress 0.0.0.0:24\n"),
            "systemctl show": (0, "Listen=[::]:25 (Stream)\nActiveState=active\n"),
        }
    )
    assert ssh.find(run, [26], root) == ([23, 24, 25, 26, 2222], CONNECTION)


def test_ssh_is_allowed_and_a_rollback_is_scheduled_before_ufw_is_enabled(root):
    result, run = configured(root, "ufw", {})
    assert result["unconfirmed"]
    assert any(line.startswith("ufw allow proto tcp from any to any port 2222 ") for line in run)
    assert run[-2].startswith("systemd-run")
    assert run[-1] == "ufw --force enable"


@pytest.mark.parametrize("name", ["ufw", "firewalld"])
def test_check_mode_reports_a_change_but_runs_only_read_only_commands(root, name):
    result, run = configured(root, name, {}, check_mode=True)
    assert result["changed"]
    assert {line.split()[1] for line in run} <= {"status", "show", "-T", "is-active", "is-enabled"}
    assert not (root / "etc").exists()


def test_ssh_is_not_opened_to_all_sources_if_the_firewall_is_already_active(root):
    assert "2222" not in configured(root, "ufw", UFW_ON)[0]["after"]
    after = configured(root, "firewalld", FIREWALLD_ON)[0]["after"]
    (rule,) = [line for line in after.splitlines() if "2222" in line]
    assert '<source address="10.9.9.9"/>' in rule


def test_only_obsolete_k8n_rules_are_deleted_from_ufw_and_never_one_that_allows_ssh(root):
    added = """ufw allow 80/tcp
ufw allow 2000:3000/tcp comment 'k8n: allow proto tcp from any to any port 2000:3000'
ufw route allow from 10.5.0.0/16 comment 'k8n: route allow from 10.5.0.0/16'
"""
    run = configured(root, "ufw", {**UFW_ON, "ufw show": (0, added)})[1]
    assert [line for line in run if "delete" in line] == ["ufw route delete allow from 10.5.0.0/16"]


def test_failed_firewalld_reload_is_retried_on_the_next_run(root):
    with pytest.raises(FirewallError, match="exited with status 1: busy"):
        configured(root, "firewalld", {**FIREWALLD_ON, "firewall-cmd": (1, "busy")})
    assert "firewall-cmd --reload" in configured(root, "firewalld", FIREWALLD_ON)[1]
    assert not configured(root, "firewalld", FIREWALLD_ON)[0]["changed"]


def test_rules_can_be_added_without_enabling_the_firewall(root):
    result, run = configured(root, "ufw", {}, enable=False)
    assert (result["changed"], result["enabled"], result["unconfirmed"]) == (True, False, False)
    assert run[-1].startswith("ufw allow")


def test_pod_subnet_that_is_already_in_a_firewalld_zone_is_not_added_to_another(root):
    zones = root / "etc/firewalld/zones"
    zones.mkdir(parents=True)
    (zones / "trusted.xml").write_text(
        '<zone><source address="10.5.0.0/16"/><rule><source address="fd00::/56"/></rule></zone>'
    )
    for changed in (True, False):
        result = configured(
            root, "firewalld", FIREWALLD_ON, pod_subnets=["10.5.0.0/16", "fd00::/56"]
        )[0]
        assert result["changed"] is changed
    assert "fd00::/56" in (zones / "k8n-pods.xml").read_text()
    assert "10.5.0.0" not in (zones / "k8n-pods.xml").read_text()


def test_conflicting_firewall_old_firewalld_or_unknown_ssh_port_is_refused(root):
    with pytest.raises(FirewallError, match="ufw is active"):
        configured(root, "firewalld", UFW_ON)
    (root / "usr/lib/firewalld/policies").rmdir()
    with pytest.raises(FirewallError, match="does not support policies"):
        configured(root, "firewalld", {})
    (root / "proc/7/environ").unlink()
    with pytest.raises(FirewallError, match="Cannot determine the SSH port"):
        configured(root, "ufw", {})


@pytest.mark.parametrize(
    ("previous", "error"), [(CONNECTION, "reused"), ("other", "was disabled again")]
)
def test_firewall_confirmation_fails_on_a_reused_ssh_connection_or_after_a_rollback(
    root, previous, error
):
    with pytest.raises(FirewallError, match=error):
        confirm("ufw", previous, MockCommands({}), False, root)

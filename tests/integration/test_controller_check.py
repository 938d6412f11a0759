# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""preflight against one real host, with a good ansible.cfg and with one that has common mistakes."""

from __future__ import annotations

import json
import re
import shutil
import sys
from collections.abc import Callable
from pathlib import Path

import pytest
from conftest import BUSY, NO_WAY_OUT, run

# The interpreter of the ansible-playbook on PATH.
PYTHON = Path(sys.executable).with_name("python3")

INVENTORY = """\
all:
  hosts:
    ctl: {ip: 10.92.1.2, ansible_host: 10.92.1.2}
  children:
    kube_control_plane: {hosts: {ctl: }}
    kube_node: {hosts: {ctl: }}
    etcd: {hosts: {ctl: }}
    k8s_cluster: {children: {kube_control_plane: , kube_node: }}
"""
GOOD = """\
[defaults]
inventory = hosts.yml
timeout = 60
interpreter_python = auto_silent
[ssh_connection]
pipelining = true
"""
BAD = """\
[defaults]
inventory = hosts.yml
interpreter_python = auto_silent
timeout = 60
host_key_checking = False
fact_caching = jsonfile
fact_caching_connection = {facts}
fact_caching_timout = 86400
callbacks_enabled = ara_default
[ssh_connection]
ansible_ssh_args = -o ControlMaster=auto -o ControlPersist=30m
ssh_args = -C
[privilege_escalaton]
become = false
"""


@pytest.fixture(scope="module")
def state(boot: Callable[[str], Path]) -> Path:
    """The state directory of a lab with one host."""
    return boot("name: ctl\nhosts:\n  - {name: ctl, address: 10.92.1.2}\n")


@pytest.fixture
def cluster(state: Path, tmp_path: Path) -> Path:
    """A user's directory with an inventory and the SSH variables."""
    (tmp_path / "hosts.yml").write_text(INVENTORY)
    (tmp_path / "group_vars" / "all").mkdir(parents=True)
    shutil.copy(state / "vars.yml", tmp_path / "group_vars" / "all")
    shutil.copy(BUSY, tmp_path / "group_vars" / "all")
    (tmp_path / "group_vars" / "all" / "checks.yml").write_text(NO_WAY_OUT)
    tmp_path.chmod(0o700)
    return tmp_path


def report(output: str) -> str:
    """Extract the preflight report from the playbook's output."""
    found = re.search(r"^PREFLIGHT: .*?(?=^(?:ok|fatal): )", output, re.M | re.S)
    assert found, output[-3000:]
    return found.group().rstrip()


def rows_of(text: str) -> tuple[str, list[str]]:
    """Return the report's headline, and each control node finding joined with its fix on one line."""
    head, table, ready, listed, _footer = text.split("\n\n")
    assert ready == "No findings on: ctl."
    fixes = [
        " ".join(fix.split()).replace(" on (controller)", "")
        for fix in re.split(r"^ ?\d+\. ", listed, flags=re.M)[1:]
    ]
    rows = " ".join(" ".join(table.split("\n")[1:]).split())
    name, *parts = re.split(r" ?\bwarn (\d+) (?=\w+: )", rows)
    assert name == "(controller)"
    return head, [
        f"{row} fix: {fixes[int(number) - 1]}" for number, row in zip(parts[::2], parts[1::2])
    ]


@pytest.mark.usefixtures("kubespray")
def test_preflight_reports_no_problems_with_a_correct_ansible_cfg(cluster: Path) -> None:
    (cluster / "ansible.cfg").write_text(GOOD)
    ran = run("ansible-playbook", "k8n.cluster.preflight", cwd=cluster)
    assert ran.code == 0, ran.output[-3000:]
    head, passed, rest = report(ran.output).partition("\nChecks: ")
    assert head.startswith("PREFLIGHT: 1 of 1 host without findings.") and "Found" not in head
    assert passed
    assert re.match(r"\d{2,} passed, \d+ unknown\.\n", rest)
    assert (
        rest.splitlines()[-1]
        == "To save the full report as HTML, JSON and JUnit, add: -e k8n_report_dir=reports"
    )
    assert not (cluster / "reports").exists()


def test_node_probe_returns_maxsessions_and_maxstartups_of_the_real_sshd(cluster: Path) -> None:
    (cluster / "ansible.cfg").write_text(GOOD)
    ran = run("ansible", "ctl", "-m", "k8n.cluster.node_probe", cwd=cluster)
    probe = json.loads(ran.output.partition("=> ")[2])
    # The expected MaxStartups is set in the lab host's image, and MaxSessions is sshd's default.
    assert probe["sshd"] == {
        "max_sessions": 10,
        "max_startups": {"start": 200, "rate": 30, "full": 400},
    }


@pytest.mark.usefixtures("kubespray")
def test_each_mistake_in_ansible_cfg_is_reported_with_its_fix(cluster: Path) -> None:
    config, facts = cluster / "ansible.cfg", cluster / "facts"
    facts.mkdir()
    facts.chmod(0o777)
    config.write_text(BAD.format(facts=facts))
    ran = run(
        "ansible-playbook", "k8n.cluster.preflight", cwd=cluster, env={"ANSIBLE_TIMEOUT": "9"}
    )
    # preflight succeeds, because all findings for this ansible.cfg are warnings.
    assert ran.code == 0, ran.output[-3000:]
    head, rows = rows_of(report(ran.output))
    assert head.startswith("PREFLIGHT: 1 of 1 host without findings. Found: 9 warnings.")
    assert [re.sub(r"(needs) .* (now;)", r"\1 ... \2", row) for row in rows] == [
        f"config_key_unknown: {config}, line 8: [defaults] fact_caching_timout is not recognized by this Ansible "
        "version and has no effect. fix: Use [defaults] fact_caching_timeout.",
        f"config_key_unknown: {config}, line 11: [ssh_connection] ansible_ssh_args is not recognized by this Ansible "
        "version and has no effect. fix: Remove the line: line 12 already sets [ssh_connection] ssh_args; "
        "ansible_ssh_args is the name of the host variable.",
        f"config_section_unknown: {config}: no installed plugin uses the section [privilege_escalaton], so its keys "
        "have no effect (become). fix: Rename the section to [privilege_escalation].",
        f"config_overridden: Environment variables override settings in {config}: ANSIBLE_TIMEOUT overrides "
        "[defaults] timeout. fix: Unset these variables, or remove the keys from the file, "
        "so that each setting has one source.",
        "timeout_short: The connection timeout is 9 s (environment variable ANSIBLE_TIMEOUT), and 11 s for sudo. The "
        "slowest of these hosts needs ... now; a sudo that waits for an unresponsive DNS server takes 20 s, and the "
        "host then fails with 'Timeout waiting for privilege escalation prompt'. fix: Set the environment variable "
        "ANSIBLE_TIMEOUT to 60, or run with --timeout=60. Run on the control node: export ANSIBLE_TIMEOUT=60",
        f"control_persist_off: ssh_args ({config}) does not enable connection reuse (ControlMaster and "
        "ControlPersist): every task logs in to every host again. fix: Put -o ControlMaster=auto -o "
        f"ControlPersist=30m at the start of ssh_args in the section [ssh_connection] of {config}.",
        f"host_key_checking_off: SSH host keys are not verified: host_key_checking is off ({config}). A machine that "
        "impersonates a host would receive the become password. fix: Create a known_hosts file and verify the "
        "fingerprints, as the playbook k8n.cluster.init does, then remove the setting.",
        f"fact_cache_public: The facts of all hosts are kept in {facts}, which is world-writable: any local user can "
        f"forge the facts of a host. fix: Set fact_caching_connection in the section [defaults] of {config} to a "
        "directory that you own, such as .k8n/facts in the cluster's directory.",
        f"callback_missing: callbacks_enabled ({config}) includes ara_default, which is not installed: Ansible "
        f"continues without it. fix: Install ara and set callback_plugins in the section [defaults] of {config} to "
        f"its plugin path, or remove it from callbacks_enabled. Run on the control node: {PYTHON} -m pip install ara "
        f"To print the path, run on the control node: {PYTHON} -m ara.setup.callback_plugins",
    ]


@pytest.mark.usefixtures("kubespray")
def test_preflight_fails_if_its_control_node_or_etcd_quorum_task_could_not_run(
    cluster: Path,
) -> None:
    (cluster / "ansible.cfg").write_text(GOOD)
    # Simulate the registered results of failed tasks.
    given = {
        "__k8n_controller": {"msg": "no controller"},
        "__k8n_quorum": {"msg": "no members"},
    }
    ran = run(
        "ansible-playbook", "k8n.cluster.preflight", "-e", json.dumps(given), "-e", "k8n_report_dir=reports",
        cwd=cluster,
    )  # fmt: skip
    assert ran.code == 2, ran.output[-3000:]
    report = json.loads((cluster / "reports" / "preflight.json").read_text())
    found = {each["check"]: each for each in report["findings"]}
    assert {(check, each["severity"]) for check, each in found.items()} >= {
        ("controller_unknown", "block"),
        ("etcd_members", "block"),
    }
    assert (
        found["controller_unknown"]["message"]
        == "The control node check did not run: no controller"
    )
    assert found["etcd_members"]["message"] == "no members"

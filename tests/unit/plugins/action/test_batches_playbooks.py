# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The playbooks batches and merge on local hosts: the merged report equals the report of a single run."""

from __future__ import annotations

import copy
import json
import os
import re
import stat
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.action import batches
from ansible_collections.k8n.cluster.plugins.modules import batches as docs
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches import batches as _files
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import levels, model, registry
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

# The host checks that stay enabled in these tests. The tests compare two preflight runs on this machine, and the other
# checks depend on ports, interfaces, free memory or timings that can change in between.
STABLE_CHECKS = {
    "architecture_unsupported", "hostname_duplicate", "hostname_invalid", "hostname_mismatch", "kernel_old",
    "machine_id_duplicate", "node_name_duplicate", "os_unsupported",
}  # fmt: skip
VOLATILE_CHECKS = {"controller_memory_low", "forks_high"} | {
    check.id
    for check in registry.REGISTRY.values()
    if check.place in (model.HOST, model.BETWEEN)
    and check.id not in STABLE_CHECKS | set(levels._ALWAYS_ON)
}
HOSTS: dict[str, Any] = {
    "all": {
        "vars": {
            "ansible_connection": "local",
            "ansible_become": False,
            "ansible_python_interpreter": sys.executable,
            "k8n_checks": dict.fromkeys(sorted(VOLATILE_CHECKS), "off"),
        },
        "children": {
            "kube_control_plane": {"hosts": {"cp": {"k8n_zone": "attic"}}},
            "etcd": {"hosts": {"cp": {}}},
            "kube_node": {"hosts": {"n1": {"k8n_zone": "cellar"}}},
        },
    }
}
TABLE = """\
BATCHES: 2 for 2 hosts, at most 1 in each.

BATCH  HOSTS                       ZONES      NAMES
1      1      control plane, etcd  attic: 1   cp
2      1      workers              cellar: 1  n1

"""


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    (tmp_path / "home").mkdir()
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(HOSTS, sort_keys=False))
    return tmp_path


def play(folder: Path, playbook: str, **variables: object) -> tuple[int, str]:
    done = isolated_ansible.ansible(
        folder, "playbook", "-i", "hosts.yml", f"k8n.cluster.{playbook}", "-e", json.dumps(variables)
    )  # fmt: skip
    return done.returncode, done.stdout


def run(folder: Path, *command: str) -> subprocess.CompletedProcess[str]:
    """Run a command, such as the generated run.sh, with this Python's ansible-playbook first in PATH."""
    return isolated_ansible.run(
        folder, command, PATH=f"{Path(sys.executable).parent}:{os.environ['PATH']}"
    )


def comparable(path: Path) -> dict[str, Any]:
    """Return a report without its start time and measured numbers, which differ between runs."""
    data = json.loads(path.read_text())
    del data["started"]
    for host in data["hosts"]:
        host["measured"] = sorted(host["measured"])
    found: dict[str, Any] = json.loads(re.sub(r"\d+(\.\d+)?", "0", json.dumps(data)))
    return found


def test_merged_preflight_report_equals_that_of_a_single_run(folder: Path) -> None:
    _code, output = play(folder, "batches", k8n_batch_size=1, k8n_batches_dir="batches")
    assert f"{TABLE}To run the batches: {folder}/batches/run.sh\n" in output
    merged = run(folder, str(folder / "batches/run.sh"), "-e", "k8n_report_dir=merged")
    code, _output = play(folder, "preflight", k8n_report_dir="whole")

    assert merged.returncode == code == 2, merged.stdout
    assert comparable(folder / "merged/preflight.json") == comparable(
        folder / "whole/preflight.json"
    )
    # The report of a single batch must show hostname_duplicate as skipped, because that check needs the hosts of the
    # other batches too.
    alone = json.loads((folder / "batches/2/preflight.json").read_text())
    assert alone["left_out"] == ["cp"]
    assert alone["hosts"][0]["checks"]["hostname_duplicate"]["status"] == "skipped"

    (folder / "batches/2/preflight.json").unlink()
    whole = json.loads((folder / "whole/preflight.json").read_text())
    blocking = {each["check"]: "warn" for each in whole["findings"] if each["severity"] == "block"}
    code, output = play(folder, "merge", k8n_checks=blocking)
    assert code == 2
    assert (
        "- Batch 2 has no report for n1.\nRun on the control node:\n  ansible-playbook -i "
        in output
    )
    assert "Left out of this run: n1; this host and its connections were not checked." in output
    assert (
        "Some hosts were not checked. The missing batches and their commands are listed above the report"
        in output
    )


@pytest.mark.usefixtures("no_cluster")
def test_merged_verify_report_equals_that_of_a_single_run(folder: Path) -> None:
    hosts = copy.deepcopy(HOSTS)
    # Give n2 a nonexistent Python, so that no module can run on it. That failure must appear in the merged report too.
    hosts["all"]["children"]["kube_node"]["hosts"]["n2"] = {
        "ansible_python_interpreter": "/nowhere/python"
    }
    (folder / "hosts.yml").write_text(yaml.safe_dump(hosts, sort_keys=False))
    (folder / ".k8n").mkdir()
    play(
        folder, "batches",
        k8n_batch_size=1, k8n_batches_dir="batches", k8n_batch_playbook="k8n.cluster.verify",
    )  # fmt: skip
    [first, *_others] = json.loads((folder / "batches/batches.json").read_text())["batches"]
    alone = run(folder, *first["command"])
    path = folder / "batches/1/answers.json"
    assert f"The results of 1 host are in {path}; k8n.cluster.merge evaluates them." in alone.stdout
    assert alone.returncode == 0
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    # Running one batch must write neither a report nor a state file; only the merge does that.
    assert list((folder / ".k8n").iterdir()) == []
    assert not (folder / "reports").exists()

    merged = run(folder, str(folder / "batches/run.sh"), "-e", "k8n_report_dir=merged")
    written = (folder / ".k8n/hosts.json").read_text()
    (folder / ".k8n/hosts.json").unlink()
    code, output = play(folder, "verify", k8n_report_dir="whole")

    assert merged.returncode == code == 2, merged.stdout
    assert comparable(folder / "merged/verify.json") == comparable(folder / "whole/verify.json")
    assert (folder / ".k8n/hosts.json").read_text() == written
    hosts = json.loads((folder / "merged/verify.json").read_text())["hosts"]
    assert hosts[2]["checks"]["python_missing"]["status"] == "block", output

    path.unlink()
    code, output = play(folder, "merge")
    assert code == 2
    assert (
        "- Batch 1 has no report for cp.\nRun on the control node:\n  ansible-playbook -i "
        in output
    )
    left = json.loads((folder / "reports/verify.json").read_text())["left_out"]
    assert left == ["cp"]


def test_merge_playbook_refuses_the_limit_option(folder: Path) -> None:
    play(folder, "batches", k8n_batches_dir="batches")
    done = isolated_ansible.ansible(
        folder, "playbook", "-i", "hosts.yml", "k8n.cluster.merge", "--limit", "n1"
    )
    assert done.returncode == 2
    assert "A merge covers all batches. Remove --limit." in done.stdout


def test_invalid_options_and_missing_batches_are_reported(folder: Path) -> None:
    code, output = play(folder, "batches", k8n_batch_size=0, k8n_batches_dir="a b")
    assert code == 2
    assert (
        f"k8n_batch_size is 0; it must be a number above 0. k8n_batches_dir is '{folder}/a b'; the path is passed "
        "to --limit, so it must use letters, digits and _ . / @ % + ~ - only. Choose another directory."
    ) in output
    code, output = play(folder, "merge")
    assert code == 2
    assert f"- {folder}/batches/batches.json cannot be read: No such file or directory. " in output
    assert "Determine which checks are enabled" not in output


def test_batches_directory_is_not_parsed_as_inventory(
    folder: Path,
) -> None:
    """Unless ignore_patterns excludes the directory, Ansible would execute its run.sh as an inventory script."""
    plan = [["cp"], ["gone"]]
    _files.write(folder / "batches", plan, _files.PREFLIGHT, [str(folder)], {})
    template = (isolated_ansible.CHECKOUT / "roles/init/templates/ansible.cfg.j2").read_text()
    [ignored] = re.findall(r"^ignore_patterns = .*$", template, re.MULTILINE)
    (folder / "ansible.cfg").write_text(f"[inventory]\nany_unparsed_is_failed = true\n{ignored}|^home$\n")  # fmt: skip
    done = isolated_ansible.ansible(folder, "inventory", "-i", ".", "--list")
    assert done.returncode == 0, done.stdout
    assert "gone" not in done.stdout


def test_documented_options_match_the_argument_spec_of_the_action_plugin() -> None:
    options = yaml.safe_load(docs.DOCUMENTATION)["options"]
    for each in options.values():
        del each["description"]
    assert options == batches.ActionModule.spec


def test_default_batch_size_grows_for_a_large_inventory(folder: Path) -> None:
    many = copy.deepcopy(HOSTS)
    many["all"]["children"]["kube_node"]["hosts"] = {f"n{number}": {} for number in range(599)}
    (folder / "hosts.yml").write_text(yaml.safe_dump(many))

    _code, output = play(folder, "batches")

    assert "BATCHES: 5 for 600 hosts, at most 150 in each.\n" in output

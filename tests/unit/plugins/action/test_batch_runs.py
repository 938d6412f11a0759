# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test run_batches with the real ansible-runner. Local processes stand in for the runner machines."""

from __future__ import annotations

import json
import os
import shlex
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.plugins.action.test_batches_playbooks import (
    HOSTS,
    comparable,
    play,
)

SECRET = "correct horse"


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """A minimal cluster directory with an inventory and an empty ansible.cfg."""
    for name in ("home", "there", ".k8n"):
        (tmp_path / name).mkdir()
    (tmp_path / ".k8n/init.json").write_text("{}")
    (tmp_path / "ansible.cfg").write_text("[defaults]\n")
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(HOSTS, sort_keys=False))
    return tmp_path


def runner(folder: Path) -> str:
    """Return an ansible-runner worker command whose environment has only ansible-runner and Ansible."""
    path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
    site = [each for each in sys.path if (Path(each) / "ansible_runner").is_dir()]
    return shlex.join(
        ["env", "-i", f"HOME={folder}/there", f"PATH={path}", f"PYTHONPATH={site[0]}", sys.executable, "-m",
         "ansible_runner", "worker"]
    )  # fmt: skip


def test_batched_preflight_report_equals_a_single_run_even_if_a_runner_is_unreachable(
    folder: Path,
) -> None:
    play(folder, "batches", k8n_batch_size=1, k8n_batches_dir="batches")
    lost = "sh -c 'echo r1: Connection refused >&2; exit 255'"
    variables = {"k8n_report_dir": "merged", "k8n_batch_runners": [lost, runner(folder)]}

    code, output = play(folder, "run_batches", **variables)
    play(folder, "preflight", k8n_report_dir="whole")

    assert "BATCHES: 2 of 2 to run, on 2 machines." in output
    assert f"LOST: {lost}: r1: Connection refused. Its batch 1 is queued again." in output
    assert "2 of 2 batches | " in output
    assert code == 2
    assert comparable(folder / "merged/preflight.json") == comparable(
        folder / "whole/preflight.json"
    ), output

    (folder / "batches/2/preflight.json").unlink()
    _code, output = play(folder, "run_batches", **variables | {"k8n_batch_runners": [lost]})
    assert "BATCHES: 1 of 2 to run, on 1 machine." in output
    assert (
        "- Batch 2 has not run, because no runner machine is available.\n"
        "- Run the same command again to run the missing batches." in output
    )
    assert (
        "- Batch 2 has no report for n1.\nRun on the control node:\n  ansible-playbook -i "
        in output
    )


def test_connection_options_are_passed_to_the_runners(folder: Path) -> None:
    play(folder, "batches", k8n_batches_dir="batches")
    program = folder / "there/ansible-playbook"
    program.write_text(f"#!/bin/sh\nenv > {folder}/there/got\n")
    program.chmod(0o755)
    machines = [runner(folder).replace(" PATH=", f" PATH={folder}/there:")]
    isolated_ansible.ansible(
        folder, "playbook", "-i", "hosts.yml", "k8n.cluster.run_batches", "-b", "--become-method", "su",
        "--become-user", "toor", "-u", "admin", "-T", "7", "-f", "3", "-c", "other", "--ssh-common-args=-4",
        "--ssh-extra-args=-C", "-e", json.dumps({"k8n_batch_runners": machines}),
    )  # fmt: skip
    wanted = (
        "BECOME=True", "BECOME_METHOD=su", "BECOME_USER=toor", "REMOTE_USER=admin", "TIMEOUT=7", "FORKS=3",
        "TRANSPORT=other", "SSH_COMMON_ARGS=-4", "SSH_EXTRA_ARGS=-C",
    )  # fmt: skip
    got = (folder / "there/got").read_text().splitlines()
    assert [each for each in wanted if f"ANSIBLE_{each}" not in got] == []


def test_run_batches_reports_all_input_errors_together(folder: Path) -> None:
    (folder / ".k8n/init.json").unlink()
    code, output = play(folder, "run_batches", k8n_batch_runners=["r1 'x"])
    assert code == 2
    assert (
        """- k8n_batch_runners contains "r1 'x", which is not a valid command: No closing quotation.\n"""
        f"- {folder} is not a cluster directory, and the runner machines need one. Change to your "
        f"cluster directory, or create one "
        "with k8n.cluster.init.\n"
        f"- {folder}/batches/batches.json cannot be read: No such file or directory. "
    ) in output
    assert "Read the batch reports" not in output

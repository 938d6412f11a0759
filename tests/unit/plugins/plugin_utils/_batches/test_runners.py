# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test how batches are distributed among runner machines, and what each runner receives."""

from __future__ import annotations

import base64
import io
import json
import os
import signal
import stat
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches import batches
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches.transport import (
    payload,
    received,
    runners,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import MistakesError

SECRET = "correct horse"


@pytest.fixture
def here(tmp_path: Path) -> Path:
    """A cluster directory with two batches."""
    here = tmp_path / "prod"
    for name in (".k8n", "artifacts", "group_vars"):
        (here / name).mkdir(parents=True)
        (here / name / "x.yml").write_text("x: 1")
    (here / "ansible.cfg").write_text(f"ssh_args = -o UserKnownHostsFile={here}/known_hosts\n")
    batches.write(
        here / "batches", [["a"], ["b"]], batches.PREFLIGHT, [str(here / "hosts.yml")], {}
    )
    return here


def test_runner_given_as_a_host_name_uses_ssh_and_one_given_as_a_command_runs_as_written() -> None:
    assert runners.command("admin@r1") == [
        "ssh", "-A", "-o", "BatchMode=yes", "-o", "ServerAliveInterval=15", "-o", "ServerAliveCountMax=4", "--",
        "admin@r1", "ansible-runner", "worker",
    ]  # fmt: skip
    assert runners.command("ssh r1 . 'my venv/bin/activate'") == [
        "ssh",
        "r1",
        ".",
        "my venv/bin/activate",
    ]
    with pytest.raises(ValueError, match="it is empty"):
        runners.command(" ")


def test_paths_in_a_runner_job_are_relative_to_the_cluster_directory(here: Path) -> None:
    _first, second = runners.jobs(here / "batches", here)
    assert (second.number, second.playbook) == (2, "k8n.cluster.preflight")
    assert second.options[:5] == ("-i", "hosts.yml", "--limit", "@batches/2/hosts", "-e")


def test_inventory_outside_the_cluster_directory_is_refused(here: Path) -> None:
    batches.write(here / "batches", [["a"]], batches.PREFLIGHT, ["/etc/hosts.yml", "r1,"], {})
    with pytest.raises(MistakesError) as raised:
        runners.jobs(here / "batches", here)
    assert raised.value.mistakes == (
        f"/etc/hosts.yml is not in {here}, the only directory that is copied to the runners. Move it there, and run "
        "k8n.cluster.batches again.",
    )


@pytest.mark.parametrize(
    ("plugin", "connection", "shared"),
    [
        ("memory", "", False),
        ("ansible.builtin.memory", "/mnt/facts", False),
        ("jsonfile", ".k8n/facts", False),
        ("ansible.builtin.jsonfile", "/home/me/prod/facts", False),
        ("community.general.yaml", "~/facts", False),
        ("jsonfile", "/mnt/facts", True),
        ("community.general.redis", "cache.example.org:6379:0", True),
    ],
)
def test_fact_cache_is_shared_with_runners_only_if_stored_outside_the_cluster_directory(
    plugin: str, connection: str, shared: bool
) -> None:
    assert runners.shares_facts(plugin, connection, Path("/home/me/prod")) is shared


@pytest.mark.parametrize(
    ("playbook", "shared", "why"),
    [
        (
            "reboot.yml",
            True,
            "which may change hosts, and a batch runs twice if its runner is lost. Run",
        ),
        (
            batches.AUDIT,
            False,
            "whose merge needs the facts of all hosts, but the runners share no fact cache. Set fact_caching and "
            "fact_caching_connection to a Redis server or a directory that all runners share "
            "(docs/large-sites.md), or run",
        ),
    ],
)
def test_runners_refuse_custom_playbooks_and_an_audit_without_a_shared_fact_cache(
    here: Path, playbook: str, shared: bool, why: str
) -> None:
    folder = here / "batches"
    batches.write(folder, [["a"]], playbook, [], batches.shared_facts(playbook, folder))
    with pytest.raises(MistakesError) as raised:
        runners.jobs(folder, here, shared)
    assert raised.value.mistakes == (
        f"The batches of {folder} run {playbook}, {why} the batches locally: {folder}/run.sh",
    )


def test_verify_batches_can_run_on_runners(here: Path) -> None:
    batches.write(here / "batches", [["a"]], batches.VERIFY, [], {})
    [job] = runners.jobs(here / "batches", here)
    assert job.playbook == "k8n.cluster.verify"
    assert runners.report(here / "batches", job) == here / "batches/1/answers.json"


def test_runner_jobs_fail_with_instructions_if_batches_json_is_missing(tmp_path: Path) -> None:
    with pytest.raises(MistakesError) as raised:
        runners.jobs(tmp_path, tmp_path)
    assert raised.value.mistakes == (
        f"{tmp_path}/batches.json cannot be read: No such file or directory. Run k8n.cluster.batches with "
        f"-e k8n_batches_dir={tmp_path}.",
    )


def test_rerun_selects_batches_without_a_report_or_all_batches_if_every_report_exists(
    here: Path,
) -> None:
    folder = here / "batches"
    first, second = jobs = runners.jobs(folder, here)
    (folder / "1" / "preflight.json").touch()
    assert runners.without_report(folder, jobs) == [second]
    (folder / "2" / "preflight.json").touch()
    assert runners.without_report(folder, jobs) == [first, second]
    # A report that is older than batches.json counts as missing, because it may cover other hosts.
    os.utime(folder / "1" / "preflight.json", (0, 0))
    assert runners.without_report(folder, jobs) == [first]


def share(
    here: Path, machines: list[str], lost: dict[str, str]
) -> tuple[list[int], dict[str, str], list[str]]:
    """Distribute the batches. Return the unfinished batches, the runner of each batch, and the output."""
    ran: dict[str, str] = {}
    said: list[str] = []

    def run(runner: str, job: runners.Job) -> str:
        if runner not in lost:
            ran[str(job.number)] = runner
        return lost.get(runner, "")

    jobs = runners.jobs(here / "batches", here)
    left = runners.share(jobs, machines, run, lambda _job: "Look", said.append)
    return [job.number for job in left], ran, said


def test_batch_of_a_disconnected_runner_is_retried_on_another_runner(here: Path) -> None:
    left, ran, said = share(here, ["r1", "r2"], {"r1": "No route to host"})
    assert (left, ran) == ([], {"1": "r2", "2": "r2"})
    assert "LOST: r1: No route to host. Its batch 1 is queued again." in said
    assert said[-1] == "2 of 2 batches | 0:00"


def test_batches_stay_unfinished_if_all_runners_are_unreachable(here: Path) -> None:
    left, ran, _said = share(here, ["r1", "r2"], dict.fromkeys(["r1", "r2"], "No route to host"))
    assert (sorted(left), ran) == ([1, 2], {})


def test_runner_payload_has_only_the_needed_files_and_stores_secrets_with_mode_0600(
    here: Path, tmp_path: Path
) -> None:
    own = tmp_path / "k8n" / "cluster"
    for name in ("plugins", "tests"):
        (own / name).mkdir(parents=True)
    given = payload.Given(
        {"token": SECRET, "k8n_report_dir": "mine"},
        {"ANSIBLE_FORKS": "5"},
        {"ANSIBLE_BECOME_PASSWORD_FILE": SECRET},
        [("prod", SECRET.encode())],
        b"a key",
    )
    root = tmp_path / "root"
    root.mkdir()
    # This directory must be sent: it holds the variables of a group named logs, although the top-level logs directory
    # is excluded.
    (here / "group_vars/logs").mkdir()
    (here / "group_vars/logs/x.yml").touch()

    payload.write(root, here, here / "batches", ["batches/2/hosts"], [own], given)

    assert sorted(str(path.relative_to(root)) for path in root.rglob("*") if not path.is_dir()) == [
        "env/ANSIBLE_BECOME_PASSWORD_FILE", "env/envvars", "env/extravars", "env/passwords", "env/ssh_key",
        "env/vault0", "project/ansible.cfg", "project/batches/2/hosts", "project/group_vars/logs/x.yml",
        "project/group_vars/x.yml",
    ]  # fmt: skip
    assert [
        path.name for path in (root / "collections/ansible_collections/k8n/cluster").iterdir()
    ] == ["plugins"]
    assert (
        root / "project/ansible.cfg"
    ).read_text() == "ssh_args = -o UserKnownHostsFile=known_hosts\n"
    environment = (root / "env/envvars").read_text()
    assert SECRET not in environment
    assert json.loads(environment) == {
        "ANSIBLE_FORKS": "5",
        "ANSIBLE_COLLECTIONS_PATH": "../collections:~/.ansible/collections:/usr/share/ansible/collections",
        "ANSIBLE_BECOME_PASSWORD_FILE": "../env/ANSIBLE_BECOME_PASSWORD_FILE",
        "ANSIBLE_VAULT_IDENTITY_LIST": "prod@../env/vault0",
    }
    assert json.loads((root / "env/extravars").read_text()) == {
        "token": SECRET, "k8n_report_dir": "../artifacts/batch",
    }  # fmt: skip
    assert (root / "env/vault0").read_text() == SECRET
    assert {stat.S_IMODE(path.stat().st_mode) for path in (root / "env").iterdir()} == {0o600}


def test_payload_directory_is_removed_on_sigterm() -> None:
    script = f"""
import os, signal
from {payload.__name__} import folder
with folder() as root:
    (root / "secret").touch()
    print(root, flush=True)
    os.kill(os.getpid(), signal.SIGTERM)
"""
    done = subprocess.run(
        [sys.executable, "-c", script], capture_output=True, text=True, check=False
    )
    assert done.returncode == -signal.SIGTERM
    assert "k8n-batches-" in done.stdout
    assert not Path(done.stdout.strip()).exists()


def test_runner_connection_failure_is_reported_with_its_cause(here: Path, tmp_path: Path) -> None:
    sender = runners.Sender(here / "batches", tmp_path)
    [job, _second] = runners.jobs(here / "batches", here)
    (here / "batches/1/preflight.json").write_text("of an earlier run")
    assert (
        sender.run("sh -c 'echo r1: Connection refused >&2; exit 255'", job)
        == "r1: Connection refused"
    )
    assert sender.run("sh -c 'cat > /dev/null'", job) == "the connection was closed"
    assert sender.run("sh -c 'cat > /dev/null; echo Welcome to r1'", job) == (
        "its output is truncated or not from ansible-runner, at 'Welcome to r1'"
    )
    assert not (here / "batches/1/preflight.json").exists()


@pytest.mark.parametrize(
    ("does", "why"),
    [
        ("kill -KILL $PPID", "the connection was closed"),
        # SIGTERM, which ansible-runner would get during a shutdown of the runner machine.
        ("kill $PPID; exec sleep 60", "ansible-runner was asked to stop ansible-playbook"),
        ("kill $$", "ansible-playbook was killed on the runner"),
        ("exit 127", "ansible-playbook was not found"),
        ("exit 2", ""),
    ],
)
def test_killed_playbook_is_a_runner_failure_but_a_failed_playbook_is_not(
    here: Path, tmp_path: Path, does: str, why: str
) -> None:
    (tmp_path / "root/project").mkdir(parents=True)
    program = tmp_path / "ansible-playbook"
    program.write_text(f"#!/bin/sh\n{does}\n")
    program.chmod(0o700)
    [job, _second] = runners.jobs(here / "batches", here)
    worker = f"env PATH={tmp_path}:{os.environ['PATH']} {sys.executable} -m ansible_runner worker"
    assert runners.Sender(here / "batches", tmp_path / "root").run(worker, job) == why


def test_runner_cannot_write_files_other_than_its_report(here: Path, tmp_path: Path) -> None:
    """In particular, a malicious runner must not replace the batch's host list, which is next to the report."""
    packed = io.BytesIO()
    link = zipfile.ZipInfo("home")
    link.external_attr = (stat.S_IFLNK | 0o777) << 16
    with zipfile.ZipFile(packed, "w") as archive:
        archive.writestr(link, str(tmp_path))
        for name in ("home/.profile", "../../x", "hosts", "verify.json", "preflight.json", "rc"):
            archive.writestr(name, "0")
    said = [
        json.dumps({"event": "playbook_on_task_start", "event_data": {"task": "Look\x1b[2J"}}),
        json.dumps({"zipfile": len(packed.getvalue())}),
        base64.b64encode(packed.getvalue()).decode() + json.dumps({"eof": True}),
    ]
    (tmp_path / "said").write_text("\n".join(said))
    before = set(tmp_path.rglob("*"))
    sender = runners.Sender(here / "batches", tmp_path / "root")
    (tmp_path / "root").mkdir()
    [job, _second] = runners.jobs(here / "batches", here)

    assert sender.run(f"sh -c 'cat > /dev/null; cat {tmp_path}/said'", job) == ""

    new = set(tmp_path.rglob("*")) - before - {tmp_path / "root"}
    assert new == {here / "batches/1/preflight.json"}
    assert (here / "batches/1/hosts").read_text() == "a\n"
    assert sender.doing(job) == "Look?[2J"


@pytest.mark.parametrize(
    "said",
    ["5", "[]", '{"zipfile": "x"}', '{"zipfile": 9}\nUEsDBBQA', '{"zipfile": 1e30}',
     '{"event": "playbook_on_task_start"}', '{"status": "x", "job_explanation": []}\n{', "[" * 100_000],
)  # fmt: skip
def test_malformed_runner_output_is_reported_without_a_traceback(said: str) -> None:
    found = received.receive(io.BytesIO(said.encode()), ["rc"], print)
    assert found.files == {}
    assert found.why.startswith("its output is truncated or not from ansible-runner, at ")


def test_bzip2_archive_from_a_runner_is_not_unpacked() -> None:
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_BZIP2) as archive:
        archive.writestr("rc", "0")
    line = json.dumps({"zipfile": len(packed.getvalue())}).encode()
    said = io.BytesIO(line + b"\n" + base64.b64encode(packed.getvalue()))
    assert received.receive(said, ["rc"], print).files == {}

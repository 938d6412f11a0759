# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the files that are written to a batches directory, and how the batch reports are read."""

from __future__ import annotations

import json
import os
import shlex
import stat
import subprocess
from datetime import datetime, timezone
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches import answers, batches
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.playbooks import before_batches
from ansible_collections.k8n.cluster.plugins.plugin_utils._report import files, model
from ansible_collections.k8n.cluster.plugins.plugin_utils._report.document import (
    SCHEMA_VERSION,
    document,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import MistakesError
from ansible_collections.k8n.cluster.tests.unit.preflight_sample import DNS, SLOW, probed

HOSTS = dict.fromkeys("abcd", "")
NOW = datetime(2026, 12, 19, 9, 45, tzinfo=timezone.utc)
TWIN = block("machine_id_duplicate", "2 hosts have it.", "Make another.")
OTHER = block("kubernetes_version_differs", "1.34 runs there.", "Upgrade.")
KUBEADM = warn("swap_on", "Swap is on.", "Switch it off.")
PROBES = {
    "a": probed(SLOW, DNS, passed=["sudo_missing"], python={"path": "/usr/bin/python3"}),
    "b": probed(KUBEADM, not_applicable=[{"id": "etcd_disk_slow", "reason": "No member."}]),
    "c": probed(unknown=[{"id": "memory_low", "reason": "no /proc"}], host={"identity": {}}),
    "d": probed(passed=["swap_on"]),
}


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """A directory with two batches that have not run."""
    plan = [["a", "b"], ["c", "d"]]
    batches.write(tmp_path / "x", plan, batches.PREFLIGHT, ["/i"], {})
    return tmp_path / "x"


def ran(
    folder: Path, number: int, hosts: str, hour: int, *beside: Problem, address: str = ""
) -> None:
    """Write the preflight report of batch `number`. The problems in `beside` are added to each of its hosts."""
    probes = {host: {**PROBES[host]} for host in hosts}
    for probe in probes.values():
        probe["problems"] = [*probe["problems"], *beside]
    run = model.Run(f"2026-12-19T{hour:02}:30:00Z", levels={"swap_on": "warn"})
    known = {host: model.Known(address=address) for host in hosts}
    files.write(model.build(probes, {"a": ["sudo"]}, known=known, run=run), folder / str(number))


def test_batches_directory_gets_a_host_list_per_batch_and_a_private_run_script(
    folder: Path,
) -> None:
    assert (folder / "2" / "hosts").read_text() == "c\nd\n"
    assert stat.S_IMODE(folder.stat().st_mode) == 0o700
    assert stat.S_IMODE((folder / "run.sh").stat().st_mode) == 0o700
    *head, first, _second, merge = (folder / "run.sh").read_text().splitlines()
    assert head[-2:] == [
        f"cd {Path.cwd()} || exit",
        f"rm -rf {folder}/1/preflight.json {folder}/2/preflight.json",
    ]
    assert first == (
        f'ansible-playbook "$@" -i /i k8n.cluster.preflight --limit @{folder}/1/hosts -e '
        f"""'{{"k8n_batch": true, "k8n_report_dir": "{folder}/1"}}'"""
    )
    assert merge == (
        f"""ansible-playbook "$@" -i /i k8n.cluster.merge -e '{{"k8n_batches_dir": "{folder}"}}'"""
    )


def test_run_script_for_a_custom_playbook_stops_at_the_first_failed_batch(tmp_path: Path) -> None:
    batches.write(tmp_path, [["a"], ["b"]], "reboot.yml", [], {})
    assert (tmp_path / "run.sh").read_text().splitlines()[-2:] == [
        f'ansible-playbook "$@" reboot.yml --limit @{tmp_path}/{number}/hosts || exit'
        for number in (1, 2)
    ]


@pytest.mark.parametrize(
    ("playbook", "with_facts"),
    [
        ("k8n.cluster.kubespray", True),
        ("kubernetes_sigs.kubespray.cluster", True),
        ("k8n.cluster.prepare", False),
    ],
)
def test_run_script_gathers_facts_of_all_hosts_before_kubespray_batches(
    tmp_path: Path, playbook: str, with_facts: bool
) -> None:
    batches.write(tmp_path, [["a"]], playbook, ["/i"], {"CACHE": "here"}, before_batches(playbook))
    facts = (
        """-i /i k8n.cluster.kubespray -e '{"k8n_playbook": "facts"}' --skip-tags bootstrap_os"""
    )
    *_head, before, _batch = (tmp_path / "run.sh").read_text().splitlines()
    first = json.loads((tmp_path / "batches.json").read_text())["first"]
    if with_facts:
        assert before == f'ansible-playbook "$@" {facts} || exit'
        assert first == [shlex.split(f"env CACHE=here ansible-playbook {facts}")]
    else:
        assert (before, first) == ("export CACHE=here", [])


def test_merged_preflight_batch_reports_equal_the_report_of_a_single_run(folder: Path) -> None:
    ran(folder, 1, "ab", 10, TWIN, OTHER)
    ran(folder, 2, "cd", 9, TWIN)

    found = batches.read(folder, HOSTS, NOW)

    assert (found.started, found.missing, found.old) == ("2026-12-19T09:30:00Z", [], [])
    assert document(model.build(found.results["probes"], {})) == document(model.build(PROBES, {}))


def test_merge_reports_hosts_without_results_and_batches_that_ran_hours_ago(folder: Path) -> None:
    commands = [each["command"] for each in json.loads((folder / "batches.json").read_text())["batches"]]  # fmt: skip
    assert commands[0][:4] == ["ansible-playbook", "-i", "/i", "k8n.cluster.preflight"]
    ran(folder, 1, "a", 2)
    ran(folder, 2, "cd", 9)

    found = batches.read(folder, {**HOSTS, "new": ""}, NOW)

    run = "\nRun on the control node:\n  ansible-playbook -i /i k8n.cluster.preflight --limit"
    assert list(found.results["probes"]) == ["a", "c", "d"]
    missing, new = found.missing
    assert missing.startswith(f"Batch 1 has no report for b.{run} @{folder}/1/hosts -e ")
    assert new == (
        f"No batch includes new. Run k8n.cluster.batches with -e k8n_batches_dir={folder}, then run the batches."
    )
    [old] = found.old
    assert old.startswith(f"Batch 1 ran 7 h ago, and its hosts may have changed since.{run} @")


def test_merge_ignores_a_host_result_whose_address_differs_from_the_inventory(folder: Path) -> None:
    ran(folder, 1, "ab", 9, address="10.0.0.1")
    ran(folder, 2, "cd", 9, address="10.0.0.2")
    found = batches.read(folder, {"a": "10.0.0.1", "b": "", "c": "10.0.0.2", "d": "10.9.0.2"}, NOW)
    assert list(found.results["probes"]) == ["a", "b", "c"]
    [other] = found.missing
    assert other.startswith(
        "Batch 2 checked d at an address that differs from this inventory. If the directory belongs to another "
        "cluster, set a different k8n_batches_dir.\n"
        "Otherwise run on the control node:\n"
        "  ansible-playbook -i /i k8n.cluster.preflight --limit @"
    )


def test_failed_batch_leaves_no_report_from_an_earlier_run(folder: Path) -> None:
    ran(folder, 1, "ab", 9)
    program = folder / "ansible-playbook"
    program.write_text("#!/bin/sh\nexit 4\n")
    program.chmod(0o700)
    path = f"{folder}:{os.environ['PATH']}"
    done = subprocess.run([folder / "run.sh"], env={"PATH": path}, check=False)
    assert done.returncode == 4
    assert not (folder / "1" / "preflight.json").exists()


@pytest.mark.parametrize("shell", ["sh", "bash"])
def test_ctrl_c_stops_the_run_script_before_the_next_batch(folder: Path, shell: str) -> None:
    """The script must trap Ctrl-C: Ansible catches SIGINT and exits normally, so bash would start the next batch."""
    program = folder / "ansible-playbook"
    program.write_text(
        f"#!/bin/sh\necho run >> {folder}/runs\ntrap 'exit 99' INT\nkill -INT 0\nsleep 60 & wait\n"
    )
    program.chmod(0o700)
    path = f"{folder}:{os.environ['PATH']}"
    # Reset SIGINT to its default. If pytest runs as a background job the signal is ignored, and the shell could not
    # trap it.
    done = subprocess.run(
        ["env", "--default-signal=INT", shell, folder / "run.sh"],
        env={"PATH": path}, check=False, start_new_session=True,
    )  # fmt: skip
    assert done.returncode == 130
    assert (folder / "runs").read_text() == "run\n"


def test_merge_omits_a_host_that_was_removed_from_the_inventory(folder: Path) -> None:
    ran(folder, 1, "ab", 9)
    ran(folder, 2, "cd", 9)
    found = batches.read(folder, dict.fromkeys("abc", ""), NOW)
    assert (list(found.results["probes"]), found.missing) == (["a", "b", "c"], [])


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("{", "truncated"),
        ("[]", "not a JSON object"),
        ("<<<<<<< HEAD", "merge conflict"),
        ('{"version": 2}', "format version 2"),
    ],
)
def test_unreadable_batches_json_is_reported_and_not_overwritten(tmp_path, text, cause):
    (tmp_path / "batches.json").write_text(text)
    with pytest.raises(MistakesError, match=cause):
        batches.read(tmp_path, HOSTS, NOW)
    with pytest.raises(StateError, match=cause):
        batches.write(tmp_path, [["a"]], batches.VERIFY, [], {})
    assert {path.name: path.read_text() for path in tmp_path.iterdir()} == {"batches.json": text}


def test_batches_json_without_a_format_version_still_loads(folder):
    expected = batches.plan_in(folder)
    data = json.loads((folder / "batches.json").read_text())
    del data["version"]
    (folder / "batches.json").write_text(json.dumps(data))
    assert batches.plan_in(folder) == expected


def test_merge_fails_if_a_batch_result_file_has_a_newer_format_version(verified):
    asked(verified, 1, {"a": ASKED, "b": ASKED}, 30)
    (verified / "2" / "answers.json").write_text('{"version": 2}')
    with pytest.raises(MistakesError, match="format version 2"):
        batches.read(verified, HOSTS, NOW)


def test_merge_fails_with_instructions_if_batches_json_is_missing(tmp_path: Path) -> None:
    why = "No such file or directory"
    with pytest.raises(MistakesError) as raised:
        batches.read(tmp_path, HOSTS, NOW)
    assert str(raised.value) == (
        f"- {tmp_path}/batches.json cannot be read: {why}. Run k8n.cluster.batches with -e k8n_batches_dir={tmp_path}."
    )


HEAD = f'{{"schema_version": {SCHEMA_VERSION}, "started": "2026-12-19T09:30:00Z", "hosts": '


@pytest.mark.parametrize(
    "text",
    [
        '{"schema_version": 0, "hosts": [{"name": "a"}]}',
        HEAD + '[{"name": "a"}]}',
        HEAD + '["a"]}',
        HEAD + '[{"name": "a", "address": "", "measured": {}, "checks": []}]}',
        HEAD.replace("T09", " 09") + "[]}",
        "[" * 100_000,
    ],
)
def test_merge_treats_a_malformed_preflight_report_as_missing(folder: Path, text: str) -> None:
    (folder / "1" / "preflight.json").write_text(text)
    with pytest.raises(MistakesError) as raised:
        batches.read(folder, HOSTS, NOW)
    assert [text.partition(".\nRun on the control node:\n  ")[0] for text in raised.value.mistakes] == [
        "Batch 1 has no report for a, b", "Batch 2 has no report for c, d",
    ]  # fmt: skip


ASKED = {"clock": 1_000, "kubelet": None}
# The result of an unreachable host, with the keys that Ansible adds. In newer ansible-core releases, `exception` is an
# object.
LOST = {"unreachable": True, "msg": "No route to host", "invocation": {}, "exception": object()}


@pytest.fixture
def verified(tmp_path: Path) -> Path:
    """A directory with two verify batches that have not run."""
    batches.write(tmp_path / "x", [["a", "b"], ["c"]], batches.VERIFY, ["/i"], {})
    return tmp_path / "x"


def asked(folder: Path, number: int, hosts: dict[str, object], minute: int) -> None:
    """Write the host results of a batch that ran for 30 seconds."""
    ended = NOW.replace(minute=minute, second=30)
    said = {
        host: answers.HostEntry("", {"probes": result, "states": {"ran": True}})
        for host, result in hosts.items()
    }
    text = answers.text(answers.written(ended.replace(second=0)), ended, said)
    (folder / str(number) / "answers.json").write_text(text)


def test_verify_results_of_all_batches_are_merged_with_host_clocks_aligned(verified: Path) -> None:
    asked(verified, 1, {"a": ASKED, "b": LOST}, 14)
    asked(verified, 2, {"c": {**ASKED, "clock": "x"}}, 39)

    found = batches.read(verified, dict.fromkeys("abc", ""), NOW)

    assert found.results == {
        "probes": {
            # Each host's clock is advanced by the time since its batch ran, so that all clocks are comparable.
            "a": {**ASKED, "clock": 1_000 + 30 * 60 + 30},
            "b": {"unreachable": True, "msg": "No route to host"},
            "c": {**ASKED, "clock": "x"},
        },
        "states": {host: {"ran": True} for host in "abc"},
        "workload": {host: {} for host in "abc"},
    }
    assert (found.started, found.asked_since) == ("2026-12-19T09:14:00Z", "2026-12-19T09:44:30Z")
    assert (found.playbook, found.left_out, found.missing, found.old) == (
        "k8n.cluster.verify", [], [], []
    )  # fmt: skip


def test_batch_end_time_is_when_its_results_arrive_on_the_control_node(verified: Path) -> None:
    """Using the runner machine's own end time would shift the clock readings of all its hosts if its clock is wrong."""
    path = verified / "1" / "answers.json"
    asked(verified, 1, {"a": ASKED, "b": ASKED}, 5)
    path.write_bytes(answers.arrived(path.read_bytes(), NOW))
    found = batches.read(verified, dict.fromkeys("ab", ""), NOW)
    assert found.results["probes"] == {"a": ASKED, "b": ASKED}
    assert (found.started, found.asked_since) == ("2026-12-19T09:44:30Z", "2026-12-19T09:44:30Z")
    assert answers.arrived(b"{", NOW) == b"{"


def test_batch_duration_in_a_result_file_is_capped_at_one_day(verified: Path) -> None:
    asked(verified, 1, {"a": ASKED, "b": ASKED}, 5)
    path = verified / "1" / "answers.json"
    data = {
        **json.loads(path.read_text()),
        "started": "0001-01-01T00:00:00Z",
        "ended": "9999-01-01T00:00:00Z",
    }
    path.write_text(json.dumps(data))
    assert (
        batches.read(verified, dict.fromkeys("ab", ""), NOW).asked_since == "2026-12-18T09:45:00Z"
    )


@pytest.mark.parametrize(
    "text",
    [
        "{",
        '{"version": 0}',
        '{"version": 1, "started": "2026-12-19T09:30:00Z", "ended": "now", "hosts": {}}',
        '{"version": 1, "started": "2026-12-19T09:30:00Z", "ended": "2026-12-19T09:30:00Z", "hosts": []}',
        '{"version": 1, "started": "2026-12-19T09:30:00Z", "ended": "2026-12-19T09:30:00Z", "hosts": {"c": {"address": '
        '"", "results": {"commands": {}}}}}',
        '{"version": 1, "started": "2026-12-19T09:30:00Z", "ended": "2026-12-19T09:30:00Z", "hosts": {"c": {"address": '
        '"", "results": {"probes": 1, "states": {}}}}}',
    ],
)  # fmt: skip
def test_merge_treats_a_malformed_verify_result_file_as_missing(verified: Path, text: str) -> None:
    asked(verified, 1, {"a": ASKED, "b": ASKED}, 30)
    (verified / "2" / "answers.json").write_text(text)
    found = batches.read(verified, {**dict.fromkeys("abc", ""), "new": ""}, NOW)
    assert found.left_out == ["c", "new"]
    missing, new = found.missing
    assert missing.startswith(
        "Batch 2 has no report for c.\nRun on the control node:\n  ansible-playbook -i /i k8n.cluster.verify --limit @"
    )
    assert new == (
        f"No batch includes new. Run k8n.cluster.batches with -e k8n_batches_dir={verified} -e "
        "k8n_batch_playbook=k8n.cluster.verify, then run the batches."
    )


def test_audit_batches_share_a_fact_cache(tmp_path: Path) -> None:
    folder = tmp_path / "x y"
    environment = batches.shared_facts(batches.AUDIT, folder)
    batches.write(folder, [["a"]], batches.AUDIT, [], environment)

    _cd, removed, *lines = (folder / "run.sh").read_text().splitlines()[-6:]
    # The script must delete the fact cache first, so that an unreachable host has no stale facts from an earlier run.
    assert removed == f"rm -rf '{folder}/1/answers.json' '{folder}/facts'"
    assert lines[:2] == [
        "export ANSIBLE_CACHE_PLUGIN=jsonfile",
        f"export ANSIBLE_CACHE_PLUGIN_CONNECTION='{folder}/facts'",
    ]
    run = f" k8n.cluster.audit --limit '@{folder}/1/hosts' -e "
    assert lines[2].startswith(f'ansible-playbook "$@"{run}')
    [batch] = json.loads((folder / "batches.json").read_text())["batches"]
    assert shlex.join(batch["command"]).startswith(
        f"env ANSIBLE_CACHE_PLUGIN=jsonfile 'ANSIBLE_CACHE_PLUGIN_CONNECTION={folder}/facts' ansible-playbook{run}"
    )
    assert batches.shared_facts(batches.VERIFY, folder) == {}


def test_merge_rejects_playbooks_other_than_preflight_verify_and_audit(tmp_path: Path) -> None:
    batches.write(tmp_path, [["a"]], "reboot.yml", [], {})
    with pytest.raises(MistakesError) as raised:
        batches.read(tmp_path, HOSTS, NOW)
    assert str(raised.value) == (
        f"- The batches of {tmp_path}/batches.json run reboot.yml, whose results cannot be merged. Merging supports "
        "k8n.cluster.preflight, k8n.cluster.verify, k8n.cluster.audit."
    )

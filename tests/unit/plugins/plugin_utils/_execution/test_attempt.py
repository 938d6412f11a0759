# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the state file that tracks a run of apply, up, maintain or restore.

Also test the notices that later playbook runs print if that run is unfinished.
"""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import attempt
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.child import StoppedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.lock import orphans
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import command, notice


@pytest.fixture
def stored(tmp_path):
    (tmp_path / ".k8n").mkdir()
    return tmp_path / operation.STATE.path


def test_unfinished_apply_recorded_by_release_0_3_can_still_be_resumed_after_an_etcd_restore(
    tmp_path, stored
):
    stored.write_text('{"version": 1, "started": 1798000000}')
    with pytest.raises(StoppedError), attempt.recorded(tmp_path, operation.RESTORE):
        raise StoppedError
    assert notice.of(tmp_path).text.startswith("UNFINISHED: restore")
    with attempt.recorded(tmp_path, operation.RESTORE):
        assert notice.of(tmp_path).text.startswith("RUNNING: restore")
    assert operation.read(tmp_path).started == 1798000000
    assert notice.of(tmp_path).resumes == "ansible-playbook k8n.cluster.apply -b"


def test_running_apply_stays_in_the_state_file_during_a_plan_and_no_password_is_stored(
    tmp_path, stored, monkeypatch
):
    monkeypatch.setattr("sys.argv", ["ansible-playbook", "-e", "ansible_become_password=hush"])
    with attempt.recorded(tmp_path, operation.APPLY):
        operation.settle(tmp_path, operation.APPLY)
        assert "ansible_become_password" in stored.read_text()
        assert "hush" not in stored.read_text()
    assert not stored.exists()


@pytest.mark.parametrize(
    "text", ["{", '{"version": 1, "started": 1, "attempts": {"up": 1}}', '{"version": 2}']
)
def test_unreadable_operation_state_file_stops_the_run_and_is_not_overwritten(
    tmp_path, stored, text
):
    stored.write_text(text)
    with pytest.raises(StateError), attempt.recorded(tmp_path, operation.UP):
        pytest.fail("it started")
    assert (stored.read_text(), notice.of(tmp_path).text) == (text, "")


def test_concurrent_up_run_does_not_overwrite_the_state_file_or_log_of_the_first(tmp_path, stored):
    with attempt.recorded(tmp_path, operation.UP):
        (tmp_path / operation.OUTPUT).touch()
        before = stored.read_text()
        with pytest.raises(StoppedError), attempt.recorded(tmp_path, operation.UP):
            raise StoppedError
        assert stored.read_text() == before
        assert notice.of(tmp_path).text.endswith(f"tail -f {tmp_path / operation.OUTPUT}")


def test_apply_in_a_child_run_is_resumed_with_the_command_of_its_parent(
    tmp_path, stored, monkeypatch
):
    monkeypatch.setattr("sys.argv", ["ansible-playbook", "k8n.cluster.up", "-K"])

    def child():
        with monkeypatch.context() as patch:
            patch.setenv(command.INHERITED, "-K")
            patch.chdir(tmp_path)
            patch.setattr("sys.argv", ["ansible-playbook", "site.yml", "--become-password-file=a"])
            with attempt.recorded(tmp_path, operation.APPLY):
                raise StoppedError

    with pytest.raises(StoppedError), attempt.recorded(tmp_path, operation.UP):
        child()
    text = notice.of(tmp_path).text
    assert text.startswith("UNFINISHED: apply")
    assert text.endswith("  ansible-playbook k8n.cluster.up -K")


def test_only_processes_left_by_recent_ansible_tasks_are_detected_as_orphans():
    rows = [
        "10 1 50 1 sudo", "11 10 50 0 python3.13", "12 11 49 0 apt-get", "20 1 40 0 kubeadm", "30 1 40 0 kubelet",
        "40 1 900 1 sh", "41 40 3 0 sleep", "50 1 50 1 sh", "51 50 50 0 python3",
    ]  # fmt: skip
    assert orphans.find("".join(f"k8n {row}\r\n" for row in rows), 60) == {
        12: "apt-get",
        20: "kubeadm",
    }

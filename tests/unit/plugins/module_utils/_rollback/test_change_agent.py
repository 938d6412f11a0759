# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps of change_agent on a real file system. systemd and the components are mocks."""

from __future__ import annotations

from functools import partial
from types import SimpleNamespace

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.ask import AskError
from ansible_collections.k8n.cluster.plugins.module_utils._rollback import (
    components,
    exits,
    steps,
    sysctls,
)
from ansible_collections.k8n.cluster.plugins.module_utils._rollback.store import TREE, Store

HOST = SimpleNamespace(components=list)


@pytest.fixture
def host(monkeypatch, tmp_path):
    """A host whose containerd and kubelet are active. `commands` has what the steps have run."""
    found = SimpleNamespace(etc=tmp_path / "etc", commands=[], fails="")
    (found.etc / "containerd").mkdir(parents=True)
    (found.etc / "containerd/cri-base.json").write_text("old")

    def do(argv, error):
        if found.fails in argv:
            raise error(f"{found.fails} failed")
        found.commands.append(" ".join(argv[1:]))

    units = {name: {"ActiveState": "active"} for name in ("containerd", "kubelet")}
    monkeypatch.setattr(steps, "Store", partial(Store, root=tmp_path / "copies"))
    monkeypatch.setattr(components, "do", do)
    monkeypatch.setattr(components, "_DROP_IN", tmp_path / "run/checkpoints.conf")
    monkeypatch.setattr(components, "_STABLE_SECONDS", 0)
    monkeypatch.setattr(components.processes, "commands", lambda *_given: [])
    monkeypatch.setattr(sysctls, "read", dict)
    monkeypatch.setattr(exits, "units", lambda: units)
    for name in ("running_containers", "current", "not_running"):
        monkeypatch.setattr(exits, name, lambda *_given: set())
    request = {"patterns": [f"{found.etc}/containerd{TREE}"], "watched": [f"{found.etc}{TREE}"]}
    assert run("save", **request, objects=None) == {"found": {"has_objects": False}, "error": None}
    return found


def run(step, change="1", **request):
    return steps.run(HOST, change, step, request)


def test_restore_restarts_only_the_reader_of_a_file_and_names_what_has_no_copy(host):
    for name in ("containerd/cri-base.json", "other.conf"):
        (host.etc / name).write_text("new")
    assert run("restore_files")["found"] == {
        "files": [f"{host.etc}/containerd/cri-base.json"],
        "restarted": ["containerd"],
        "not_restored": [f"{host.etc}/other.conf"],
    }
    assert (host.etc / "containerd/cri-base.json").read_text() == "old"
    assert host.commands == ["daemon-reload", "reset-failed containerd", "restart containerd"]


def test_second_restore_finishes_an_interrupted_one_and_a_third_restarts_nothing(host):
    (host.etc / "containerd/cri-base.json").write_text("new")
    host.fails = "restart"
    assert run("restore_files") == {"found": None, "error": "restart failed"}
    host.fails = ""
    second = run("restore_files")
    assert host.commands[-1] == "restart containerd"
    host.commands.clear()
    assert (run("restore_files"), host.commands) == (second, [])


def test_kubelet_deletes_its_checkpoints_in_the_rollback_too_and_not_afterwards(host, tmp_path):
    run("checkpoints", paths=["/var/lib/kubelet/cpu_manager_state"])
    assert (
        "rm -f /var/lib/kubelet/cpu_manager_state"
        in (tmp_path / "run/checkpoints.conf").read_text()
    )
    assert run("restore_files")["found"]["restarted"] == ["kubelet"]
    assert not (tmp_path / "run/checkpoints.conf").exists()


def test_step_without_copies_is_an_error(host):
    assert run("restore_files", "2")["error"].endswith("has no saved files")


def test_component_that_stays_down_is_named(host, monkeypatch):
    monkeypatch.setattr(exits, "not_running", lambda *_given: ["kubelet", "known"])
    with pytest.raises(AskError, match=r"not running: kubelet$"):
        components.wait_until_stable(HOST, ["kubelet"], ["known"], timeout=0)

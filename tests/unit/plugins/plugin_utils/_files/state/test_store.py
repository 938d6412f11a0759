# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that every state file in .k8n either loads completely or is left untouched.

The sample files in released/ were written by a released version of this collection.
"""

from __future__ import annotations

import json
import os
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import drift
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import record
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import git
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import (
    StateError,
    StateFile,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.bundle import make
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import release
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation.origin import (
    Origin,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import recorded
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import model, result, run
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import timings

RELEASED = Path(__file__).parent / "released"
FILES: list[StateFile[Any]] = [
    deployed.STATE,
    drift.STATE,
    recorded.STATE,
    recorded.KEY,
    result.STATE,
    record.STATE,
    release.STATE,
    make.STATE,
    model.STATE,
    run.TIMES,
    timings.STATE,
]
EMPTY = drift.STATE.dumps({"hosts": {}})


def put(directory, file, content):
    path = directory / file.path
    path.parent.mkdir(exist_ok=True)
    path.write_bytes(content)
    return path


def released(name):
    return (RELEASED / f"{name}.json").read_text()


@pytest.mark.parametrize("file", FILES, ids=lambda file: file.path.name)
@pytest.mark.parametrize(
    ("content", "cause"),
    [
        (b'{"version": 999}', "format version 999.*Install the release"),
        (b'{"version": 1, "ho', "truncated"),
        (b"{\n<<<<<<< ours\n=======\n>>>>>>> theirs\n}", "merge conflict at line 2"),
        (b"", "it is empty"),
        (b"[]", "not a JSON object"),
        (b'{"version": "1"}', "its version is '1'"),
        (b"{\xff}", "can't decode"),
    ],
)
def test_unreadable_state_file_raises_an_error_with_its_name_and_is_never_overwritten(
    tmp_path, file, content, cause
):
    path = put(tmp_path, file, content)
    with pytest.raises(StateError, match=f"{path.name} cannot be read: .*{cause}"):
        file.read(tmp_path)
    with pytest.raises(StateError, match=cause):
        file.write(tmp_path, file.dumps({}))
    assert path.read_bytes() == content


def test_adopt_backs_up_a_damaged_state_file_before_replacing_it_but_refuses_a_newer_format(
    tmp_path,
):
    damaged = b'{"version": 1, "hosts": {"a": {"b": 3}}}'
    path = put(tmp_path, drift.STATE, damaged)
    drift.STATE.write(tmp_path, EMPTY, check_mode=True, adopt=True)
    assert [each.read_bytes() for each in path.parent.iterdir()] == [damaged]
    drift.STATE.write(tmp_path, EMPTY, adopt=True)
    assert [each.read_bytes() for each in sorted(path.parent.iterdir())] == [
        EMPTY.encode(),
        damaged,
    ]
    path.write_text('{"version": 9}')
    with pytest.raises(StateError, match="format version 9"):
        drift.STATE.write(tmp_path, EMPTY, adopt=True)


def test_failed_write_leaves_the_previous_state_file_unchanged(tmp_path, monkeypatch):
    def full(_descriptor):
        raise OSError(28, "No space left on device")

    path = put(tmp_path, drift.STATE, EMPTY.encode())
    with pytest.raises(StateError, match="cannot be written: the key 'hosts' is missing"):
        drift.STATE.write(tmp_path, drift.STATE.dumps({}))
    # Mock of a full disk.
    monkeypatch.setattr(os, "fsync", full)
    with pytest.raises(StateError, match="cannot be written: No space left"):
        drift.STATE.write(tmp_path, released("hosts"))
    assert [each.read_text() for each in path.parent.iterdir()] == [EMPTY]


def test_state_files_written_by_earlier_releases_load_without_data_loss():
    assert deployed.STATE.loads(released("deployed")).text() == released("deployed")
    assert drift.STATE.dumps({"hosts": drift.STATE.loads(released("hosts"))}) == released("hosts")
    assert run.TIMES.loads(released("steps")) == json.loads(released("steps"))
    assert (
        recorded.STATE.loads(released("settings")).hosts
        == json.loads(released("settings"))["hosts"]
    )
    init = '{"kubespray": "2.31.0", "files": {"a": "b"}, "variables": ["c"], "removed": {}}'
    assert record.STATE.loads(init) == record.Record("2.31.0", {"a": "b"}, ("c",))
    assert timings.STATE.loads('{"version": 1, "runs": {"a": {"total": 3}}}') == {"a": {"total": 3}}


def test_unknown_keys_in_release_json_are_ignored(tmp_path):
    origin = {"kind": "tag", "version": "v2.31.0", "place": "/k", "identity": "abc"}
    data = {"path": str(tmp_path), "origin": {**origin, "later": 1}, "later": 2}
    put(tmp_path, release.STATE, json.dumps(data).encode())
    assert Origin(**(release.record(tmp_path) or {})["origin"]) == Origin(**origin)


def repository(directory, rules):
    shutil.copytree(RELEASED, directory / ".k8n")
    (directory / ".k8n/init.json").touch()
    (directory / ".gitignore").write_text(rules)
    subprocess.run(["git", "init", "-q"], cwd=directory, check=True)
    git.protect(directory)


def test_shared_state_files_are_not_ignored_by_the_gitignore_that_the_first_release_wrote(tmp_path):
    repository(tmp_path, "/.k8n/*\n!/.k8n/init.json\n/activate\n/logs/\n/reports/\n")
    (tmp_path / "logs").mkdir()
    assert not [*git.warnings(tmp_path)]
    listed = subprocess.check_output(
        ["git", "ls-files", "-o", "--exclude-standard"], cwd=tmp_path / ".k8n", text=True
    )
    assert listed.split() == [".gitignore", *git.SHARED]


def test_git_takes_nothing_from_a_private_directory_of_any_repository(tmp_path):
    (tmp_path / "credentials").mkdir()
    (tmp_path / "site").mkdir()
    repository(tmp_path, "")
    git.before_kubespray(tmp_path)
    for name in ("logs", "my reports", "site"):
        git.make_private(tmp_path / name)
    for name in ("artifacts", "credentials", "logs", "my reports", "site"):
        (tmp_path / name / "file").touch()
    listed = subprocess.check_output(
        ["git", "ls-files", "-o", "--exclude-standard", "*/file"], cwd=tmp_path, text=True
    )
    assert listed.split() == ["site/file"]


def test_git_ignored_state_directory_causes_a_warning_whose_command_fixes_it(tmp_path):
    repository(tmp_path, ".k8n/\n")
    warning = next(git.warnings(tmp_path))
    assert warning.startswith("git ignores .k8n/deployed.json, ")
    subprocess.run(["sh", "-c", warning.splitlines()[-1]], check=True)
    assert not [*git.warnings(tmp_path)]

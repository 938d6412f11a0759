# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import errno
import os
import stat
import subprocess
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import folders


@pytest.fixture
def directory(tmp_path: Path) -> Path:
    return tmp_path / "clusters" / "a"


@pytest.fixture
def release(directory: Path) -> Path:
    return directory / ".k8n" / "controller" / "v1-0a1b2c3d"


MARK = folders.run(os.getpid())


def test_new_installation_gets_private_directories_and_an_in_progress_marker_file(
    tmp_path: Path, directory: Path, release: Path
) -> None:
    made = folders.make(directory, release, MARK)

    assert made == [
        tmp_path / "clusters", directory, directory / ".k8n", directory / ".k8n" / "controller", release,
    ]  # fmt: skip
    assert stat.S_IMODE(directory.stat().st_mode) == 0o700
    assert (release / folders.MARK).read_text() == MARK


def test_cleanup_after_a_failed_installation_removes_every_directory_it_created(
    tmp_path: Path, directory: Path, release: Path
) -> None:
    made = folders.make(directory, release, MARK)
    (release / "venv" / "bin").mkdir(parents=True)
    (release / "venv" / "bin" / "python").write_text("")

    assert folders.undo(made, release, MARK) == [release, *reversed(made[:-1])]
    assert list(tmp_path.iterdir()) == []


def test_cleanup_after_a_failed_installation_spares_files_created_by_others(
    tmp_path: Path, directory: Path, release: Path
) -> None:
    made = folders.make(directory, release, MARK)
    (directory / "cluster.k8n.yml").write_text("mine")
    (tmp_path / "clusters" / "b").mkdir()
    other = release.parent / "v2-other"
    other.mkdir()

    assert folders.undo(made, release, MARK) == [release]
    assert (directory / "cluster.k8n.yml").read_text() == "mine"
    assert other.is_dir()
    assert (tmp_path / "clusters" / "b").is_dir()


def test_installation_directory_of_another_run_is_neither_removed_nor_reused(
    directory: Path, release: Path
) -> None:
    folders.make(directory, release, "1 999")

    assert folders.undo([], release, MARK) == []
    assert release.is_dir()
    with pytest.raises(FileExistsError):
        folders.make(directory, release, MARK)
    assert (release / folders.MARK).read_text() == "1 999"


def test_failure_to_create_the_installation_directory_leaves_no_parent_directories(
    tmp_path: Path, directory: Path
) -> None:
    with pytest.raises(OSError, match="File name too long"):
        folders.make(directory, directory / ("x" * 300), MARK)

    assert list(tmp_path.iterdir()) == []


def test_full_disk_leaves_no_installation_directories_behind(
    tmp_path: Path, directory: Path, release: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def full(path: Path, *_arguments: object, **_more: object) -> None:
        path.touch()
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(Path, "write_text", full)
    with pytest.raises(OSError, match="No space left on device"):
        folders.make(directory, release, MARK)

    assert list(tmp_path.iterdir()) == []


def test_installation_in_progress_is_detected_on_macos_without_proc(
    directory: Path, release: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Even without /proc, an installation that another process is still creating must not be removed."""
    monkeypatch.setattr(folders, "_PROCESSES", Path("/nowhere"))
    mark = folders.run(os.getpid())
    folders.make(directory, release, mark)
    assert folders.is_being_installed(release)
    with subprocess.Popen(["true"]) as ended:
        pass
    for other in (mark.replace(":", ";"), folders.run(ended.pid)):
        (release / folders.MARK).write_text(other)
        assert not folders.is_being_installed(release)


def test_installation_is_in_progress_only_while_the_installing_process_exists(
    directory: Path, release: Path
) -> None:
    assert not folders.is_being_installed(release)
    folders.make(directory, release, MARK)
    assert folders.is_being_installed(release)
    # A marker with a live PID but another start time is stale, because the PID has been reused.
    (release / folders.MARK).write_text(f"{os.getpid()} 1")
    assert not folders.is_being_installed(release)
    with subprocess.Popen(["true"]) as ended:
        pass
    for mark in (f"{ended.pid} 5", f"{ended.pid} ", "", "x", "-1 1", "0 ", "\xff", "9" * 5000):
        (release / folders.MARK).write_text(mark, encoding="utf-8")
        assert not folders.is_being_installed(release)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import grp
import os
import pwd
import subprocess
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._files import safe_directory
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.safe_directory import (
    is_root_directory,
    mistakes,
)

ME = os.geteuid()
OTHER = 4242


@pytest.fixture
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A private directory, with fake user and group databases."""
    users = [
        SimpleNamespace(pw_name="me", pw_uid=ME, pw_gid=1),
        SimpleNamespace(pw_name="other", pw_uid=OTHER, pw_gid=2),
    ]
    groups = {
        os.getegid(): SimpleNamespace(gr_name="mine", gr_mem=["me"]),
        2: SimpleNamespace(gr_name="staff", gr_mem=["me"]),
    }
    monkeypatch.setattr(pwd, "getpwall", lambda: users)
    monkeypatch.setattr(pwd, "getpwuid", {each.pw_uid: each for each in users}.__getitem__)
    monkeypatch.setattr(grp, "getgrgid", groups.__getitem__)
    monkeypatch.delenv("SUDO_UID", raising=False)
    tmp_path.chmod(0o700)
    return tmp_path


def owned(
    monkeypatch: pytest.MonkeyPatch, path: Path, uid: int | None = None, gid: int = 2
) -> None:
    """Fake the owner and group of a directory, so that the test works for any user."""
    stat = Path.stat

    def other(self: Path, **more: bool) -> os.stat_result:
        found = list(stat(self, **more))
        if self == path:
            found[4:6] = [found[4] if uid is None else uid, gid]
        return os.stat_result(found)

    monkeypatch.setattr(Path, "stat", other)


@pytest.mark.parametrize("given", ["/", "//", "/./", "/tmp/..", "/usr/../.", "///"])
def test_every_path_that_normalises_to_the_filesystem_root_is_rejected(given: str) -> None:
    assert is_root_directory(given)
    assert mistakes(Path(given), "k8n_dir") == [
        safe_directory.root_mistake("k8n_dir", str(Path(given)))
    ]


def test_symlink_to_the_filesystem_root_is_detected_as_the_root_directory(tmp_path: Path) -> None:
    (tmp_path / "link").symlink_to("/")

    assert is_root_directory(str(tmp_path / "link"))
    assert not is_root_directory("")
    assert not is_root_directory(str(tmp_path))
    assert not is_root_directory("/srv")


@pytest.mark.parametrize("below", ["", "prod", "a/b/prod"])
def test_private_directory_owned_by_the_current_user_is_accepted(home: Path, below: str) -> None:
    assert mistakes(home / below, "k8n_dir") == []


@pytest.mark.parametrize("below", ["", "prod", "a/prod"])
def test_world_writable_directory_is_rejected(home: Path, below: str) -> None:
    (home / "open").mkdir()
    (home / "open").chmod(0o777)

    assert mistakes(home / "open" / below, "k8n_dir") == [
        f"k8n_dir: all users may write to {home}/open: its mode is 0777, so the files in it can be replaced."
        f"\nRun on the control node:\n  chmod o-w {home}/open"
    ]


def test_world_writable_sticky_directory_is_accepted_only_as_parent_of_a_user_owned_one(
    home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (home / "tmp" / "prod").mkdir(parents=True)
    (home / "tmp").chmod(0o1777)

    assert mistakes(home / "tmp" / "prod", "k8n_dir") == []
    assert mistakes(home / "tmp" / "new", "k8n_dir") == []
    # The sticky directory itself is rejected: other users could create missing files in it.
    assert len(mistakes(home / "tmp", "k8n_dir")) == 1
    owned(monkeypatch, home / "tmp" / "prod", OTHER)
    assert [text.split(": ")[1] for text in mistakes(home / "tmp" / "prod", "k8n_dir")] == [
        "all users may write to " + str(home / "tmp"),
        f"{home}/tmp/prod belongs to other, who may write to it and replace its files. Run as other, "
        f"choose another directory, or change its owner.\nRun on the control node as root:\n  chown me {home}/tmp/prod",
    ]


def test_group_writable_directory_is_rejected_if_the_group_has_other_users(
    home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (home / "shared").mkdir()
    (home / "shared").chmod(0o770)
    # A group-writable directory is accepted if only the user is in the group, as is typical with a umask of 002.
    assert mistakes(home / "shared" / "prod", "k8n_dir") == []

    owned(monkeypatch, home / "shared")
    assert mistakes(home / "shared" / "prod", "k8n_dir") == [
        f"k8n_dir: other in the group staff may write to {home}/shared: its mode is 0770, so the files in it can "
        "be replaced.\n"
        "Run on the control node:\n"
        f"  chmod g-w {home}/shared"
    ]


def test_directory_owned_by_the_invoking_user_is_accepted_when_running_under_sudo(
    home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    # Pretend that root owns the parent directories. They really belong to whoever runs pytest, who need not be root.
    for parent in home.parents:
        owned(monkeypatch, parent, 0)
    owned(monkeypatch, home, OTHER)
    assert len(mistakes(home / "prod", "k8n_dir")) == 1

    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setenv("SUDO_UID", str(OTHER))
    assert mistakes(home / "prod", "k8n_dir") == []
    monkeypatch.setenv("SUDO_UID", "x")
    assert len(mistakes(home / "prod", "k8n_dir")) == 1
    assert safe_directory.root_mistake("x", "//").startswith("x is '//', which is the root")


def mount(monkeypatch: pytest.MonkeyPatch, home: Path, *lines: str) -> None:
    """Use a mock of /proc/self/mounts, because WSL cannot run here."""
    (home / "mounts").write_text("\n".join(["/dev/sdc / ext4 rw 0 0", *lines]))
    monkeypatch.setattr(safe_directory, "_MOUNTS", home / "mounts")


@pytest.mark.parametrize(
    ("line", "is_drive"),
    [
        ("C:\\134 /mnt/c drvfs rw,noatime 0 0", True),
        ("C:\\134 /mnt/c 9p rw,aname=drvfs;path=C:\\;uid=1000 0 0", True),
        ("drvfsaC0 /mnt/c virtiofs rw 0 0", True),
        ("share /mnt/c 9p rw,trans=virtio 0 0", False),
        ("C:\\134 /mnt/c drvfs rw 0 0\ntmpfs /mnt/c/Users tmpfs rw 0 0", False),
    ],
)
def test_windows_drive_is_recognized_by_its_mount(
    home: Path, monkeypatch: pytest.MonkeyPatch, line: str, is_drive: bool
) -> None:
    mount(monkeypatch, home, line)
    assert safe_directory.is_on_windows_drive(Path("/mnt/c/Users/me")) == is_drive


def test_directory_on_a_windows_drive_is_copied_instead_of_changed(
    home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    prod = home / "c" / "my prod"
    prod.mkdir(parents=True)
    (prod / "hosts.ini").touch()
    for path in (prod.parent, prod, prod / "hosts.ini"):
        path.chmod(0o777)
    mount(monkeypatch, home, f"C: {prod.parent} drvfs rw 0 0")
    (new,) = mistakes(prod / "new", "k8n_dir")
    assert new.endswith("Use a directory in the Linux file system: k8n_dir=~/new")

    (existing,) = mistakes(prod, "k8n_dir")
    subprocess.run(["sh", "-ec", existing.splitlines()[-1]], env={"HOME": str(home)}, check=True)

    assert mistakes(home / "my-prod", "k8n_dir") == []
    assert (home / "my-prod/hosts.ini").stat().st_mode & 0o111 == 0

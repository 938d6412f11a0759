# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The copies of a host's files, on a real file system."""

from __future__ import annotations

import os
import stat

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import last_snapshot
from ansible_collections.k8n.cluster.plugins.module_utils._rollback import difference, sysctls
from ansible_collections.k8n.cluster.plugins.module_utils._rollback.store import KEPT, TREE, Store


@pytest.fixture
def etc(tmp_path):
    directory = tmp_path / "etc"
    directory.mkdir()
    (directory / "a.conf").write_text("limit: 1\n")
    (directory / "a.conf").chmod(0o640)
    (directory / "b.conf").write_text("b\n")
    (directory / "link.conf").symlink_to("a.conf")
    return directory


def saved(etc, name="1"):
    store = Store(name, etc.parent / "copies")
    store.save([f"{etc}/*.conf"], [])
    return store


def test_restore_undoes_edits_deletions_and_new_files_but_keeps_the_users_file(etc):
    store = saved(etc)
    (etc / "a.conf").write_text("limit: 2\n")
    (etc / "a.conf").chmod(0o666)
    (etc / "b.conf").unlink()
    (etc / "link.conf").unlink()
    (etc / "new.conf").write_text("new\n")
    (etc / "user.txt").write_text("mine\n")
    store.restore(store.changed())
    assert {path.name: path.read_text() for path in etc.iterdir()} == {
        "a.conf": "limit: 1\n", "b.conf": "b\n", "link.conf": "limit: 1\n", "user.txt": "mine\n",
    }  # fmt: skip
    assert stat.S_IMODE((etc / "a.conf").stat().st_mode) == 0o640
    assert (etc / "link.conf").is_symlink()
    assert store.changed() == []
    assert (store.directory / f"replaced{etc}/new.conf").read_text() == "new\n"


def test_resumed_change_keeps_the_copies_of_its_first_attempt(etc):
    saved(etc)
    (etc / "a.conf").write_text("limit: 2\n")
    (etc / "new.conf").write_text("new\n")
    (etc / "other.env").write_text("x\n")
    store = Store("1", etc.parent / "copies")
    store.save([f"{etc}/*"], [])
    assert store.changed() == [f"{etc}/a.conf", f"{etc}/new.conf"]


def test_only_the_newest_copies_are_kept_and_only_their_owner_can_read_them(etc):
    for number in range(KEPT + 2):
        (etc / "b.conf").write_text(f"version {number}\n")
        saved(etc, str(number))
    copies = etc.parent / "copies"
    assert sorted(path.name for path in copies.iterdir()) == ["2", "3", "4", "content"]
    assert sorted(path.read_text() for path in (copies / "content").iterdir()) == [
        "limit: 1\n", "version 2\n", "version 3\n", "version 4\n",
    ]  # fmt: skip
    assert stat.S_IMODE(copies.stat().st_mode) == 0o700


def test_damaged_copy_never_replaces_a_file(etc):
    store = saved(etc)
    store.original(f"{etc}/a.conf").write_text("garbage")
    (etc / "a.conf").write_text("limit: 2\n")
    with pytest.raises(OSError, match=r"a\.conf is damaged"):
        store.restore(store.changed())
    assert (etc / "a.conf").read_text() == "limit: 2\n"


def test_replaced_binary_is_restored(etc):
    binary = etc / "big.conf"
    binary.write_bytes(b"1" * 2**21)
    binary.chmod(0o755)
    store = saved(etc)
    (etc / "next").write_bytes(b"2")
    os.replace(etc / "next", binary)
    store.restore(store.changed())
    assert (binary.read_bytes(), os.access(binary, os.X_OK)) == (b"1" * 2**21, True)


def test_difference_shows_changed_values_but_no_secret_or_key(etc):
    store = saved(etc)
    (etc / "a.conf").write_text("limit: 2\ncertificateKey: s3cret\nproxy: http://me:s3cret@proxy\n")
    (etc / "b.conf").write_text("client-key-data: s3cret\nserver: new\n")
    files = {os.path.basename(each["path"]): each["entries"] for each in difference.files(store)}
    assert "s3cret" not in str(files)
    assert files["b.conf"] == []
    assert [tuple(each.values()) for each in files["a.conf"]] == [
        ("-", "limit", "1"), ("+", "certificateKey", None), ("+", "limit", "2"), ("+", "proxy", None),
    ]  # fmt: skip


def test_difference_of_objects_shows_a_config_map_but_not_a_secret():
    def pair(kind):
        return [{"kind": kind, "data": {"config": f"mode: {each}"}} for each in ("old", "new")]

    shown, hidden = difference.objects({"map": pair("ConfigMap"), "secret": pair("Secret")})
    assert [(each["sign"], each["value"]) for each in shown["entries"]] == [
        ("-", "old"),
        ("+", "new"),
    ]
    assert hidden == {"path": "secret", "entries": []}


def test_whole_directory_is_restored_with_hidden_files_and_without_following_links(etc):
    (etc / "ssl").mkdir()
    (etc / "ssl/.key").write_text("old")
    (etc / "pki").symlink_to("ssl")
    store = Store("1", etc.parent / "copies")
    store.save([f"{etc}{TREE}"])
    (etc / "ssl/.key").write_text("new")
    (etc / "ssl/new.crt").write_text("new")
    (etc / "a.conf.123.2027-01-01@00:00:00~").write_text("Ansible's backup")
    assert store.changed() == [f"{etc}/ssl/.key", f"{etc}/ssl/new.crt"]
    store.restore(store.changed())
    assert {path.name: path.read_text() for path in (etc / "pki").iterdir()} == {".key": "old"}


def test_record_of_a_newer_snapshot_is_neither_restored_nor_reported(etc):
    last_snapshot.write(etc, 1, "old")
    store = Store("1", etc.parent / "copies")
    store.save([f"{etc}{TREE}"], [f"{etc}{TREE}"])
    assert last_snapshot.write(etc, 2, "new")
    assert store.changed() == store.changed_without_copy() == []


def test_watched_and_large_files_are_reported_but_never_restored(etc):
    large = etc / "backup.conf"
    large.write_bytes(bytes(2**24 + 1))
    (etc / "passwd").write_text("root\n")
    store = Store("1", etc.parent / "copies")
    store.save([f"{etc}/*.conf"], [f"{etc}{TREE}"])
    os.utime(etc / "passwd", (0, 0))
    assert store.changed_without_copy() == []
    for name in ("backup.conf", "passwd", "group", "a.conf", "new.conf"):
        (etc / name).write_text("changed\n")
    store.restore(store.changed())
    assert store.changed_without_copy() == [str(large), f"{etc}/group", f"{etc}/passwd"]
    assert large.read_text() == (etc / "passwd").read_text() == "changed\n"


def test_copies_of_release_0_5_0_are_restored_and_do_not_count_as_complete(etc):
    store = saved(etc)
    old = {key: value for key, value in store.read().items() if key not in ("watched", "stamps")}
    store.write("files.json", {**old, "version": 1, "sysctls": {}})
    (etc / "a.conf").write_text("limit: 2\n")
    store.restore(store.changed())
    assert (etc / "a.conf").read_text() == "limit: 1\n"
    assert store.changed_without_copy()


def test_only_the_sysctls_of_a_changed_file_get_their_saved_values(tmp_path):
    root, file = tmp_path / "sys", tmp_path / "99.conf"
    (root / "vm").mkdir(parents=True)
    names = ("swappiness", "other")
    for name in names:
        (root / "vm" / name).write_text("60\n")
    before = sysctls.read(str(root))
    for name in names:
        (root / "vm" / name).write_text("1\n")
    file.write_text("# vm.other = 1\nvm.swappiness=1\nvm.missing = 1\n")
    named = sysctls.named_in([file, None], str(root))
    assert sysctls.restore(before, named) == [f"{root}/vm/swappiness"]
    assert [(root / "vm" / name).read_text() for name in names] == ["60\n", "1\n"]

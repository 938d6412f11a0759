# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for creating and updating a cluster directory, and for undoing the changes after an error."""

from __future__ import annotations

import json
import os
import stat
from pathlib import Path
from types import MappingProxyType

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import (
    make,
    record,
    report,
    sample,
    write,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.mistakes import InitError
from ansible_collections.k8n.cluster.plugins.plugin_utils._files import private_file

FILES = MappingProxyType(
    {"ansible.cfg": b"forks = 5\n", "cluster.k8n.yml": b"plugin: k8n.cluster.ip_list\n"}
)
ALL = "group_vars/all/all.yml"
ADDONS = "group_vars/k8s_cluster/addons.yml"
HEADER = b"---\n" + sample._HEADER
STAMP = "2026-11-24@07:00:00"


@pytest.fixture
def prod(tmp_path):
    return tmp_path / "prod"


def init(directory, kubespray, files=FILES, overwrite=(), known_hosts=b""):
    made = make.prepare(directory, kubespray, files, known_hosts, overwrite)
    backups = write.apply(directory, [".k8n/facts"], made.steps, made.more, STAMP)
    return made, {step.path: step.kind for step in made.steps}, backups


def tree(directory: Path) -> dict[str, bytes]:
    return {
        path.relative_to(directory).as_posix(): path.read_bytes()
        for path in directory.rglob("*")
        if path.is_file()
    }


def test_new_cluster_directory_gets_config_inventory_group_vars_and_known_hosts(prod, kubespray):
    made, kinds, backups = init(prod, kubespray(), known_hosts=b"# keys\n")

    assert made.changed
    assert set(kinds.values()) == {"made"}
    assert backups == []
    files = tree(prod)
    assert json.loads(files.pop(".k8n/init.json"))["kubespray"] == "2.31.0"
    assert files == {
        **FILES,
        ALL: HEADER + b"# bin_dir: /usr/local/bin\n# shown_only: 1\n",
        ADDONS: HEADER + b"# helm_enabled: false\n",
        "known_hosts": b"# keys\n",
    }


def test_directory_is_accessible_only_to_its_owner(prod, kubespray):
    old = os.umask(0)
    try:
        init(prod, kubespray())
    finally:
        os.umask(old)
    modes = {path: stat.S_IMODE(path.stat().st_mode) for path in (prod, *prod.rglob("*"))}
    assert {path for path, mode in modes.items() if mode & 0o077} == set()


def test_a_second_run_changes_nothing(prod, kubespray):
    init(prod, kubespray())
    before = tree(prod)
    made, kinds, _backups = init(prod, kubespray())

    assert not made.changed
    assert set(kinds.values()) == {"same"}
    assert tree(prod) == before


def test_unedited_file_is_updated_and_keeps_its_mode(prod, kubespray):
    init(prod, kubespray("2.30.0"))
    (prod / ALL).chmod(0o640)
    made, kinds, _backups = init(
        prod,
        kubespray("2.31.0", {f"inventory/sample/{ALL}": "bin_dir: /opt\n"}),
        {**FILES, "ansible.cfg": b"forks = 9\n"},
    )

    assert made.changed
    assert kinds == {
        "ansible.cfg": "updated",
        "cluster.k8n.yml": "same",
        ALL: "updated",
        ADDONS: "same",
    }
    assert (prod / ALL).read_bytes() == HEADER + b"# bin_dir: /opt\n"
    assert stat.S_IMODE((prod / ALL).stat().st_mode) == 0o640


def test_file_edited_by_the_user_is_reported_and_not_overwritten(prod, kubespray):
    init(prod, kubespray("2.30.0"))
    (prod / ALL).write_text("bin_dir: /mine\n")
    (prod / ADDONS).unlink()
    (prod / "ansible.cfg").write_text("forks = 1\n")
    new = kubespray("2.31.0", {f"inventory/sample/{ALL}": "bin_dir: /opt\n"})
    made, kinds, _backups = init(prod, new)

    assert kinds == {
        "ansible.cfg": "yours",
        "cluster.k8n.yml": "same",
        ALL: "yours",
        ADDONS: "yours",
    }
    assert (prod / ALL).read_text() == "bin_dir: /mine\n"
    assert not (prod / ADDONS).exists()
    assert report.files(prod, made.steps, "2.31.0", check=False) == (
        f"CLUSTER DIRECTORY {prod}, for Kubespray 2.31.0. Files: all unchanged.\n"
        "\n"
        "FILE                               WHAT\n"
        "ansible.cfg                        yours: you changed it\n"
        "group_vars/all/all.yml             yours: you changed it; Kubespray 2.31.0's differs (+3 -1 lines)\n"
        "group_vars/k8s_cluster/addons.yml  yours: you deleted it\n"
        "\n"
        "Your edited files were kept. --check --diff shows the version that init would write;\n"
        "-e init_overwrite=group_vars/all/all.yml\n"
        "writes that version and backs up yours as FILE.DATE~."
    )
    difference = [step for step in made.steps if step.news]
    shown = report.difference(difference[0])
    assert shown.startswith(
        "--- group_vars/all/all.yml (yours)\n+++ group_vars/all/all.yml (init's)\n"
        "@@ -1 +1,3 @@\n-bin_dir: /mine\n"
    )
    assert shown.endswith("\n+# bin_dir: /opt")

    # A second init reports the same differences from the user's files, and still changes nothing.
    again, kinds_again, _backups = init(prod, new)
    assert kinds_again == kinds
    assert not again.changed


def test_overwrite_backs_up_the_users_file(prod, kubespray):
    init(prod, kubespray())
    (prod / ALL).write_text("bin_dir: /mine\n")
    (prod / ADDONS).unlink()
    _made, kinds, backups = init(prod, kubespray(), overwrite=[ALL, ADDONS])

    assert (kinds[ALL], kinds[ADDONS]) == ("replaced", "replaced")
    assert backups == [f"{ALL}.{STAMP}~"]
    assert (prod / f"{ALL}.{STAMP}~").read_text() == "bin_dir: /mine\n"
    assert "# bin_dir: /usr/local/bin" in (prod / ALL).read_text()
    assert (prod / ADDONS).exists()
    assert set(init(prod, kubespray())[1].values()) == {"same"}


def test_deleted_inventory_is_recreated(prod, kubespray):
    init(prod, kubespray())
    (prod / "cluster.k8n.yml").unlink()
    _made, kinds, _backups = init(prod, kubespray())

    assert kinds["cluster.k8n.yml"] == "made"
    assert (prod / "cluster.k8n.yml").read_bytes() == FILES["cluster.k8n.yml"]


def test_existing_file_that_init_did_not_create_is_not_overwritten(prod, kubespray):
    prod.mkdir()
    (prod / "ansible.cfg").write_text("forks = 1\n")
    (prod / "cluster.k8n.yml").write_bytes(FILES["cluster.k8n.yml"])
    made, kinds, _backups = init(prod, kubespray())

    assert (kinds["ansible.cfg"], kinds["cluster.k8n.yml"]) == ("yours", "same")
    assert (prod / "ansible.cfg").read_text() == "forks = 1\n"
    assert "not created by init; the generated version differs" in report.files(
        prod, made.steps, "2.31.0", check=False
    )


def test_file_dropped_from_the_kubespray_sample_inventory_is_removed_unless_edited(prod, kubespray):
    old = {
        "inventory/sample/group_vars/all/a.yml": "a: 1\n",
        "inventory/sample/group_vars/all/b.yml": "b: 1\n",
    }
    init(prod, kubespray("2.30.0", old))
    (prod / "group_vars/all/b.yml").write_text("b: 2\n")
    made, kinds, _backups = init(prod, kubespray("2.31.0"))

    assert kinds["group_vars/all/a.yml"] == "removed"
    assert not (prod / "group_vars/all/a.yml").exists()
    assert (prod / "group_vars/all/b.yml").read_text() == "b: 2\n"
    assert (
        "group_vars/all/b.yml  yours: you changed it; Kubespray 2.31.0 has no such file, so delete it if nothing in it "
        "is needed" in report.files(prod, made.steps, "2.31.0", check=False)
    )
    assert "init_overwrite" not in report.files(prod, made.steps, "2.31.0", check=False)
    (prod / "group_vars/all/b.yml").unlink()
    assert "group_vars/all/b.yml" not in init(prod, kubespray("2.31.0"))[1]


def test_group_vars_are_unchanged_if_no_kubespray_sample_inventory_is_given(prod, kubespray):
    init(prod, kubespray())
    before = tree(prod)
    made, kinds, _backups = init(prod, None)

    assert kinds == {"ansible.cfg": "same", "cluster.k8n.yml": "same"}
    assert not made.changed
    assert tree(prod) == before


def test_files_under_a_symlinked_directory_are_never_overwritten(prod, kubespray, tmp_path):
    init(prod, kubespray("2.30.0"))
    shared = tmp_path / "shared"
    (prod / "group_vars").rename(shared)
    (prod / "group_vars").symlink_to(shared)
    new = kubespray("2.31.0", {f"inventory/sample/{ALL}": "bin_dir: /opt\n"})
    assert init(prod, new)[1][ALL] == "yours"
    assert "# bin_dir: /usr/local/bin" in (shared / "all" / "all.yml").read_text()
    with pytest.raises(InitError) as raised:
        init(prod, new, overwrite=[ALL])
    assert raised.value.mistakes == (
        f"init_overwrite: {ALL} is a symbolic link or is under one; replace the link manually first.",
    )


def test_all_errors_are_reported_before_anything_is_written(prod, kubespray):
    (prod / "ansible.cfg").mkdir(parents=True)
    with pytest.raises(InitError) as raised:
        init(prod, kubespray(), overwrite=["ansibel.cfg"])
    assert raised.value.mistakes == (
        f"init_overwrite: 'ansibel.cfg' is not a file that init writes; it writes ansible.cfg, cluster.k8n.yml, {ALL}, "
        f"{ADDONS}.",
        f"{prod}/ansible.cfg: Is a directory. Move or rename it.",
    )
    assert tree(prod) == {}


@pytest.mark.parametrize("fatal", [OSError(28, "No space left on device"), KeyboardInterrupt()])
def test_error_midway_undoes_all_changes(prod, kubespray, monkeypatch, fatal):
    init(prod, kubespray("2.30.0", {"inventory/sample/group_vars/all/old.yml": "a: 1\n"}))
    (prod / ALL).write_text("bin_dir: /mine\n")
    before = tree(prod)
    real, writes = private_file.write, []

    def failing(path, content, mode):
        writes.append(path)
        if path.name == "init.json" and len(writes) < 9:
            raise fatal
        real(path, content, mode)

    monkeypatch.setattr(private_file, "write", failing)
    new = kubespray(
        "2.31.0",
        {
            f"inventory/sample/{ADDONS}": "helm: 1\n",
            "inventory/sample/group_vars/new/n.yml": "n: 1",
        },
    )
    with pytest.raises((InitError, KeyboardInterrupt)):
        init(prod, new, overwrite=[ALL])

    assert len(writes) > 3
    assert tree(prod) == before
    assert not (prod / "group_vars/new").exists()


def test_write_error_leaves_no_partially_created_cluster_directory(prod, kubespray, monkeypatch):
    def full(path, content, mode):
        raise OSError(28, "No space left on device", str(path))

    monkeypatch.setattr(private_file, "write", full)
    with pytest.raises(InitError) as raised:
        init(prod / "deeper", kubespray())
    assert raised.value.mistakes == (
        f"{prod}/deeper/.k8n/init-unfinished.json: No space left on device. Nothing was changed; fix the error "
        "and run the command again.",
    )
    assert not prod.exists()


def test_corrupt_init_json_fails_with_advice_to_delete_it(prod, kubespray):
    init(prod, kubespray())
    (prod / record.FILE).write_text("{")
    with pytest.raises(InitError) as raised:
        init(prod, kubespray())
    assert str(raised.value).startswith(f"- {prod}/.k8n/init.json cannot be read: it is truncated")
    assert str(raised.value).endswith(
        "delete it; init then treats files that differ from its own output as your edits, and keeps them."
    )


def test_init_fails_if_the_kubespray_checkout_or_its_sample_inventory_is_missing(
    prod, tmp_path, kubespray
):
    with pytest.raises(InitError, match=r"Cannot read .*meta/runtime\.yml"):
        init(prod, tmp_path)
    bare = kubespray(files={f"inventory/sample/{ALL}": None, f"inventory/sample/{ADDONS}": None})
    with pytest.raises(
        InitError, match="is empty; expected the sample inventory of a Kubespray checkout"
    ):
        init(prod, bare)
    assert not prod.exists()


def test_variables_removed_from_kubespray_are_reported(prod, kubespray):
    lost = {"roles/etcd/defaults/main.yml": "etcd_dir: /etcd\n"}
    init(prod, kubespray("2.30.0"))
    (prod / "group_vars/all/mine.yml").write_text("etcd_old: 2\n")
    made, _kinds, _backups = init(prod, kubespray("2.31.0", lost))

    assert made.fresh == ["etcd_old"]
    text = report.variables(made.record.removed, made.uses, made.encrypted, made.fresh, 100)
    assert text == (
        "VARIABLES that are set here and that Kubespray no longer reads:\n"
        "\n"
        "VARIABLE  SET IN                     NOW\n"
        "etcd_old  group_vars/all/mine.yml:1  removed in 2.31.0"
    )
    # Later runs of init keep reporting the removed variable for as long as the user sets it.
    later, _kinds, _backups = init(prod, None)
    assert (later.fresh, [use.name for use in later.uses]) == ([], ["etcd_old"])
    (prod / "group_vars/all/mine.yml").unlink()
    assert init(prod, None)[0].uses == []
    # After a return to the old Kubespray version, the variable is no longer listed as removed.
    assert init(prod, kubespray("2.30.0"))[0].record.removed == {}


def test_symlinked_known_hosts_stays_a_symlink(prod, kubespray, tmp_path):
    prod.mkdir()
    shared = tmp_path / "shared"
    shared.write_bytes(b"# keys\n")
    (prod / "known_hosts").symlink_to("../shared")
    init(prod, kubespray(), known_hosts=b"# keys\nhost ssh-ed25519 AAAA\n")
    assert (prod / "known_hosts").is_symlink()
    assert shared.read_bytes() == b"# keys\nhost ssh-ed25519 AAAA\n"


def test_copied_sample_sets_no_variable(prod, kubespray):
    source = kubespray()
    (source / "inventory/sample" / ALL).write_text("---\na:\n  - b\n\n  # c\nd: |\n  e\n")
    init(prod, source)
    assert [yaml.safe_load(path.read_text()) for path in prod.glob("group_vars/*/*")] == [
        None,
        None,
    ]


@pytest.mark.parametrize("is_deployed", [True, False])
def test_sample_that_is_in_effect_stays_so_only_for_a_deployed_cluster(
    prod, kubespray, monkeypatch, is_deployed
):
    source = kubespray()
    with monkeypatch.context() as patched:
        patched.setattr(make, "adapted", lambda files, _directory: files)
        init(prod, source)
    if is_deployed:
        (prod / ".k8n/deployed.json").touch()
    assert init(prod, source)[0].changed is not is_deployed
    assert bool(yaml.safe_load((prod / ALL).read_text())) is is_deployed


@pytest.mark.parametrize("written", range(2, 7))
def test_next_run_completes_the_writes_of_a_killed_one(prod, kubespray, monkeypatch, written):
    source, real, count = kubespray(), private_file.write, iter(range(99))
    made = make.prepare(prod, source, FILES, b"", ())

    def killed(*arguments):
        if next(count) == written:
            raise SystemExit
        real(*arguments)

    with monkeypatch.context() as patched:
        patched.setattr(private_file, "write", killed)
        patched.setattr(write._Changes, "undo", lambda _self: None)
        with pytest.raises(SystemExit):
            write.apply(prod, [], made.steps, made.more, STAMP)
    write.finish(prod)
    assert not make.prepare(prod, source, FILES, b"", ()).changed
    assert not (prod / ".k8n/init-unfinished.json").exists()

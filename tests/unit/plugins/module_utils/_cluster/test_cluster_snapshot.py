# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A snapshot is kept only if it comes back; the programs are small ones that say what etcd's say."""

from __future__ import annotations

import shutil
import tarfile
from types import SimpleNamespace

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import snapshot

# What etcd's own print: seen with etcd 3.6.10.
ETCDCTL = """\
#!/bin/sh
case "$*" in
  *--endpoints=unix*) echo '"Count" : {restored}' ;;
  *count-only*) echo '"Count" : 100' ;;
  *"snapshot save"*) for file; do :; done; {save} ;;
esac
"""
ETCDUTL = '#!/bin/sh\nmkdir "${4#--data-dir=}"\n'
ETCD = '#!/bin/sh\ntouch "${1#--data-dir=}/client"\nexec sleep 60\n'
SAVE = "echo saved > $file"


@pytest.fixture
def host(tmp_path, monkeypatch):
    """A function that puts the programs there; returns the folder of the snapshot, and that of the programs."""
    monkeypatch.setattr(snapshot, "login", lambda _env, _certificates: ["--endpoints=https://x"])

    def make(restored=99, save=SAVE):
        programs, folder = tmp_path / "bin", tmp_path / "out"
        programs.mkdir()
        folder.mkdir()
        texts = {
            "etcd": ETCD,
            "etcdutl": ETCDUTL,
            "etcdctl": ETCDCTL.format(restored=restored, save=save),
        }
        for name, text in texts.items():
            (programs / name).write_text(text)
            (programs / name).chmod(0o700)
        return folder, programs

    return make


def test_what_comes_back_is_kept_with_its_certificates(host, tmp_path):
    folder, programs = host()
    (tmp_path / "ssl").mkdir()
    (tmp_path / "ssl" / "ca.pem").write_text("x")

    found = snapshot.save(folder, [str(tmp_path / "ssl"), "/nowhere"], programs, 30)

    archive = folder / "etcd.tar.gz"
    assert found == {"key_count": 99, "bytes": archive.stat().st_size}
    assert [path.name for path in folder.iterdir()] == ["etcd.tar.gz"]
    with tarfile.open(str(archive)) as tar:
        names = tar.getnames()
        tar.extract("snapshot.db", str(tmp_path))
    assert (tmp_path / "snapshot.db").read_text() == "saved\n"
    ssl = str(tmp_path / "ssl").lstrip("/")
    assert names == ["snapshot.db", ssl, f"{ssl}/ca.pem"]


def test_an_etcd_that_still_reads_its_database_is_waited_for(host, tmp_path):
    folder, programs = host()
    tool, asked = programs / "etcdctl", tmp_path / "asked"
    late = f"--endpoints=unix*) [ -e {asked} ] || {{ touch {asked}; exit 1; }};"
    tool.write_text(tool.read_text().replace("--endpoints=unix*)", late))

    assert snapshot.save(folder, [], programs, 30)["key_count"] == 99


@pytest.mark.parametrize(
    ("given", "why"),
    [
        ({"restored": 89}, "what was restored of it has 89 keys, and etcd has 100"),
        ({"restored": 0}, "what was restored of it has 0 keys, and etcd has 100"),
        ({"save": "echo 'Error: no space' >&2; exit 5"}, "etcdctl ended with 5: Error: no space"),
    ],
)
def test_what_cannot_be_relied_on_is_none(host, given, why):
    folder, programs = host(**given)
    with pytest.raises(snapshot.SnapshotError) as caught:
        snapshot.save(folder, [], programs, 30)
    assert str(caught.value) == why
    assert not (folder / "etcd.tar.gz").exists()


def test_the_disk_of_etcd_is_not_filled(host, tmp_path, monkeypatch):
    folder, programs = host()
    database = tmp_path / "data" / "member" / "snap" / "db"
    database.parent.mkdir(parents=True)
    database.write_bytes(bytes(2**20))
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: SimpleNamespace(free=2**21))
    monkeypatch.setattr(
        snapshot, "assignments", lambda _text: {"ETCD_DATA_DIR": str(tmp_path / "data")}
    )
    with pytest.raises(
        snapshot.SnapshotError, match=r"has 2 MiB free, and three times .* are 3 MiB"
    ):
        snapshot.save(folder, [], programs, 30)
    assert not list(folder.iterdir())


def test_a_host_without_etcd(tmp_path):
    with pytest.raises(snapshot.SnapshotError, match="there is no etcd of Kubespray on this host"):
        snapshot.save(tmp_path, [], tmp_path, 1)

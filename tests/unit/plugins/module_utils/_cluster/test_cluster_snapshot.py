# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that a snapshot is kept only if a test restore succeeds. The etcd binaries are mocks."""

from __future__ import annotations

import shutil
from types import SimpleNamespace

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import archive, etcd, snapshot

# A fake etcdctl, whose output has the format of etcd 3.6.10.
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


def save(folder, programs):
    root = programs.parent
    places = etcd.Places(f"{programs}/etcdctl", f"{root}/env", f"{root}/kube/etcd", f"{root}/m/pod")
    return snapshot.save(folder, ["/nowhere"], places, 30, {})


@pytest.fixture
def host(tmp_path):
    """Return a function that installs the fake binaries, and returns the snapshot and binary directories."""
    (tmp_path / "elsewhere").mkdir()
    (tmp_path / "ssl").symlink_to("elsewhere")
    (tmp_path / "ssl/ca.pem").write_text("x")
    (tmp_path / "env").write_text(
        f"ETCDCTL_CERT=x\nETCDCTL_CACERT={tmp_path}/ssl/ca.pem\nETCD_DATA_DIR={tmp_path}/data\n"
    )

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


def test_snapshot_archive_includes_the_certificates_from_the_directory_in_etcd_env(host):
    folder, programs = host()
    found = save(folder, programs)
    (path,) = folder.iterdir()
    assert found == {"key_count": 99, "bytes": path.stat().st_size}
    content = archive.read(path)
    assert (content.key_files("etcd"), content.database_bytes) == ({"ca.pem": b"x"}, len("saved\n"))


def test_saving_a_snapshot_fails_if_the_archive_has_no_ca_certificate(host, tmp_path):
    (tmp_path / "ssl/ca.pem").unlink()
    with pytest.raises(snapshot.SnapshotError, match="the new archive has no CA certificate"):
        save(*host())


def test_snapshot_verification_retries_until_the_restored_etcd_responds(host, tmp_path):
    folder, programs = host()
    tool, asked = programs / "etcdctl", tmp_path / "asked"
    late = f"--endpoints=unix*) [ -e {asked} ] || {{ touch {asked}; exit 1; }};"
    tool.write_text(tool.read_text().replace("--endpoints=unix*)", late))

    assert save(folder, programs)["key_count"] == 99


@pytest.mark.parametrize(
    ("given", "why"),
    [
        ({"restored": 89}, "the test restore has 89 keys, but the live etcd has 100"),
        ({"restored": 0}, "the test restore has 0 keys, but the live etcd has 100"),
        (
            {"save": "echo 'Error: no space' >&2; exit 5"},
            "etcdctl exited with status 5: Error: no space",
        ),
    ],
)
def test_failed_or_incomplete_snapshot_leaves_no_archive(host, given, why):
    folder, programs = host(**given)
    with pytest.raises(snapshot.SnapshotError) as caught:
        save(folder, programs)
    assert str(caught.value) == why
    assert not (folder / "etcd.tar.gz").exists()


def test_snapshot_is_refused_without_enough_disk_space(host, tmp_path, monkeypatch):
    folder, programs = host()
    database = tmp_path / "data" / "member" / "snap" / "db"
    database.parent.mkdir(parents=True)
    database.write_bytes(bytes(2**20))
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: SimpleNamespace(free=2**21))
    with pytest.raises(
        snapshot.SnapshotError,
        match=r"has 2 MiB free, but the snapshot needs three times .* 3 MiB",
    ):
        save(folder, programs)
    assert not list(folder.iterdir())


def test_saving_a_snapshot_fails_on_a_host_without_etcd(tmp_path):
    with pytest.raises(snapshot.SnapshotError, match="this host is not an etcd member"):
        save(tmp_path, tmp_path / "bin")

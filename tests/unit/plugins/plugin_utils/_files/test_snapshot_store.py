# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test stored snapshots: integrity, encryption, retention, age, and the format of release 0.1.0."""

from __future__ import annotations

import gzip
import io
import shutil
import subprocess
import tarfile

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import archive
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots import owners, store
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots.options import (
    Options,
    StoreError,
)

NAME = "2026-01-02T00-00-00Z"
ETCD = {"e/ca.pem": b"etcd CA", "e/ca-key.pem": b"etcd key"}


def options(**variables):
    return Options({"kube_control_plane": ["a"]}, {"a": variables})


def write_keys(directory):
    directory.mkdir()
    for name in archive.KEYS:
        (directory / name).write_text(name)


def stored(root, recipients=()):
    """Store a snapshot of a dedicated etcd host, and return its path."""
    (root / "db").write_text("the database")
    archive.write(root / "etcd.tar.gz", root / "db", ETCD, {"etcd": "e/ca.pem"}, {"taken": NAME})
    write_keys(root / "pki")
    store.prepare(root / "kept", recipients)
    return store.add(root, root / "kept", NAME, recipients)[0]


def released(root, files):
    path = root / f"{NAME}.tar.gz"
    with tarfile.open(path, "w:gz") as tar:
        for name, data in {"snapshot.db": b"old", **files}.items():
            info = tarfile.TarInfo(name)
            info.size = len(data)
            tar.addfile(info, io.BytesIO(data))
    return path


def test_stored_snapshot_is_one_complete_archive_with_mode_0600_that_git_ignores(tmp_path):
    path = stored(tmp_path)
    content = archive.read(path)
    assert (content.missing, content.cluster) == ([], {"taken": NAME})
    assert path.stat().st_mode & 0o777 == 0o600
    assert (path.parent / ".gitignore").read_text() == "*\n"


def test_snapshot_truncated_at_any_length_is_rejected(tmp_path):
    path = stored(tmp_path)
    whole = path.read_bytes()
    for length in range(len(whole) - 1, -1, -7):
        path.write_bytes(whole[:length])
        with pytest.raises(StoreError, match="is truncated"):
            store.load(path, tmp_path, None)


@pytest.mark.parametrize(
    ("old", "new", "reason"),
    [
        (b"the database", b"the databasE", "'snapshot.db' does not match"),
        (b"etcd key", b"etcd keY", "'e/ca-key.pem' does not match"),
        (b'"format": 1', b'"format": 2', "needs a newer k8n.cluster"),
        (b'"sha256"', b'"sha255"', "invalid manifest.json"),
    ],
)
def test_snapshot_with_altered_content_or_an_unsupported_manifest_is_rejected(
    tmp_path, old, new, reason
):
    path = stored(tmp_path)
    path.write_bytes(gzip.compress(gzip.decompress(path.read_bytes()).replace(old, new)))
    with pytest.raises(StoreError, match=reason):
        store.load(path, tmp_path, None)


def test_snapshot_of_release_0_1_0_loads_its_keys_from_the_adjacent_pki_directory(tmp_path):
    write_keys(tmp_path / f"{NAME}.pki")
    assert store.load(released(tmp_path, ETCD), tmp_path, None)[1].missing == []


def test_old_snapshot_without_etcd_certificates_is_matched_to_its_cluster_by_kubernetes_ca(
    tmp_path,
):
    fingerprints = archive.read(released(tmp_path, {"k/ca.crt": b"ours"})).fingerprints
    cas = {"etcd": tmp_path / "ca.pem", "kubernetes": tmp_path / "ca.crt"}
    cas["kubernetes"].write_text("ours")
    archive.check_cluster(fingerprints, cas)
    cas["kubernetes"].write_text("theirs")
    with pytest.raises(archive.ArchiveError, match="another cluster"):
        archive.check_cluster(fingerprints, cas)


# Skip instead of failing without age, because `make check` must work on a machine where `make setup` has not run.
@pytest.mark.skipif(not shutil.which("age"), reason="age is not installed.")
def test_encrypted_snapshot_loads_only_with_the_right_age_key_and_if_not_truncated(tmp_path):
    right, wrong = tmp_path / "right", tmp_path / "wrong"
    for key in (right, wrong):
        subprocess.run(["age-keygen", "-o", key], check=True)
    path = stored(tmp_path, subprocess.check_output(["age-keygen", "-y", right], text=True).split())
    assert {each.name for each in path.parent.iterdir()} == {".gitignore", f"{NAME}.tar.gz.age"}
    assert store.load(path, tmp_path, right)[1].missing == []
    with pytest.raises(StoreError, match="no identity matched"):
        store.load(path, tmp_path, wrong)
    with pytest.raises(StoreError, match="Set k8n_snapshot_identity"):
        store.load(path, tmp_path, None)
    path.write_bytes(path.read_bytes()[:-1])
    with pytest.raises(StoreError, match="Cannot decrypt"):
        store.load(path, tmp_path, right)


def test_no_snapshot_is_stored_if_encryption_is_requested_but_age_is_not_installed(
    tmp_path, monkeypatch
):
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(StoreError, match="Install the age package"):
        stored(tmp_path, ["age1x"])
    assert not (tmp_path / "kept").exists()


@pytest.mark.parametrize("name", ["recipients", "identity"])
def test_age_private_key_given_as_recipient_or_identity_path_is_rejected_without_printing_it(name):
    with pytest.raises(StoreError) as caught:
        getattr(options(**{f"k8n_snapshot_{name}": "AGE-SECRET-KEY-1ABC"}), name)
    assert "1ABC" not in str(caught.value)


def test_pruning_old_snapshots_never_deletes_the_one_just_taken_or_unrelated_files(tmp_path):
    kept = {f"{NAME}.tar.gz", "2028-01-01T00-00-00Z.tar.gz.age", "0-XYZ.tar.gz"}
    cluster, known = {"etcd": ["a"]}, owners.Owners(tmp_path)
    for name in (*kept, "2027-01-01T00-00-00Z.tar.gz"):
        (tmp_path / name).touch()
        known.add(tmp_path / name, cluster)
    known.save(store.snapshots(tmp_path))
    write_keys(tmp_path / "2027-01-01T00-00-00Z.pki")
    store.prune(tmp_path / f"{NAME}.tar.gz", cluster, 0)
    assert len(store.snapshots(tmp_path)) == 3
    store.prune(tmp_path / f"{NAME}.tar.gz", cluster, 2)
    assert {path.name for path in tmp_path.iterdir()} == {*kept, ".clusters.json"}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the backup playbooks against real etcd binaries, from the e2e cache or PATH."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import playbooks
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible, static_etcd


def find_binaries():
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    built = sorted(
        cache.glob("k8n-cluster/e2e/programs/etcd-*"),
        key=lambda path: [int(part) for part in re.findall(r"\d+", path.name)],
        reverse=True,
    )
    for directory in (*built, *os.get_exec_path()):
        if all(shutil.which(name, path=directory) for name in ("etcd", "etcdctl", "etcdutl")):
            return directory
    return None


BINARIES = find_binaries()
pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(
        not BINARIES,
        reason="etcd, etcdctl and etcdutl are neither in the e2e cache nor in PATH: nox -s e2e-place",
    ),
    pytest.mark.skipif(not shutil.which("age-keygen"), reason="age is not installed."),
]


def run(root, playbook, *options, code=0, **variables):
    given = {"k8n_snapshot_dir": "kept", "_k8n_archive": "{{ bin_dir }}/../upload", **variables}
    arguments = ["-i", "hosts.json", playbooks.named(playbook), "-e", json.dumps(given)]
    done = isolated_ansible.ansible(root, "playbook", *arguments, *options, ANSIBLE_PIPELINING="1")
    assert done.returncode == code, done.stdout[-2000:]
    return done.stdout


def test_three_etcd_members_are_restored_from_an_encrypted_snapshot_and_a_lost_one_rejoins(
    tmp_path,
):
    subprocess.run(["age-keygen", "-o", tmp_path / "key"], check=True)
    public = subprocess.check_output(["age-keygen", "-y", tmp_path / "key"], text=True)
    with static_etcd.cluster(tmp_path, Path(BINARIES), 3) as hosts:
        manifests = [host.manifest.read_text() for host in hosts]
        hosts[0].etcdctl("put", "/registry/a", "before")
        assert "cannot rebuild" not in run(tmp_path, "snapshot", k8n_snapshot_recipients=public)
        (snapshot,) = (tmp_path / "kept").glob("*.age")
        hosts[0].etcdctl("put", "/registry/a", "after")
        names = ["n1", "n2", "n3"]
        step = {"members": names, "heads": names, "sources": ["n1"], "snapshot": str(snapshot)}
        given = {"_k8n_restore": step, "k8n_snapshot_identity": "key"}

        # First make the snapshot upload fail on one host. etcd must then keep running on all hosts.
        output = run(
            tmp_path, "etcd_restore", code=2, **given, _k8n_archive=f"{tmp_path}/missing/upload"
        )
        assert "missing does not exist" in output
        assert all(host.manifest.exists() for host in hosts)

        run(tmp_path, "etcd_restore", **given)
        # Simulate a lost disk: the member is down, and the others elect a leader.
        hosts[0].manifest.rename(hosts[0].root / "etcd.yaml.stopped")
        run(tmp_path, "etcd_rejoin", _k8n_rejoin={"members": ["n1"]})
        for host in hosts:
            assert host.etcdctl("get", "/registry/a", "--print-value-only") == "before\n"
            assert host.etcdctl("member", "list").count(", false") == 3
        assert [host.manifest.read_text() for host in hosts] == manifests
    assert not [*tmp_path.rglob("etcd.tar.gz"), *tmp_path.rglob("upload")]


def test_snapshot_taken_without_quorum_restores_data_and_clears_nospace_alarm(tmp_path):
    with static_etcd.cluster(tmp_path, Path(BINARIES), 2) as (first, second):
        for host in (first, second):
            host.stop()
            stopped = host.root / "etcd.yaml.stopped"
            stopped.write_text(f"{stopped.read_text()}    - --quota-backend-bytes=4000000\n")
            stopped.rename(host.manifest)
        first.etcdctl("get", "ready")
        first.etcdctl("put", "/registry/a", "kept")
        with pytest.raises(subprocess.CalledProcessError):
            for _attempt in range(100):
                first.etcdctl("put", "/registry/large", stdin=b"x" * 300_000)
        assert "NOSPACE" in second.etcdctl("alarm", "list")
        first.stop()
        run(tmp_path, "snapshot", "--limit=n2")
        second.stop()
        run(tmp_path, "snapshot", "--limit=n2")
        _while_running, snapshot = sorted((tmp_path / "kept").glob("*.gz"))
        (first.data / "member/snap/db").write_text("/registry/damaged")
        step = {"members": ["n1", "n2"], "heads": [], "sources": ["n1"], "snapshot": str(snapshot)}
        run(tmp_path, "etcd_restore", _k8n_restore=step)
        assert second.etcdctl("put", "/registry/b", "new") == "OK\n"
        assert second.etcdctl("get", "/registry/a", "--print-value-only") == "kept\n"


def test_restore_is_refused_unless_the_snapshots_secrets_encryption_key_is_installed(tmp_path):
    with static_etcd.cluster(tmp_path, Path(BINARIES), 1) as (host,):
        keys, server = (
            host.root / "ssl/secrets_encryption.yaml",
            host.root / "manifests/kube-apiserver.yaml",
        )
        server.write_text(f"    - --encryption-provider-config={keys}\n")
        old = "secretbox: {keys: [{name: key, secret: b2xk}]}"
        keys.write_text(old)
        host.etcdctl("put", "/registry/secrets/a", "k8s:enc:secretbox:v1:key:x")
        run(tmp_path, "snapshot")
        keys.write_text(old.replace("b2xk", "bmV3"))
        (snapshot,) = (tmp_path / "kept").glob("*.gz")
        step = {"members": ["n1"], "heads": ["n1"], "sources": ["n1"], "snapshot": str(snapshot)}
        assert "lacks the encryption key" in run(
            tmp_path, "etcd_restore", code=2, _k8n_restore=step
        )
        assert host.manifest.exists()
        run(tmp_path, "etcd_restore", _k8n_restore={**step, "install_key": True})
        assert (keys.read_text(), server.exists()) == (old, True)

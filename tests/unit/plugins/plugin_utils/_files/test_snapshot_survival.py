# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that snapshots survive retries, restore the cluster directory, and leave no keys behind."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import time

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import archive
from ansible_collections.k8n.cluster.plugins.module_utils._host.x509 import ca_keys
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots import (
    cluster_files,
    store,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots.options import StoreError
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

KEYS = {f"ssl/{name}": name.encode() for name in archive.KEYS}
CLUSTER = {"kubernetes": ca_keys("ca.crt")}


def take(root, day, files=KEYS, **options):
    for name in ("staging", "kept"):
        (root / name).mkdir(exist_ok=True)
    (root / "db").write_text("/registry/a")
    name = f"2026-01-{day:02}T00-00-00Z"
    archive.write(
        root / "staging/etcd.tar.gz",
        root / "db",
        files,
        {"kubernetes": "ssl/ca.crt"},
        {"taken": name},
    )
    return store.add(root / "staging", root / "kept", name, [], **options)


def test_pruning_during_retries_never_deletes_scheduled_snapshots_or_the_pre_change_one(tmp_path):
    scheduled = [take(tmp_path, day)[0] for day in (1, 2)]
    take(tmp_path, 3, automatic=True)
    retries = []
    for day in range(4, 12):
        retries.append(take(tmp_path, day, automatic=True)[0])
        store.prune(retries[-1], CLUSTER, 2, store.taken(retries[0]).timestamp())
    assert store.snapshots(tmp_path / "kept") == [*scheduled, retries[0], *retries[-2:]]
    assert store.prune(retries[-1], CLUSTER, 2) == [retries[0]]


def test_snapshot_without_pki_keys_does_not_cause_a_complete_snapshot_to_be_pruned(tmp_path):
    complete, _content = take(tmp_path, 1)
    assert store.prune(take(tmp_path, 2, {})[0], CLUSTER, 1) == []
    assert store.latest(tmp_path / "kept", CLUSTER) == complete


def test_clusters_that_share_a_directory_neither_rotate_nor_restore_each_others_snapshots(tmp_path):
    prod, _content = take(tmp_path, 1)
    for day in (1, 2, 3):
        staging, content = take(tmp_path, day, {**KEYS, "ssl/ca.crt": b"another"})
        store.prune(staging, content.ca_keys, 1)
    kept = tmp_path / "kept"
    assert store.snapshots(kept) == [prod, staging]
    assert archive.read(prod).ca_keys == CLUSTER
    assert (store.latest(kept, CLUSTER), store.latest(kept, content.ca_keys)) == (prod, staging)


def test_encrypted_snapshot_of_an_unknown_cluster_is_not_rotated(tmp_path):
    new, _content = take(tmp_path, 2)
    old = new.with_name("2026-01-01T00-00-00Z.tar.gz.age")
    old.write_bytes(b"age-encryption.org/v1\n")
    assert store.prune(new, CLUSTER, 1) == []


def test_nothing_is_rotated_if_the_list_of_clusters_is_unreadable(tmp_path):
    old, new = (take(tmp_path, day)[0] for day in (1, 2))
    (tmp_path / "kept/.clusters.json").write_text("{")
    with pytest.raises(StateError):
        store.prune(new, CLUSTER, 1)
    assert old.exists()
    assert (tmp_path / "kept/.clusters.json").read_text() == "{"


def test_cluster_directory_files_in_a_snapshot_are_restored_but_never_come_from_or_go_to_hosts(
    tmp_path,
):
    wanted = {
        "cluster.k8n.yml": "nodes_file: lists/my hosts.csv\n",
        "lists/my hosts.csv": "192.0.2.1",
        "group_vars/all/vault.yml": "secret",
        ".k8n/deployed.json": "{}",
    }
    for name, content in {**wanted, "backup.key": "AGE-SECRET-KEY-1", "logs/a.log": ""}.items():
        (tmp_path / "old" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "old" / name).write_text(content)
    attached, lacking = cluster_files.collect(tmp_path / "old", [])
    assert not lacking
    path, content = take(
        tmp_path, 1, {**KEYS, f"{cluster_files.PREFIX}site.yml": b"from a host"}, attached=attached
    )
    new = tmp_path / "new"
    cluster_files.unpack(content.files, new)
    assert {
        str(each.relative_to(new)): each.read_text() for each in new.rglob("*") if each.is_file()
    } == wanted
    assert [*archive.read(store.for_upload(path, tmp_path)).files] == ["ssl/ca.crt"]


@pytest.mark.parametrize("name", ["../outside", "existing"])
def test_unpacking_writes_nothing_if_a_file_exists_or_lies_outside_the_target_directory(
    tmp_path, name
):
    directory = tmp_path / "prod"
    directory.mkdir()
    (directory / "existing").write_text("mine")
    with pytest.raises(StoreError):
        cluster_files.unpack(
            {f"{cluster_files.PREFIX}{each}": b"x" for each in ("first", name)}, directory
        )
    assert [each.read_text() for each in tmp_path.rglob("*") if each.is_file()] == ["mine"]


def eventually(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.1)


@pytest.mark.parametrize("number", [signal.SIGHUP, signal.SIGTERM, signal.SIGKILL])
def test_killing_ansible_playbook_leaves_no_snapshot_keys_in_its_local_temp_directory(
    tmp_path, number
):
    local = tmp_path / "local"
    environment = isolated_ansible.environment(tmp_path, ANSIBLE_LOCAL_TEMP=str(local))
    opened = {
        "k8n.cluster.__internal.backup.snapshot_store": {
            "state": "opened",
            "name": str(take(tmp_path, 1)[0]),
        }
    }
    tasks = [opened, {"ansible.builtin.raw": f"touch {tmp_path}/waiting; sleep 100"}]
    (tmp_path / "site.yml").write_text(
        json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])
    )
    command = [
        "env",
        "--default-signal=HUP",
        sys.executable,
        "-m",
        "ansible",
        "playbook",
        tmp_path / "site.yml",
    ]
    with subprocess.Popen(
        command, env=environment, stdin=subprocess.DEVNULL, start_new_session=True
    ) as run:
        eventually((tmp_path / "waiting").exists)
        assert [*local.rglob("sa.key")]
        os.killpg(run.pid, number)
    eventually(lambda: not os.listdir(local))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that a failed etcd recovery loses no data. The binaries are mocks; tests/e2e uses the real ones."""

from __future__ import annotations

import tarfile

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import etcd, recovery

STATUS = """[ "$3" != status ] || exec echo '{"revision": 7}'\n"""
RESTORES = (
    STATUS
    + """for each; do
  case $each in --data-dir=*) to=${each#*=}/member/snap; mkdir -p $to; cp "$3" $to/db;; esac
done"""
)
OLD = "/registry/old"


@pytest.fixture
def member(programs, tmp_path):
    """Return a factory for a member of a two-member cluster, with data and the given fake binaries."""
    (tmp_path / "data/member/snap").mkdir(parents=True)
    (tmp_path / "data/member/snap/db").write_text(OLD)
    (tmp_path / "ca.pem").write_text("ours")
    (tmp_path / "env").write_text(
        f"ETCD_DATA_DIR={tmp_path}/data\nETCD_NAME=etcd1\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://a:2380\n"
        "ETCD_INITIAL_CLUSTER=etcd1=https://a:2380,etcd2=https://b:2380\n"
        f"ETCDCTL_CACERT={tmp_path}/ca.pem\nETCDCTL_CERT=x\n"
    )

    def make(timeout=60, **texts):
        folder = programs(**{"etcdctl": "false", "etcdutl": RESTORES, "systemctl": "", **texts})
        return recovery.Member(etcd.Places(f"{folder}/etcdctl", str(tmp_path / "env")), timeout)

    return make


def archive(folder, authority):
    path = folder / "etcd.tar.gz"
    with tarfile.open(path, "w:gz") as tar:
        for name, content in (("snapshot.db", "saved"), (f"{folder}/ca.pem", authority)):
            (folder / "part").write_text(content)
            tar.add(folder / "part", name)
    return str(path)


def databases(folder):
    """Map each subdirectory of etcd's data directory, without its timestamp, to the content of its database."""
    return {
        each.name.partition("-")[0]: (each / "snap/db").read_text()
        for each in (folder / "data").iterdir()
    }


def refusal(made, source, folder):
    with pytest.raises(recovery.RecoveryError) as caught:
        made.restore(source)
    assert databases(folder) == {"member": OLD}
    return str(caught.value)


def test_etcd_restore_moves_the_old_data_to_a_backup_directory(member, tmp_path, monkeypatch):
    monkeypatch.setattr(recovery.time, "time", lambda: 1_800_000_000)
    no_alarms = """case "$*" in *"alarm list") echo '{"header": {}}';; *) false;; esac"""
    member(etcdctl=no_alarms).restore(archive(tmp_path, "ours"))
    assert databases(tmp_path) == {"member": "saved", "member.before": OLD}
    assert "--bump-revision=17999999999993 --mark-compacted" in (tmp_path / "ran").read_text()


def test_restore_refuses_a_snapshot_with_the_ca_of_another_cluster(member, tmp_path):
    assert refusal(member(), archive(tmp_path, "theirs"), tmp_path) == (
        f"the snapshot belongs to another cluster: its CA differs from {tmp_path}/ca.pem"
    )


def test_truncated_snapshot_is_refused(member, tmp_path):
    path = archive(tmp_path, "ours")
    with open(path, "r+b") as file:
        file.truncate(100)
    assert refusal(member(), path, tmp_path).startswith("the snapshot is truncated, ")


@pytest.mark.parametrize(
    ("fingerprints", "size", "reason"),
    [
        ({"etcd": "0" * 64}, 0, "belongs to another cluster"),
        ({}, 0, "has no CA certificate"),
        (None, 2**60, "MiB free, but the restore needs"),
    ],
)
def test_restore_precheck_rejects_a_wrong_ca_or_low_disk_space_without_running_a_command(
    member, tmp_path, fingerprints, size, reason
):
    with pytest.raises(recovery.RecoveryError, match=reason):
        member().check(fingerprints, size)
    assert not (tmp_path / "ran").exists()


def test_restore_is_refused_while_an_old_member_is_running(member, tmp_path):
    made = member(etcdctl="""echo '[{"Endpoint": "https://b:2379"}]'""")
    with pytest.raises(recovery.RecoveryError):
        made.empty()
    assert refusal(made, None, tmp_path).startswith(
        "an old etcd member is still running at https://b:2379. "
    )


def test_restore_that_fails_on_a_full_disk_leaves_the_etcd_data_unchanged(member, tmp_path):
    made = member(etcdutl=f"{STATUS}echo no space left >&2; false")
    assert refusal(made, None, tmp_path) == "etcdutl exited with status 1: no space left"


def test_member_does_not_leave_etcd_or_lose_data_if_the_other_members_do_not_respond(
    member, tmp_path
):
    with pytest.raises(recovery.RecoveryError, match="the other etcd members do not respond: "):
        member(timeout=0).leave()
    assert databases(tmp_path) == {"member": OLD}


def test_recovery_retries_etcdctl_after_a_transient_failure_such_as_a_leader_election(
    member, tmp_path
):
    listed = '{"members": [{"ID": 2, "name": "etcd2", "peerURLs": ["https://b:2380"]}]}'
    asked = tmp_path / "asked"
    assert member(etcdctl=f"[ -e {asked} ] || {{ : >{asked}; exit 1; }}; echo '{listed}'").leave()
    assert databases(tmp_path) == {"member.before": OLD}

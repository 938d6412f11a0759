# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Three hosts lose the data of one, two and all members of etcd, and their certificates end while they are off."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from _asked import api, outages
from _cluster import APPLY, PLAN, VERIFY, LabCluster, assert_etcd_healthy, well
from _keys import all_keys_kept
from _kubernetes import assert_ready, settles, whole
from _shared import STACKED, stacked

FIRST, SECOND, THIRD = ALL = [f"node-{address.replace('.', '-')}" for address in STACKED[:3]]
DONE = "DONE: 1 of 1 steps, and the cluster is verified."
DESTROYS = "DO NOT RUN Kubespray's recover_control_plane.yml."
# A container has the clock of its machine: so all that lasts a year is signed again, with its end in the past.
A_YEAR_LATER = r"""sudo bash -eu <<'END'
cd /etc/kubernetes
ended() { openssl x509 -CA ssl/$1.crt -CAkey ssl/$1.key -not_before 20200101000000Z -not_after 20210101000000Z; }
put() { new=$(cat); test -n "$new"; echo "$new" > $1; }
systemctl stop kubelet
for file in ssl/apiserver.crt ssl/apiserver-kubelet-client.crt; do ended ca < $file | put $file; done
ended front-proxy-ca < ssl/front-proxy-client.crt | put ssl/front-proxy-client.crt
for file in admin.conf controller-manager.conf scheduler.conf /root/.kube/config; do
  data=$(sed -n 's/.*client-certificate-data: //p' $file | base64 -d | ended ca | base64 -w0)
  sed -i "s,client-certificate-data: .*,client-certificate-data: $data," $file
done
file=/var/lib/kubelet/pki/kubelet-client-current.pem
{ ended ca < $file; openssl pkey < $file; } | put $file
END"""


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    return whole(stacked(closed))


def lose_disks(cluster: LabCluster, *hosts: str) -> None:
    for host in hosts:
        cluster.said(host, "sudo sh -c 'systemctl stop etcd && rm -rf /var/lib/etcd/*'")


def found(cluster: LabCluster) -> str:
    """What verify says, in one line."""
    ran = cluster.run(*VERIFY)
    assert ran.code == 2
    return " ".join(ran.output.split())


def test_one_member_has_lost_its_disk(cluster: LabCluster) -> None:
    with all_keys_kept(cluster, FIRST):
        lose_disks(cluster, FIRST)
        assert f"DIAGNOSIS: {FIRST} is without etcd data." in found(cluster)
        assert f"\n1. Rejoin {FIRST} to etcd\n" in well(cluster.run(*PLAN))
        with outages(cluster, SECOND, api(STACKED[:3])) as away:
            assert DONE in well(cluster.run(*APPLY))
    assert_etcd_healthy(cluster, ALL)
    assert max(away, default=0) <= 1


def test_two_members_have_lost_their_disks(cluster: LabCluster) -> None:
    with all_keys_kept(cluster, SECOND):
        lose_disks(cluster, FIRST, THIRD)
        assert "are without etcd data." in found(cluster)
        planned = well(cluster.run(*PLAN))
        assert f"\n1. Restore etcd on {', '.join(ALL)}\n" in planned
        assert f"etcd is rebuilt from the data of {SECOND}." in planned
        assert DESTROYS in planned
        assert DONE in well(cluster.run(*APPLY))
    assert_etcd_healthy(cluster, ALL)
    assert cluster.said(SECOND, "sudo sh -c 'ls /var/lib/etcd/member.before-*/snap/db'")


def test_kubespray_destroys_the_last_member_and_a_snapshot_brings_all_back(
    cluster: LabCluster,
) -> None:
    """What plan warns of is done, with the snapshot as the copy of the state."""
    broken = cluster.folder / "broken.ini"
    broken.write_text(f"[broken_etcd]\n{SECOND}\n{THIRD}\n[broken_kube_control_plane]\n")
    with all_keys_kept(cluster, FIRST):
        well(cluster.run("ansible-playbook", "k8n.cluster.snapshot", "-b"))
        lose_disks(cluster, SECOND, THIRD)
        # Here the folder is a mount, which Kubespray could empty and not remove.
        ran = cluster.run(
            "ansible-playbook", "kubernetes_sigs.kubespray.recover_control_plane", "-b",
            "-i", "cluster.k8n.yml", "-i", str(broken), "-e", "etcd_data_dir=/var/lib/etcd/member",
        )  # fmt: skip
        ((host, task),) = ran.stopped_at()
        assert (host, task.rpartition(" : ")[2]) == (FIRST, "Restore etcd snapshot")
        cluster.said(FIRST, "sudo test ! -e /var/lib/etcd/member")
        # As after a boot: systemd tries again and again, and each try leaves an empty database.
        for host in ALL:
            cluster.said(host, "sudo systemctl start --no-block etcd")

        assert "VERIFY: 0 of 3 hosts without findings." in found(cluster)
        newest = max((cluster.directory / ".k8n" / "snapshots").iterdir())
        said = f"etcd is restored from {newest}. ALL CHANGES SINCE THAT SNAPSHOT ARE LOST."
        assert said in well(cluster.run(*PLAN))
        assert DONE in well(cluster.run(*APPLY))
    assert_etcd_healthy(cluster, ALL)


def test_the_certificates_have_ended_while_it_was_off(cluster: LabCluster) -> None:
    with all_keys_kept(cluster, FIRST):
        for host in ALL:
            cluster.said(host, A_YEAR_LATER)
        for host in ALL:
            cluster.off(host)
        for host in ALL:
            cluster.lab("on", host)
        assert settles(lambda: all(cluster.said(host, "systemctl is-active etcd") for host in ALL))
        assert "Certificates have expired: " in found(cluster)
        planned = well(cluster.run(*PLAN))
        assert f"\n1. Renew the certificates of Kubernetes on {', '.join(ALL)}\n" in planned
        assert DONE in well(cluster.run(*APPLY))
    assert_ready(cluster)

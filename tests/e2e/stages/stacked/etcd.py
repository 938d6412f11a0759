# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One, two and all etcd members lose their data, and the certificates expire while the hosts are off."""

from __future__ import annotations

import _invariants
from _asked import api, outages
from _cluster import APPLY, SNAPSHOT, assert_etcd_healthy, well
from _drill import steps
from _keys import all_keys_kept
from _kubernetes import assert_ready, settles
from _stacked import ADDRESSES, CONTROL_PLANE, FIRST, SECOND, THIRD

from ..recovery import power_cycle

# A script that simulates the passing of a year by re-signing all one-year certificates as expired. The clock cannot be
# moved instead, because a container shares it with the machine.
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


def _lose_disks(cluster, *hosts):
    for host in hosts:
        cluster.said(host, "sudo sh -c 'systemctl stop etcd && rm -rf /var/lib/etcd/*'")


def _recover(cluster, *step):
    """Assert that verify fails and that the plan has only `step`. Apply it, and return the step's variables."""
    assert _invariants.verify(cluster)[0].code == 2
    assert steps(cluster) == [step]
    (planned,) = cluster.state_file("plan.json")["steps"]
    well(cluster.run(*APPLY))
    assert_etcd_healthy(cluster, CONTROL_PLANE)
    return planned["variables"]


def one_member_without_data(cluster):
    with all_keys_kept(cluster, FIRST):
        _lose_disks(cluster, FIRST)
        with outages(cluster, SECOND, api(ADDRESSES[:3])) as away:
            _recover(cluster, "rejoin", FIRST)
    assert max(away, default=0) <= 1


def two_members_without_data(cluster):
    with all_keys_kept(cluster, SECOND):
        _lose_disks(cluster, FIRST, THIRD)
        assert _recover(cluster, "restore", *CONTROL_PLANE) == {"sources": [SECOND], "snapshot": ""}
    assert cluster.said(SECOND, "sudo sh -c 'ls /var/lib/etcd/member.before-*/snap/db'")


def last_member_destroyed_by_kubespray(cluster):
    """Kubespray's recover_control_plane.yml destroys the last member's data, which is why the plan warns against it."""
    broken = cluster.folder / "broken.ini"
    broken.write_text(f"[broken_etcd]\n{SECOND}\n{THIRD}\n[broken_kube_control_plane]\n")
    with all_keys_kept(cluster, FIRST):
        well(cluster.run(*SNAPSHOT))
        _lose_disks(cluster, SECOND, THIRD)
        # Point etcd_data_dir at a subdirectory: in the lab /var/lib/etcd is a mount point, which Kubespray cannot
        # remove.
        ran = cluster.run(
            "ansible-playbook", "kubernetes_sigs.kubespray.recover_control_plane", "-b",
            "-i", "cluster.k8n.yml", "-i", str(broken), "-e", "etcd_data_dir=/var/lib/etcd/member",
        )  # fmt: skip
        ((host, task),) = ran.stopped_at()
        assert (host, task.rpartition(" : ")[2]) == (FIRST, "Restore etcd snapshot")
        cluster.said(FIRST, "sudo test ! -e /var/lib/etcd/member")
        # Start etcd as a reboot would. systemd then keeps restarting it, and each attempt leaves an empty database,
        # despite which the plan must be to restore the newest snapshot.
        for host in CONTROL_PLANE:
            cluster.said(host, "sudo systemctl start --no-block etcd")

        newest = max(cluster.directory.glob(".k8n/snapshots/*.tar.gz"))
        assert _recover(cluster, "restore", *CONTROL_PLANE)["snapshot"] == str(newest)


def expired_certificates(cluster):
    with all_keys_kept(cluster, FIRST):
        for host in CONTROL_PLANE:
            cluster.said(host, A_YEAR_LATER)
        power_cycle(cluster, CONTROL_PLANE)
        assert settles(
            lambda: all(cluster.said(host, "systemctl is-active etcd") for host in CONTROL_PLANE)
        )
        _recover(cluster, "renew", *CONTROL_PLANE)
    assert_ready(cluster)

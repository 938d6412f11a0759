# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The spare host joins the default cluster and leaves it."""

from __future__ import annotations

from _cluster import APPLY, apply_until, well
from _default import ADDRESSES, FIRST, OFFLINE, SECOND, SPARE, THIRD
from _drill import steps
from _fixes import printed
from _kubernetes import assert_ready, items

from .recovery import PROCESSES

ORDERS = "/var/lib/docker/volumes/shop/_data/orders"


def list_spare(cluster):
    cluster.listed(ADDRESSES)
    well(cluster.paste(f"ansible-playbook k8n.cluster.init -e k8n_dir=. {OFFLINE}"))
    assert steps(cluster) == [("add", SPARE)]


def join(cluster):
    if SPARE not in cluster.hosts:
        list_spare(cluster)
        well(cluster.run(*APPLY))


def add_used_worker(cluster):
    """Add a worker that already runs Docker, and kill apply after the node has joined.

    Docker is mocked by a systemd unit and a file in a volume directory.
    """
    cluster.said(
        SPARE,
        f"echo 7 | install -D /dev/stdin {ORDERS} && systemd-run --unit docker sleep infinity",
    )
    before = [cluster.said(host, PROCESSES) for host in (FIRST, SECOND, THIRD)]
    list_spare(cluster)
    planned = printed(cluster.outputs[-1])
    refused = cluster.run(*APPLY)
    assert refused.code
    assert cluster.said(SPARE, "systemctl is-active docker") == "active"
    (fix,) = (each for each in printed(refused.output) if each.purpose == "To stop it")
    assert fix in planned
    cluster.run_printed(fix.where, fix.line)

    apply_until(cluster, "/roles/kubernetes/node-label/")
    assert SPARE in _nodes(cluster)
    well(cluster.run(*APPLY))
    assert_ready(cluster)
    assert cluster.said(SPARE, f"cat {ORDERS}") == "7"
    assert [cluster.said(host, PROCESSES) for host in (FIRST, SECOND, THIRD)] == before


def remove_worker(cluster):
    """Remove a worker. apply must refuse without the cluster's name as confirmation.

    The confirmed run is killed after the drain, and then resumed.
    """
    join(cluster)
    orders = cluster.on_host(SPARE, f"cat {ORDERS}").stdout
    # Simulate a reboot, which clears Kubespray's download directory.
    cluster.said(SPARE, "rm -rf /tmp/releases")
    cluster.listed(ADDRESSES[:3])
    assert steps(cluster) == [("remove", SPARE)]
    unnamed = cluster.run(*APPLY)
    assert (unnamed.code, unnamed.kubespray_began()) == (2, False)
    apply_until(cluster, rf'Drain node .*"host": "{SPARE}"', "-e", f"k8n_reset={cluster.called}")
    well(cluster.run(*APPLY, "-e", f"k8n_reset={cluster.called}"))
    assert _nodes(cluster) == [FIRST, SECOND, THIRD]
    assert cluster.on_host(SPARE, "test -e /etc/kubernetes").returncode
    assert cluster.on_host(SPARE, f"cat {ORDERS}").stdout == orders


def _nodes(cluster):
    return [each["metadata"]["name"] for each in items(cluster, "nodes")]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A self-test which shows that the checks in _invariants.py detect every kind of damage."""

from __future__ import annotations

import _invariants
from _application import NAMESPACE, PORT, VOLUME, outage, volume_host
from _default import FIRST, THIRD
from _kubernetes import kubectl


def break_everything(cluster):
    """Violate every invariant, and return the names of those that were detected."""
    with _invariants.violations(cluster) as found:
        kubectl(cluster, f"""-n {NAMESPACE} patch secret signing -p '{{"data": null}}'""")
        kubectl(cluster, f"-n {NAMESPACE} delete rolebinding store")
        cluster.said(volume_host(cluster), f"rm {VOLUME}/orders")
        kubectl(cluster, f"cordon {THIRD}")
        cluster.said(THIRD, "touch /tmp/k8n-lock.0123456789ab && systemctl stop etcd")
        cluster.said(FIRST, "echo >> /etc/kubernetes/ssl/sa.key")
        cluster.set_variables(kubelet_logfiles_max_nr=9)
        for host in cluster.hosts:
            cluster.said(host, f"iptables -t raw -I PREROUTING -p tcp --dport {PORT} -j DROP")
        # Break the saved kubeconfig by blocking the API server's external address. First switch the host's own
        # admin.conf to the loopback address, so that kubectl on the host keeps working.
        cluster.said(
            FIRST,
            f"sed -i s/{cluster.hosts[FIRST]}:6443/127.0.0.1:6443/ /etc/kubernetes/admin.conf",
        )
        cluster.said(
            FIRST, f"iptables -I OUTPUT -p tcp -d {cluster.hosts[FIRST]} --dport 6443 -j REJECT"
        )
        assert outage(cluster)
    return {*found}

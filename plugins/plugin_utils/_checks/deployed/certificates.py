# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""No certificate ends soon."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.certificates import (
    AUTHORITY,
    CLIENT,
    ETCD,
    KUBEADM,
    KUBELET,
    LOGIN,
    OTHER,
    ROTATED,
    maker,
)
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn

from ..model import Finding, Unknown
from .model import Cluster, deployed, listed

HOST_CHECKS = (
    deployed("certificate_expires", "no certificate on the host ends soon", "warn", escalates=True),
)
CLUSTER_CHECKS = ()
CHECKS = HOST_CHECKS
THRESHOLDS = {"certificate_days": 30.0}

_DAY_SECONDS = 86400
_ID = HOST_CHECKS[0].id
_RENEW = "On the control node run 'ansible-playbook k8n.cluster.renew -b'"
_FIXES = {
    CLIENT: f"{_RENEW}: a kubelet that can no longer log in cannot renew it by itself.",
    KUBEADM: f"{_RENEW}: it renews them on one control plane host after another, and restarts what reads them only at "
    "its start. Then copy /etc/kubernetes/admin.conf again to wherever else you use it.",
    # Self-signed for a year. The kubelet makes it where it is missing, and no part of Kubernetes verifies it.
    KUBELET: f"{_RENEW}: the kubelet makes a new one when it starts.",
    # The kubelet's, which renews them long before their end.
    ROTATED: "The kubelet should have renewed it: fix what 'journalctl -u kubelet | grep -i certificate' says on this "
    "host, approve what waits in 'kubectl get csr', and run 'systemctl restart kubelet'.",
    LOGIN: "Have the kubelet log in with the one that it renews by itself. On this host run as root 'sed -i "
    '"s,client-certificate-data:.*,client-certificate: /var/lib/kubelet/pki/kubelet-client-current.pem,; '
    's,client-key-data:.*,client-key: /var/lib/kubelet/pki/kubelet-client-current.pem," /etc/kubernetes/kubelet.conf '
    "&& systemctl restart kubelet'.",
    # Neither kubeadm nor Kubespray renews an authority: all that it has signed must follow.
    AUTHORITY: "Replace the authority as https://kubernetes.io/docs/tasks/tls/manual-rotation-of-ca-certificates says: "
    "'kubeadm certs renew' leaves it as it is.",
    ETCD: "Run k8n.cluster.deploy again: Kubespray makes new certificates for etcd in each run, unless "
    "force_etcd_cert_refresh is false.",
    OTHER: "Neither Kubespray nor Kubernetes has made it: renew it with what has.",
}


@dataclass(frozen=True)
class Ending:
    """Certificates of one maker on a host that have ended, or end soon, and what is said of them."""

    maker: str
    ended: bool
    message: str

    @property
    def fix(self) -> str:
        return _FIXES[self.maker]

    @property
    def blocks(self) -> bool:
        """Whether the cluster no longer works as it should."""
        return self.ended and self.maker != KUBELET


def ending(cluster: Cluster, host: str) -> list[Ending]:
    """By maker, and whether they have ended; CLIENT stands for the maker where a kubelet is locked out."""
    days = cluster.thresholds["certificate_days"]
    found: dict[tuple[str, bool], list[str]] = {}
    for each in (cluster.part(host, "certificates") or {"first": ()})["first"]:
        if each["not_after"] < cluster.now + days * _DAY_SECONDS:
            ended = each["not_after"] < cluster.now
            by = CLIENT if ended and each["path"].endswith(CLIENT) else maker(each["path"])
            found.setdefault((by, ended), []).append(_end(each))
    when = {True: "have ended", False: f"end within {days:g} days"}
    return [
        Ending(by, ended, f"Certificates {when[ended]}: {listed(ends)}.")
        for (by, ended), ends in found.items()
    ]


def judge(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Each finding with its host."""
    for host in cluster.hosts:
        part = cluster.part(host, "certificates")
        if part is None:
            yield host, Unknown(_ID, cluster.why_unseen(host))
        elif not part["count"]:
            yield host, Unknown(_ID, "no certificate of etcd or Kubernetes is on this host.")
        else:
            found = ending(cluster, host)
            for each in found:
                yield host, (block if each.blocks else warn)(_ID, each.message, each.fix)
            if part["unreadable"] and not found:
                why = f"these hold no certificate that can be read: {listed(part['unreadable'])}."
                yield host, Unknown(_ID, why)


def _end(certificate: Mapping[str, Any]) -> str:
    return f"{certificate['path']} on {time.strftime('%Y-%m-%d', time.gmtime(certificate['not_after']))}"

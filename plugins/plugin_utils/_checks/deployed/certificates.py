# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that no certificate has expired or expires soon."""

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
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    Fix,
    block,
    on_control_plane,
    on_host,
    warn,
)

from ..commands import playbook, redeploy, restart
from ..model import Finding, Unknown
from .model import Cluster, deployed, listed

HOST_CHECKS = (
    deployed(
        "certificate_expires", "no certificate on the host expires soon", "warn", escalates=True
    ),
)
CLUSTER_CHECKS = ()
CHECKS = HOST_CHECKS
THRESHOLDS = {"certificate_days": 120.0}
# The kubelet rotates a certificate of one year up to 36 days before it expires.
_ROTATED_DAYS = 30

_DAY_SECONDS = 86400
_ID = HOST_CHECKS[0].id
_RENEW = [playbook("renew")]
_FIXES = {
    CLIENT: Fix(
        "Renew the kubelet's client certificate: the kubelet cannot rotate an expired one.", _RENEW
    ),
    KUBEADM: Fix(
        "Renew the certificates. This restarts control plane components, one host at a time. Afterwards, replace "
        "your copies of /etc/kubernetes/admin.conf.",
        _RENEW,
    ),
    # The kubelet's serving certificate is self-signed and valid for a year. The kubelet recreates it if it is missing,
    # and no Kubernetes component verifies it.
    KUBELET: Fix("Renew the kubelet's serving certificate. This restarts the kubelet.", _RENEW),
    # The kubelet normally rotates these certificates long before they expire, so this fix looks for why it did not.
    ROTATED: Fix(
        "The kubelet should have rotated this certificate. Correct the error in its log, approve its pending "
        "certificate signing requests, and restart it.",
        [
            on_host("journalctl -u kubelet | grep -i certificate", purpose=DIAGNOSE),
            on_control_plane("kubectl get csr", purpose="To list the requests"),
            restart("kubelet", "Then"),
        ],
    ),
    LOGIN: Fix(
        "Point kubelet.conf at the client certificate that the kubelet rotates automatically.",
        [
            on_host(
                "sed -i 's,client-certificate-data:.*,client-certificate: "
                "/var/lib/kubelet/pki/kubelet-client-current.pem,; s,client-key-data:.*,client-key: "
                "/var/lib/kubelet/pki/kubelet-client-current.pem,' /etc/kubernetes/kubelet.conf"
            ),
            restart("kubelet"),
        ],
    ),
    # Neither kubeadm nor Kubespray renews a CA: every certificate that it signed would have to be reissued.
    AUTHORITY: "Rotate the CA manually, because kubeadm does not renew it. See "
    "https://kubernetes.io/docs/tasks/tls/manual-rotation-of-ca-certificates for the steps.",
    ETCD: Fix(
        "Deploy again: Kubespray issues new etcd certificates in every run, unless force_etcd_cert_refresh is false.",
        [redeploy()],
    ),
    OTHER: "Neither Kubespray nor Kubernetes issued this certificate. Renew it with the tool that issued it.",
}


@dataclass(frozen=True)
class Expiry:
    """A group of expired or soon-expiring certificates from one issuer on one host, with its message."""

    maker: str
    ended: bool
    message: str

    @property
    def fix(self) -> str:
        return _FIXES[self.maker]

    @property
    def blocks(self) -> bool:
        """Whether these certificates have expired and break the cluster, as all but the kubelet's serving one do."""
        return self.ended and self.maker != KUBELET


def ending(cluster: Cluster, host: str) -> list[Expiry]:
    """Return the host's expiring certificates, grouped by issuer and by whether they have already expired.

    An expired kubelet client certificate, which locks the kubelet out, is grouped under CLIENT.
    """
    limit = cluster.thresholds["certificate_days"]
    found: dict[tuple[str, bool, float], list[str]] = {}
    for each in (cluster.part(host, "certificates") or {"first": ()})["first"]:
        days = min(limit, _ROTATED_DAYS) if maker(each["path"]) == ROTATED else limit
        if each["not_after"] < cluster.now + days * _DAY_SECONDS:
            ended = each["not_after"] < cluster.now
            by = CLIENT if ended and each["path"].endswith(CLIENT) else maker(each["path"])
            found.setdefault((by, ended, days), []).append(_end(each))
    when = {True: "have expired", False: "expire within {:g} days"}
    return [
        Expiry(by, ended, f"Certificates {when[ended].format(days)}: {listed(ends)}.")
        for (by, ended, days), ends in found.items()
    ]


def judge(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (host, finding) for certificates that have expired or expire soon."""
    for host in cluster.hosts:
        part = cluster.part(host, "certificates")
        if part is None:
            yield host, Unknown(_ID, cluster.why_unseen(host))
        elif not part["count"]:
            yield host, Unknown(_ID, "no etcd or Kubernetes certificates were found on this host.")
        else:
            found = ending(cluster, host)
            for each in found:
                yield host, (block if each.blocks else warn)(_ID, each.message, each.fix)
            if part["unreadable"] and not found:
                why = f"these files contain no readable certificate: {listed(part['unreadable'])}."
                yield host, Unknown(_ID, why)


def _end(certificate: Mapping[str, Any]) -> str:
    return f"{certificate['path']} on {time.strftime('%Y-%m-%d', time.gmtime(certificate['not_after']))}"

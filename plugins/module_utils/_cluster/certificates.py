# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read the expiry dates and names of X.509 certificates by parsing the DER, without a crypto library."""

from __future__ import annotations

import base64
import binascii
import calendar
import glob
import ipaddress
import re
import time
from typing import Any, Iterator, Sequence

from .._host.files import text
from .._host.x509 import PEM, elements, signed_parts

# A client certificate that is embedded in a kubeconfig.
_EMBEDDED = re.compile(r"^\s*client-certificate-data:\s*(\S+)\s*$", re.MULTILINE)
_NAMED = 5

# Certificate categories, named after whatever issues and can renew the certificate. ROTATED is one that the kubelet
# renews itself, LOGIN a client certificate embedded in the kubelet's kubeconfig, and AUTHORITY a CA.
KUBEADM, KUBELET, ROTATED, LOGIN, AUTHORITY, ETCD, OTHER = (
    "kubeadm", "kubelet", "rotated", "login", "authority", "etcd", "other",
)  # fmt: skip
# The kubelet's client certificate. Once it has expired, the kubelet cannot request a new one.
CLIENT = "kubelet-client-current.pem"
_MAKERS = {
    "kubelet.crt": KUBELET,
    "kubelet.conf": LOGIN,
    **dict.fromkeys(("ca.crt", "ca.pem", "front-proxy-ca.crt"), AUTHORITY),
    **dict.fromkeys(
        (
            "apiserver.crt", "apiserver-kubelet-client.crt", "apiserver-etcd-client.crt", "front-proxy-client.crt",
            "server.crt", "peer.crt", "healthcheck-client.crt",
            "admin.conf", "super-admin.conf", "controller-manager.conf", "scheduler.conf",
        ),
        KUBEADM,
    ),
}  # fmt: skip

# The DER tags (X.690) that the parser needs.
_EXTENSIONS, _UTC_TIME, _GENERALIZED_TIME, _DNS, _IP = 0xA3, 0x17, 0x18, 0x82, 0x87
# The DER encoding of the OID 2.5.29.17 (subjectAltName).
_ALTERNATIVE_NAMES = b"\x55\x1d\x11"


class CertificateError(Exception):
    """The data is not a valid certificate."""


def maker(path: str) -> str:
    """Return the category of a certificate file (KUBEADM, KUBELET, ...), based on its name."""
    name = path.rpartition("/")[2]
    if name.endswith("-current.pem"):
        return ROTATED
    return _MAKERS.get(name, ETCD if name.endswith(".pem") else OTHER)


def of_kubernetes(kube_cert_dir: str, kube_config_dir: str, kubelet: str) -> list[str]:
    """Return glob patterns for the certificates of kubeadm and the kubelet. `kubelet` is its PKI directory."""
    return [
        f"{kube_cert_dir}/*.crt",
        f"{kube_cert_dir}/etcd/*.crt",
        f"{kube_config_dir}/*.conf",
        f"{kubelet}/*-current.pem",
        f"{kubelet}/kubelet.crt",
    ]


def collect(patterns: Sequence[str]) -> dict[str, Any]:
    """Summarize the matching files: the certificate count, the earliest expiries, and unreadable files."""
    ends, unreadable = dates(patterns)
    return {"count": len(ends), "first": ends[:_NAMED], "unreadable": unreadable[:_NAMED]}


def dates(patterns: Sequence[str]) -> tuple[list[dict[str, Any]], list[str]]:
    """Return the path and expiry of each matching file, earliest first, and the list of unreadable files.

    `not_after` is a Unix timestamp. If a file has several certificates, the earliest expiry counts.
    """
    ends: list[dict[str, Any]] = []
    unreadable: list[str] = []
    for path in sorted({path for pattern in patterns for path in glob.glob(pattern)}):
        try:
            found = [not_after(pem) for pem in pems(text(path) or "")]
        except CertificateError:
            found = []
        if found:
            ends.append({"path": path, "not_after": min(found)})
        elif not path.endswith(".conf"):
            # Only a certificate file counts as unreadable if it has no certificate. A kubeconfig (*.conf) may refer to
            # a separate file instead.
            unreadable.append(path)
    ends.sort(key=lambda end: (end["not_after"], end["path"]))
    return ends, unreadable


def pems(content: str) -> Iterator[str]:
    """The certificates in a PEM file or in a kubeconfig. Raises CertificateError."""
    yield from PEM.findall(content)
    for data in _EMBEDDED.findall(content):
        try:
            yield from PEM.findall(base64.b64decode(data, validate=True).decode("ascii", "replace"))
        except binascii.Error as exc:
            raise CertificateError("not base64") from exc


def not_after(pem: str) -> int:
    """Return a certificate's expiry as a Unix timestamp. Raises CertificateError."""
    try:
        # The fields are serial, algorithm, issuer, validity (RFC 5280 section 4.1).
        tag, date = elements(signed_parts(pem)[3][1])[1]
        layout = {_UTC_TIME: "%y%m%d%H%M%SZ", _GENERALIZED_TIME: "%Y%m%d%H%M%SZ"}[tag]
        return calendar.timegm(time.strptime(date.decode("ascii"), layout))
    except (IndexError, KeyError, ValueError) as exc:
        raise CertificateError("not X.509") from exc


def names(pem: str) -> list[str]:
    """Return the DNS names and IP addresses in a certificate's subjectAltName. Raises CertificateError."""
    try:
        tag, content = signed_parts(pem)[-1]
        for _tag, extension in elements(elements(content)[0][1]) if tag == _EXTENSIONS else ():
            parts = elements(extension)
            if parts[0][1] == _ALTERNATIVE_NAMES:
                return [
                    name.decode("ascii") if kind == _DNS else str(ipaddress.ip_address(name))
                    for kind, name in elements(elements(parts[-1][1])[0][1])
                    if kind in (_DNS, _IP)
                ]
    except (IndexError, ValueError) as exc:
        raise CertificateError("not X.509") from exc
    return []

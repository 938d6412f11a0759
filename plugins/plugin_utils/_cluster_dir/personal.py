# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Validate the request for a personal kubeconfig, and create the user's key."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from typing import NamedTuple

from .._text.outside import show, word
from .._text.words import did_you_mean, some

USER, ROLE = "k8n_kubeconfig_user", "k8n_kubeconfig_role"
DAYS, REVOKE = "k8n_kubeconfig_days", "k8n_kubeconfig_revoke"
# Kubernetes, kubeadm and Kubespray give rights to names with a colon, and to some that start with kube- or kubernetes-.
_NAME = re.compile(r"(?!kube(rnetes)?-)[a-z0-9][a-z0-9._@-]{0,63}")
_STANDARD = ("view", "edit", "admin", "cluster-admin")
# The controller manager shortens a longer time to this.
_MAX_DAYS = 365


class Wanted(NamedTuple):
    """The options of the playbook kubeconfig."""

    name: str
    role: str
    days: int
    revokes: bool

    def mistakes(self, roles: Collection[str], users: Collection[str]) -> Iterator[str]:
        """Yield the errors, given the cluster's ClusterRoles and the users that have one from this playbook."""
        if not _NAME.fullmatch(self.name):
            yield (
                f"{USER} is {show(self.name)}; expected a name such as an email address: up to 64 lower-case letters, "
                "digits and ._@-, not starting with kube- or kubernetes-."
            )
        elif self.revokes and self.name not in users:
            yield f"{USER}: {self.name} has no role to revoke. The users are: {some(map(word, users), 20) or 'none'}."
        if not self.revokes and self.role not in roles:
            yield (
                f"{ROLE}: the cluster has no ClusterRole {show(self.role)}{did_you_mean(self.role, _STANDARD) or '.'} "
                f"The standard ones are {', '.join(_STANDARD)}."
            )
        if not 0 < self.days <= _MAX_DAYS:
            yield f"{DAYS} is {self.days}; expected 1 to {_MAX_DAYS}."


def new_key(name: str) -> tuple[bytes, str]:
    """Return a private key and its certificate signing request, as PEM. The request names no group."""
    # Imported here: ansible-core requires cryptography, but ansible-test imports this file without it.
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec

    key = ec.generate_private_key(ec.SECP256R1())
    subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)])
    request = (
        x509.CertificateSigningRequestBuilder().subject_name(subject).sign(key, hashes.SHA256())
    )
    pem = serialization.Encoding.PEM
    private = key.private_bytes(
        pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    return private, request.public_bytes(pem).decode()

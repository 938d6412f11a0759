# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Parse X.509 certificates without a crypto library, and identify a CA by its public key."""

from __future__ import annotations

import base64
import hashlib
import re
from typing import Mapping, Sequence

PEM = re.compile(r"-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----", re.DOTALL)
_VERSION = 0xA0
# The position of subjectPublicKeyInfo after the version (RFC 5280, section 4.1).
_PUBLIC_KEY = 5


def ca_keys(content: str) -> list[str]:
    """Return a digest of each certificate's public key, which survives renewal. Non-PEM content is hashed whole."""
    try:
        keys = [signed_parts(pem)[_PUBLIC_KEY][1] for pem in PEM.findall(content)]
    except (IndexError, ValueError):
        keys = []
    return [hashlib.sha256(key).hexdigest() for key in keys or [content.encode()]]


def same_ca(one: Sequence[str], other: Sequence[str]) -> bool:
    """Return whether two results of ca_keys() are the same CA: the first key of either is in the other.

    Only the first certificate in a CA file signs certificates. The others are its chain, which two clusters may share,
    or a second CA during a rotation.
    """
    return any(key in other for key in one[:1]) or any(key in one for key in other[:1])


# Maps "etcd" and "kubernetes" to the ca_keys() of that CA file.
Identity = Mapping[str, Sequence[str]]


def same_cluster(one: Identity, other: Identity) -> bool | None:
    """Compare the CAs of two clusters. Return None if they have no kind of CA in common.

    One matching CA is enough, because a recovery can replace the other.
    """
    kinds = [kind for kind in one if one[kind] and other.get(kind)]
    return any(same_ca(one[kind], other[kind]) for kind in kinds) if kinds else None


def signed_parts(pem: str) -> list[tuple[int, bytes]]:
    """Return the fields of the TBSCertificate, from the serial number on. Raises ValueError, IndexError."""
    parts = elements(elements(elements(base64.b64decode(pem.split("-----")[2]))[0][1])[0][1])
    return parts[1:] if parts[0][0] == _VERSION else parts


def elements(data: bytes) -> list[tuple[int, bytes]]:
    """Return the tag and content of each DER element in `data`. Raises ValueError, IndexError."""
    found = []
    while data:
        tag, content, data = _split(data)
        found.append((tag, content))
    return found


def _split(data: bytes) -> tuple[int, bytes, bytes]:
    """Return the tag and content of the first DER element in `data`, and the bytes that follow it."""
    tag, length, start = data[0], data[1], 2
    if length & 0x80:
        start += length & 0x7F
        length = int.from_bytes(data[2:start], "big")
    if start + length > len(data):
        raise ValueError("cut off")
    return tag, data[start : start + length], data[start + length :]

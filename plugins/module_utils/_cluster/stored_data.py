# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the Kubernetes version and encryption key that an etcd database requires.

The database file is searched as raw bytes, because etcd may be down.
"""

from __future__ import annotations

import mmap
import re
from pathlib import Path
from typing import Any, Match

# Matches an encrypted value in the database file. etcd stores a key, three revision fields and the value next to each
# other, as one protobuf message.
_ENCRYPTED = re.compile(
    rb"/registry/[!-~]{1,600}([^!-~].{0,39}?)k8s:enc:(\w{1,20}):v\d:([^:]{1,200}):(.{0,44})",
    re.DOTALL,
)
_MOD_REVISION = re.compile(rb"\x10[\x80-\xff]*[\0-\x7f]\x18([\x80-\xff]*[\0-\x7f])")
_VERSION = re.compile(
    rb"/registry/configmaps/kube-system/kubeadm-config[^!-~].{0,65536}?kubernetesVersion: v(\d+)\.(\d+)\.(\d+)",
    re.DOTALL,
)
# How many bytes of an encrypted value to sample for each provider, so that a key can be tested on it: the nonce,
# secretbox's tag, and enough ciphertext to recognize the decrypted object's format.
_START_BYTES = {"secretbox": 44, "aescbc": 32, "aesgcm": 16}


def collect(database: Path) -> dict[str, Any]:
    """Return the newest Kubernetes version in the database, and a sample of its newest encrypted value.

    Only the newest count, because the file also contains old revisions. Raises OSError.
    """
    with database.open("rb") as file, mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as content:
        versions = {tuple(map(int, each)) for each in _VERSION.findall(content)}
        samples = map(
            _sample, _ENCRYPTED.finditer(content) if content.find(b"k8s:enc:") >= 0 else ()
        )
        newest = max(samples, key=lambda each: each[0], default=(0, None))[1]
        del samples  # The iterator references the mmap, which would prevent closing it.
    return {
        "data_version": ".".join(map(str, max(versions, default=()))),
        "encrypted_sample": newest,
    }


def _sample(found: Match[bytes]) -> tuple[int, dict[str, str] | None]:
    field, provider = _MOD_REVISION.match(found[1]), found[2].decode()
    revision = sum(
        (byte & 0x7F) << 7 * place for place, byte in enumerate(field[1] if field else b"")
    )
    start = found[4][: _START_BYTES.get(provider, 0)]
    return revision, {
        "provider": provider,
        "name": found[3].decode(errors="replace"),
        "start": start.hex(),
    }

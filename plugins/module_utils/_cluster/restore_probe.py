# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What a restore must know about a host before it changes anything."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from . import archive, etcd
from .recovery import free_bytes


def collect(places: etcd.Places, etcd_cert_dir: str, etcd_data_dir: str) -> dict[str, Any]:
    """The return values of the module restore_probe. Raises OSError."""
    manifest = Path(places.manifest)
    certificates = (
        (archive.ETCD, Path(etcd_cert_dir, "ca.pem")),
        (archive.ETCD, Path(places.certificates, "ca.crt")),
        (archive.KUBERNETES, places.kubernetes_ca),
    )
    return {
        "control_plane": manifest.with_name("kube-apiserver.yaml").exists(),
        "etcd": Path(places.env).exists() or bool(etcd.pod_settings(places)),
        "fingerprints": {
            kind: archive.fingerprint(path.read_bytes())
            for kind, path in certificates
            if path.is_file()
        },
        "free_bytes": free_bytes(Path(etcd_data_dir)),
    }

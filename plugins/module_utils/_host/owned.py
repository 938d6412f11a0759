# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Determine whether a process or a service belongs to a cluster. Its name is not proof."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any, Mapping

from .control_plane import ETCD_ENV
from .files import text, there

# The files that the kubelet mounts into containers. They identify a pod even if cgroupsPerQOS is off.
_POD_MOUNT = re.compile(r"/pods/[0-9a-f-]+/(?:etc-hosts|containers/)")


def in_pod(process: Path) -> bool:
    """Return whether a kubelet started the process. `process` is its directory in /proc."""
    return "kubepods" in (text(process / "cgroup", 4096) or "") or bool(
        _POD_MOUNT.search(text(process / "mountinfo") or "")
    )


def services(wants: Mapping[str, Any], root: Path) -> list[str]:
    """Return which of etcd and the kubelet Kubespray has installed as services, by their environment files."""
    config = root / (wants.get("kube_config_dir") or "/etc/kubernetes").lstrip("/")
    # The unit outlasts a deletion of /etc/kubernetes.
    unit = text(root / "etc/systemd/system/kubelet.service") or ""
    found = {
        "etcd": there(root / ETCD_ENV.lstrip("/")),
        "kubelet": there(config / "kubelet.env") or "/kubelet.env" in unit,
    }
    return [name for name, installed in found.items() if installed]

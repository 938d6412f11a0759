# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that a cluster of containers needs because of this machine's kernel and capabilities."""

from __future__ import annotations

from pathlib import Path
from typing import Any

CAP_SYS_RESOURCE = 24


def variables() -> dict[str, Any]:
    """Return the Kubespray variables that work around this machine's limits; empty on a typical modern machine."""
    made: dict[str, Any] = {}
    if not Path("/sys/fs/cgroup/cgroup.controllers").exists():
        # This machine has cgroup v1, which Kubernetes 1.35 rejects unless these two settings allow it.
        made["kubelet_config_extra_args"] = {"failCgroupV1": False}
        made["kubeadm_ignore_preflight_errors"] = ["SystemVerification"]
    if not _capabilities() >> CAP_SYS_RESOURCE & 1:
        # Without CAP_SYS_RESOURCE, containerd cannot raise a limit or lower an OOM score. So use a low open-file limit,
        # and import the drop-in file with restrict_oom_score_adj that the lab hosts provide.
        made["containerd_base_runtime_spec_rlimit_nofile"] = 20000
        made["containerd_extra_args"] = 'imports = ["/etc/containerd/conf.d/*.toml"]'
    return made


def _capabilities() -> int:
    """Return the capability bounding set of this process."""
    for line in Path("/proc/self/status").read_text(encoding="utf-8").splitlines():
        if line.startswith("CapBnd:"):
            return int(line.split()[1], 16)
    return 0

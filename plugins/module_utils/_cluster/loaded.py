# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The configuration files of the components on this host, and which of them changed after the component started."""

from __future__ import annotations

import glob
import os
import re
import time
from typing import Iterator, NamedTuple, Sequence

from .._host.control_plane import flags
from .._host.files import assignments, text
from .ask import BARE, AskError, ask, read

# The systemd units and static pods to check, in the order in which they are restarted.
UNITS = ("etcd", "etcd-events", "containerd", "crio", "kubelet")
PODS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "nginx-proxy", "haproxy")
_FILES = {
    "nginx-proxy": ["/etc/nginx/nginx.conf"],
    "haproxy": ["/etc/haproxy/haproxy.cfg"],
    "crio": ["/etc/crio/crio.conf"],
}
_CONFIG_FLAG = re.compile(r"(.+-)?(config|config-file|policy-file|token-auth-file)")
# Ignore ETCD_INITIAL_*: Kubespray rewrites them after etcd has started, and they matter only to a new member.
_ETCD_SETTING = re.compile(r"ETCD_(?!INITIAL_)")
_SLACK_SECONDS = 1.0


class Component(NamedTuple):
    """A running component. `sandbox` is the ID of its pod sandbox, or empty for a systemd unit."""

    name: str
    pid: int
    files: Sequence[str]
    sandbox: str = ""

    @property
    def changed(self) -> list[str]:
        """The configuration files that changed after the process loaded them."""
        return [path for path in self.files if _is_changed(self, path)]


def components(
    bin_dir: str, kube_config_dir: str, containerd_cfg_dir: str, timeout: float
) -> list[Component]:
    """Return the components that run on this host. Raises CommandTimeoutError."""
    own = {
        **_FILES,
        "kubelet": [f"{kube_config_dir}/kubelet-config.yaml"],
        "containerd": [f"{containerd_cfg_dir}/config.toml"],
    }
    units = (
        each._replace(files=[*each.files, *own.get(each.name, ())]) for each in _units(timeout)
    )
    return [*units, *_pods(f"{bin_dir}/crictl", kube_config_dir, timeout)]


def _units(timeout: float) -> Iterator[Component]:
    show = ["systemctl", "show", "-p", "Id,MainPID,FragmentPath,DropInPaths,EnvironmentFiles"]
    for block in read([*show, *(f"{name}.service" for name in UNITS)], timeout).split("\n\n"):
        found = assignments(block)
        name, pid = found.get("Id", "").partition(".")[0], int(found.get("MainPID") or 0)
        if pid and name in UNITS:
            # Include the drop-in directory: its mtime reveals an added or deleted drop-in.
            yield Component(
                name,
                pid,
                [*re.findall(r"/etc/\S+", block), f"/etc/systemd/system/{name}.service.d"],
            )


def _pods(crictl: str, kube_config_dir: str, timeout: float) -> Iterator[Component]:
    manifests = {
        name: path
        for name in PODS
        for path in glob.glob(f"{kube_config_dir}/manifests/{name}.y*ml")
    }
    try:
        listed = ask(
            [crictl, "ps", "--label=io.kubernetes.pod.namespace=kube-system", "-o", "json"], timeout
        )
    except AskError:
        # If the container runtime is down, report no static pods. Another check reports the runtime.
        return
    for each in sorted(listed.get("containers", ()), key=lambda each: each["metadata"]["name"]):
        name = each["metadata"]["name"]
        if name in manifests and each["labels"]["io.kubernetes.pod.name"].startswith(f"{name}-"):
            status = read([*BARE, crictl, "inspect", each["id"]], timeout)
            # The output also has the PID inside the container, which is 1, so take the largest.
            pid = max(map(int, re.findall(r'"pid": (\d+)', status)), default=0)
            files = _FILES.get(name) or [*_named_by(text(manifests[name]) or "")]
            if pid > 1:
                yield Component(name, pid, files, each["podSandboxId"])


def _named_by(manifest: str) -> Iterator[str]:
    given = flags(manifest)
    for flag, path in given.items():
        if _CONFIG_FLAG.fullmatch(flag) and given.get(f"{flag}-automatic-reload") != "true":
            yield path
            if flag == "admission-control-config-file":
                yield from re.findall(r"path: *(/\S+)", text(path) or "")


def _is_changed(component: Component, path: str) -> bool:
    """Return whether a file changed after the component loaded it.

    Compare content if the process still has the old content, otherwise use the modification time.
    """
    process = f"/proc/{component.pid}"
    try:
        if component.name.startswith("etcd") and path.endswith(".env"):
            running = assignments((text(f"{process}/environ") or "").replace("\0", "\n"))
            written = assignments(text(path) or "")
            names = filter(_ETCD_SETTING.match, written)
            return bool(running) and any(written[name] != running.get(name) for name in names)
        # If a single file is bind-mounted into the container and Ansible has replaced it on the host, the container
        # still sees the old content. Compare the two.
        if component.sandbox and not os.path.samefile(path, f"{process}/root{path}"):
            return text(path) != text(f"{process}/root{path}")
        ticks = int((text(f"{process}/stat") or "").rpartition(")")[2].split()[19])
        age = time.clock_gettime(time.CLOCK_BOOTTIME) - ticks / os.sysconf("SC_CLK_TCK")
        return 0 <= time.time() - os.stat(path).st_mtime < age - _SLACK_SECONDS
    except (IndexError, OSError):
        return False

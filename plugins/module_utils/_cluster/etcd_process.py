# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Stop and start this host's etcd member: a systemd service, or a static pod of kubeadm."""

from __future__ import annotations

import re
import time
from pathlib import Path
from typing import Sequence

from .._commands import CommandTimeoutError
from .._host.files import text
from . import etcd, service
from .ask import do, failure, output
from .static_pod import exit_message
from .waiting import wait_until_ok

_ASK_SECONDS = 10.0
# The systemd drop-in that makes etcd join an existing cluster. It is under /run, so that it disappears at reboot and
# Kubespray's files stay unchanged.
_DROP_IN = Path("/run/systemd/system/etcd.service.d/k8n-join.conf")
_TEMPORARY = "# Temporary: k8n.cluster is joining this member to etcd.\n"
# The pause after removing the manifest, before checking that the pod has stopped: the kubelet may just be starting it.
_SETTLE_SECONDS = 3.0


class RecoveryError(Exception):
    """A step of the etcd recovery failed."""


class Service:
    """An etcd member that runs as a systemd service (etcd_deployment_type: host)."""

    def __init__(self, timeout: float) -> None:
        self._timeout = timeout

    def stop(self) -> bool:
        """Stop etcd. Return True if it was running or starting."""
        try:
            was = service.state("etcd.service", _ASK_SECONDS)
        except CommandTimeoutError:
            was = None
        do(["systemctl", "stop", "etcd"], RecoveryError)
        return was not in ("inactive", "failed")

    def start(self) -> None:
        """Start etcd. systemctl returns once the member serves requests."""
        try:
            output(["systemctl", "start", "etcd"], self._timeout, "systemctl", RecoveryError)
        except RecoveryError as exc:
            raise RecoveryError("etcd has not started. Fix the error in the etcd journal") from exc

    def join_cluster(self, peers: Sequence[str]) -> None:
        """Start a member without data, joining the existing cluster of `peers` (NAME=URL each)."""
        env = _DROP_IN.with_suffix(".env")
        env.parent.mkdir(parents=True, exist_ok=True)
        try:
            env.write_text(
                f"ETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER={','.join(peers)}\n",
                encoding="utf-8",
            )
            _DROP_IN.write_text(f"[Service]\nEnvironmentFile={env}\n", encoding="utf-8")
            do(["systemctl", "daemon-reload"], RecoveryError)
            self.start()
        finally:
            _DROP_IN.unlink(missing_ok=True)
            env.unlink(missing_ok=True)
            do(["systemctl", "daemon-reload"], RecoveryError)


class StaticPod:
    """An etcd member that runs as a static pod (etcd_deployment_type: kubeadm), with the interface of Service.

    For any other `component`, only stop() and resume() apply.
    """

    def __init__(self, places: etcd.Places, timeout: float, component: str = "etcd") -> None:
        self._places, self._timeout = places, timeout
        self._bin = str(Path(places.etcdctl).parent)
        self._component = component
        self._manifest = Path(places.manifest).with_name(f"{component}.yaml")
        self._stopped = places.stopped_manifest.with_name(f"{component}.yaml.stopped")

    def stop(self) -> bool:
        content = text(self._manifest)
        if content and content.startswith(_TEMPORARY) and self._stopped.exists():
            self._manifest.unlink()
        elif content:
            self._manifest.replace(self._stopped)
        if content:
            time.sleep(_SETTLE_SECONDS)
        wait_until_ok(self._still_running, self._timeout, RecoveryError)
        return bool(content)

    def resume(self) -> None:
        """Undo stop(), without waiting."""
        if self._stopped.exists():
            self._stopped.replace(self._manifest)

    def start(self) -> None:
        self.resume()
        wait_until_ok(self._not_serving, self._timeout, RecoveryError)

    def join_cluster(self, peers: Sequence[str]) -> None:
        self.stop()
        content = self._stopped.read_text(encoding="utf-8")
        content = re.sub(r"(?m)^ *- --initial-cluster-state=.*\n", "", content)
        content = re.sub(
            r"(?m)^( *- --initial-cluster)=.*",
            lambda flag: f"{flag[1]}={','.join(peers)}\n{flag[1]}-state=existing",
            content,
        )
        # Write to a dotfile and rename it. The kubelet ignores dotfiles, so it never reads a partial manifest.
        hidden = self._manifest.with_name(f".{self._manifest.name}")
        hidden.touch(0o600)
        hidden.write_text(_TEMPORARY + content, encoding="utf-8")
        hidden.replace(self._manifest)
        wait_until_ok(self._not_serving, self._timeout, RecoveryError)
        # Restart with the original manifest: once etcd has data, it ignores --initial-cluster and
        # --initial-cluster-state. The member is still a learner, so the restart cannot break quorum.
        self.stop()
        self.start()

    def _still_running(self) -> str | None:
        running = sandboxes(self._bin, "--state=ready", component=self._component)
        try:
            if running:
                do([f"{self._bin}/crictl", "stopp", *running], RecoveryError)
        except RecoveryError as exc:
            return str(exc)
        return f"the {self._component} pod is still running" if running else None

    def _not_serving(self) -> str | None:
        tls = etcd.login(etcd.pod_settings(self._places), self._places.certificates) or ()
        error = failure([self._places.etcdctl, *tls, "endpoint", "status"], _ASK_SECONDS)
        return error and (
            f"the etcd pod is not serving ({exit_message('etcd') or 'it has no log'}). "
            "Check that the kubelet is running"
        )


def sandboxes(bin_dir: str, *filters: str, component: str = "etcd") -> list[str]:
    """The sandbox IDs of a static pod of kubeadm."""
    labels = [f"--label=component={component}", "--label=tier=control-plane"]
    argv = [f"{bin_dir}/crictl", "pods", "--namespace=kube-system", *labels, *filters, "-q"]
    return do(argv, RecoveryError).split()

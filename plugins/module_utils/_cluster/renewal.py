# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Renew this host's expiring certificates, and restart the components that load them only at startup."""

from __future__ import annotations

import base64
import re
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Mapping, Sequence

from .._host.files import text
from . import restarts
from .ask import do
from .certificates import CLIENT, KUBEADM, KUBELET, dates, maker, of_kubernetes
from .waiting import api_server_error, wait_until_ok

_DAY_SECONDS = 86400
# Matches the client certificate and key in a kubeconfig, which are the only parts that a renewal changes.
_LOGIN = re.compile(r"client-(certificate|key)-data: (\S+)")


class RenewalError(Exception):
    """A certificate could not be renewed."""


@dataclass(frozen=True)
class Places:
    """Kubespray's paths. `login` is root's kubeconfig, and `kubelet` is the kubelet's PKI directory."""

    bin_dir: str = "/usr/local/bin"
    kube_config_dir: str = "/etc/kubernetes"
    kube_cert_dir: str = "/etc/kubernetes/ssl"
    kubelet: str = "/var/lib/kubelet/pki"
    login: str = "/root/.kube/config"


def ending(places: Places, days: float) -> dict[str, int]:
    """Map each certificate file that expires within `days`, and that this host can renew, to its expiry time."""
    until = time.time() + days * _DAY_SECONDS
    return {path: end for path, end in _ends(places).items() if end < until}


def renew(places: Places, days: float, timeout: float) -> list[str]:
    """Renew the certificates that expire within `days`, and return their paths.

    `timeout` is the seconds to wait for a restarted component. Raises RenewalError.
    """
    before = ending(places, days)
    makers = {maker(path) for path in before}
    if KUBEADM in makers:
        _control_plane(places, before, timeout)
    if KUBELET in makers:
        _kubelet(places, timeout)
    manifests = Path(places.kube_config_dir, "manifests")
    # If kubeadm runs etcd and the certificates had already expired, do not wait for the API server. etcd has no quorum
    # until the other hosts are renewed too, so the API server cannot respond yet.
    has_ended = any(end < time.time() for path, end in before.items() if maker(path) == KUBEADM)
    if has_ended and (manifests / "etcd.yaml").exists():
        return [*before]
    # Wait for this API server even if nothing changed: an earlier run may have timed out while it was restarting, and
    # the playbook restarts the next host's API server as soon as this returns.
    if manifest := text(manifests / "kube-apiserver.yaml"):
        wait_until_ok(
            lambda: api_server_error(places.bin_dir, places.kube_config_dir, manifest),
            timeout,
            RenewalError,
        )
    return [*before]


def is_locked_out(places: Places) -> bool:
    """Return whether the kubelet's client certificate has expired, so that it cannot request a new one."""
    ends, _unreadable = dates([f"{places.kubelet}/{CLIENT}"])
    return any(each["not_after"] < time.time() for each in ends)


def install_kubelet_certificate(places: Places, kubeconfig: str) -> None:
    """Install this kubeconfig's client certificate and key for the kubelet, and restart it.

    Raises RenewalError and OSError.
    """
    found = dict(_LOGIN.findall(kubeconfig))
    try:
        pair = b"".join(base64.b64decode(found[each]) for each in ("certificate", "key"))
    except (KeyError, ValueError) as exc:
        raise RenewalError("the kubeconfig lacks a client certificate or key") from exc
    # Write to the symlink's target: the kubelet rotates the certificate only if the path remains a symlink.
    restarts.replace(Path(places.kubelet, CLIENT).resolve(), pair.decode("ascii", "replace"))
    _do(["systemctl", "restart", "kubelet"])


def _ends(places: Places) -> dict[str, int]:
    patterns = of_kubernetes(places.kube_cert_dir, places.kube_config_dir, places.kubelet)
    return {
        each["path"]: each["not_after"]
        for each in dates(patterns)[0]
        if maker(each["path"]) in (KUBEADM, KUBELET)
    }


def _control_plane(places: Places, before: Mapping[str, int], timeout: float) -> None:
    admin, login = Path(places.kube_config_dir, "admin.conf"), Path(places.login)
    # Update root's kubeconfig only if it is a copy of admin.conf. One with other clusters belongs to the user.
    is_copy = _LOGIN.sub("", text(login) or "none") == _LOGIN.sub("", text(admin) or "")
    # Before renewing, check that the kubelet runs, since it must restart the pods. Otherwise they would keep using the
    # old certificates, and a later run would see only the new files and do nothing.
    try:
        _do(["systemctl", "is-active", "kubelet"])
    except RenewalError as exc:
        raise RenewalError(
            "the kubelet is not running, so the API server could not be restarted. Fix the error in the "
            "kubelet journal"
        ) from exc
    restarts.pods(places.bin_dir, RenewalError)
    old = _ends(places)
    kubeadm = f"{places.bin_dir}/kubeadm"
    said = _do([kubeadm, "certs", "renew", "all", f"--cert-dir={places.kube_cert_dir}"])
    new = _ends(places)
    # Restart even after a partial renewal: the renewed certificates no longer expire soon, so a later run would not
    # restart the pods.
    if new != old:
        if is_copy:
            login.write_bytes(admin.read_bytes())
        # List the pods to restart after the renewal, not before: a pod that started during it has the old certificates
        # too.
        pods = restarts.pods(places.bin_dir, RenewalError)
        wait_until_ok(
            lambda: restarts.not_stopped(places.bin_dir, pods, "the old certificates"),
            timeout,
            RenewalError,
        )
    same = [path for path in before if maker(path) == KUBEADM and new.get(path) == before[path]]
    if same:
        why = [line for line in said.splitlines() if "can't be renewed" in line] or [
            "no reason given"
        ]
        raise RenewalError(f"kubeadm did not renew {', '.join(same)}: {why[0][:300]}")


def _kubelet(places: Places, timeout: float) -> None:
    """Delete the kubelet's self-signed serving certificate, and restart the kubelet.

    The kubelet creates a new one, unless it has a certificate signed by the cluster, which it uses instead.
    """
    certificate = Path(places.kubelet, "kubelet.crt")
    for path in (certificate, certificate.with_suffix(".key")):
        path.unlink(missing_ok=True)
    _do(["systemctl", "restart", "kubelet"])
    used = (certificate, certificate.with_name("kubelet-server-current.pem"))
    wait_until_ok(
        lambda: (
            None if any(map(Path.exists, used)) else f"the kubelet has not created {certificate}"
        ),
        timeout,
        RenewalError,
    )


def _do(argv: Sequence[str]) -> str:
    return do(argv, RenewalError)

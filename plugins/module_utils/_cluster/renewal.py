# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Certificates that end soon are made again on this host, and what reads them only at its start is started again."""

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
from .waiting import api_server_ill, until_well

_DAY_SECONDS = 86400
# What two copies of a kubeconfig may differ in: one of them was renewed.
_LOGIN = re.compile(r"client-(certificate|key)-data: (\S+)")


class RenewalError(Exception):
    """What was not done, and why."""


@dataclass(frozen=True)
class Places:
    """Where Kubespray has put things; login is the kubeconfig of root, and kubelet has the kubelet's certificates."""

    bin_dir: str = "/usr/local/bin"
    kube_config_dir: str = "/etc/kubernetes"
    kube_cert_dir: str = "/etc/kubernetes/ssl"
    kubelet: str = "/var/lib/kubelet/pki"
    login: str = "/root/.kube/config"


def ending(places: Places, days: float) -> dict[str, int]:
    """The files whose certificates end within so many days and can be made again here, with their ends."""
    until = time.time() + days * _DAY_SECONDS
    return {path: end for path, end in _ends(places).items() if end < until}


def renew(places: Places, days: float, timeout: float) -> list[str]:
    """Make those again; returns their paths. What is started again has timeout seconds to come. Raises RenewalError."""
    before = ending(places, days)
    makers = {maker(path) for path in before}
    if KUBEADM in makers:
        _control_plane(places, before, timeout)
    if KUBELET in makers:
        _kubelet(places, timeout)
    manifests = Path(places.kube_config_dir, "manifests")
    # Members of kubeadm's etcd whose certificates have ended need each other: until all are done no API server answers.
    has_ended = any(end < time.time() for path, end in before.items() if maker(path) == KUBEADM)
    if has_ended and (manifests / "etcd.yaml").exists():
        return [*before]
    # Also where nothing was to be done: an earlier run may have given up here, and the next host's restarts after this.
    if manifest := text(manifests / "kube-apiserver.yaml"):
        until_well(
            lambda: api_server_ill(places.bin_dir, places.kube_config_dir, manifest),
            timeout,
            RenewalError,
        )
    return [*before]


def is_locked_out(places: Places) -> bool:
    """Whether the certificate that the kubelet logs in with has ended: then it cannot ask for another one."""
    ends, _unreadable = dates([f"{places.kubelet}/{CLIENT}"])
    return any(each["not_after"] < time.time() for each in ends)


def let_in(places: Places, kubeconfig: str) -> None:
    """Give the kubelet the certificate and the key of this kubeconfig, and restart it. Raises RenewalError, OSError."""
    found = dict(_LOGIN.findall(kubeconfig))
    try:
        pair = b"".join(base64.b64decode(found[each]) for each in ("certificate", "key"))
    except (KeyError, ValueError) as exc:
        raise RenewalError("the kubeconfig lacks a client certificate or key") from exc
    # The kubelet renews it later only if it stays a link.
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
    # One that has other clusters, too, is its owner's.
    is_copy = _LOGIN.sub("", text(login) or "none") == _LOGIN.sub("", text(admin) or "")
    # First: what cannot be restarted would go on with the old ones, and later nothing would tell that it must be.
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
    # Also where some could not be renewed: the others no longer end soon, so no later run would do it.
    if new != old:
        if is_copy:
            login.write_bytes(admin.read_bytes())
        # Only now: one that has started meanwhile has the old ones, too.
        pods = restarts.pods(places.bin_dir, RenewalError)
        until_well(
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
    """It makes them where they are missing, unless the cluster has signed it another one, which it then uses."""
    certificate = Path(places.kubelet, "kubelet.crt")
    for path in (certificate, certificate.with_suffix(".key")):
        path.unlink(missing_ok=True)
    _do(["systemctl", "restart", "kubelet"])
    used = (certificate, certificate.with_name("kubelet-server-current.pem"))
    until_well(
        lambda: (
            None if any(map(Path.exists, used)) else f"the kubelet has not created {certificate}"
        ),
        timeout,
        RenewalError,
    )


def _do(argv: Sequence[str]) -> str:
    return do(argv, RenewalError)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Collect the state of one host of a deployed cluster, running all probes concurrently."""

from __future__ import annotations

import os
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Callable, Sequence, TypeVar

from .._host import failures, processes
from .._host.control_plane import ETCD_ENV
from . import (
    as_client,
    certificates,
    components,
    config_maps,
    dns,
    etcd,
    images,
    kubelet,
    kubernetes,
    last_snapshot,
    loaded,
    maintenance,
    registries,
    restore_probe,
    service,
    settings,
    stored_versions,
    sysctl,
    system_objects,
    system_pods,
    trial_load,
)
from .ask import ask_all

T = TypeVar("T")

_DNS_SECONDS = 2.0
_PAUSE_SECONDS = 3.0
_ETCD_START_SECONDS = 45
# Shorter than the wait for pods, because a member may be down throughout an operation that verifies many times.
_ETCD_RETRY_SECONDS = 30
# The keys of the result. "clock" is the host's own time at the start of the probe.
PARTS = (
    "etcd",
    "kubernetes",
    "kubelet",
    "registries",
    "dns",
    "certificates",
    "sysctl",
    "settings",
    "clock",
    "control_plane",
    "not_enabled",
    "installed",
    "pause_image",
    "not_loaded",
    "config_maps",
    "stored_versions",
    "objects",
    "log_errors",
    "static_pods",
    "api_address",
    "anonymous_status",
    "last_snapshot",
    "reboot_required",
    "failures",
)


@dataclass(frozen=True)
class Wanted:
    """The probe's options: the host's inventory roles and Kubespray's paths. Times are in seconds."""

    name: str
    etcd: bool
    control_plane: bool
    node: bool
    etcd_cert_dir: str
    sysctl_file: str
    container_manager: str
    containerd_cfg_dir: str
    timeout: float
    wait: float
    bin_dir: str
    kube_config_dir: str
    kube_cert_dir: str
    namespaces: Sequence[str] = ()
    api_url: str = ""
    tries_anonymous: bool = False


def collect(wanted: Wanted) -> dict[str, Any]:
    """Run the probes. A part that does not apply to this host is None."""
    # Read the clock first, because the probes below may take a while.
    now = int(time.time())
    wait = wanted.wait
    units = kubelet.units(wanted.container_manager) if wanted.node else []
    units += ["etcd.service", "etcd-events.service"] if wanted.etcd else []
    parts: dict[str, Callable[[], Any]] = {
        "certificates": lambda: certificates.collect(_patterns(wanted)),
        "sysctl": lambda: sysctl.collect(wanted.sysctl_file),
        "settings": lambda: _settings(wanted),
        "clock": lambda: now,
        "installed": lambda: restore_probe.collect(vars(wanted)),
        "not_loaded": lambda: _not_loaded(wanted),
        "last_snapshot": lambda: last_snapshot.read(wanted.kube_config_dir),
        "reboot_required": lambda: maintenance.reboot_required(Path("/")),
        "not_enabled": lambda: service.not_enabled(units, wanted.timeout),
    }
    if wanted.etcd:
        places = etcd.Places(
            f"{wanted.bin_dir}/etcdctl",
            certificates=f"{wanted.kube_cert_dir}/etcd",
            manifest=f"{wanted.kube_config_dir}/manifests/etcd.yaml",
        )
        parts["etcd"] = lambda: _etcd(places, wanted.timeout, wait)
    if wanted.control_plane:
        there = kubernetes.Places.of(vars(wanted))
        parts["kubernetes"] = lambda: settle(
            lambda: kubernetes.collect(there, wanted.timeout, wanted.namespaces), _is_settled, wait
        )
        if os.path.exists(there.kubectl) and os.path.exists(there.kubeconfig):
            parts["config_maps"] = lambda: _config_maps(there, wanted.timeout)
            parts["stored_versions"] = lambda: stored_versions.collect(there, wanted.timeout)
            parts["objects"] = lambda: system_objects.collect(there, wanted.timeout)
            parts["control_plane"] = lambda: settle(
                lambda: components.collect(there, wanted.timeout), components.settled, wait
            )
            if wanted.api_url:
                parts["api_address"] = lambda: settle(
                    lambda: as_client.shared_address(there, wanted.api_url, wanted.timeout),
                    lambda found: not (found["error"] and found["has_kube_vip"]),
                    wait,
                )
            if wanted.tries_anonymous:
                parts["anonymous_status"] = lambda: as_client.anonymous_status(
                    there, wanted.timeout
                )
    if wanted.node:
        parts["pause_image"] = lambda: images.pause_image(
            f"{wanted.bin_dir}/crictl", wanted.timeout
        )
        parts["log_errors"] = system_pods.lasting_errors
        parts["static_pods"] = lambda: system_pods.static(
            f"{wanted.bin_dir}/crictl", wanted.timeout
        )
        config = f"{wanted.kube_config_dir}/kubelet-config.yaml"
        here = kubelet.Places(
            f"{wanted.kube_config_dir}/kubelet.conf", config, wanted.container_manager
        )
        parts["dns"] = lambda: settle(lambda: dns.collect(config, _DNS_SECONDS), _answers, wait)
        parts["kubelet"] = lambda: settle(
            lambda: kubelet.collect(here, wanted.name, wanted.timeout), _reaches_api_server, wait
        )
        parts["registries"] = lambda: registries.collect(
            f"{wanted.containerd_cfg_dir}/certs.d", f"{wanted.bin_dir}/crictl", wanted.timeout
        )
    with ThreadPoolExecutor(len(parts)) as pool:
        futures = {name: pool.submit(call) for name, call in parts.items()}
    errors = {name: error for name, future in futures.items() if (error := future.exception())}
    found = {name: future.result() for name, future in futures.items() if name not in errors}
    found["failures"] = [
        {"part": name, "reason": failures.describe(error)} for name, error in errors.items()
    ]
    return {name: found.get(name) for name in PARTS}


def settle(ask: Callable[[], T], is_settled: Callable[[T], bool], seconds: float) -> T:
    """Call `ask` at least once, until `is_settled` accepts its result or `seconds` pass. Return the last result."""
    deadline = time.monotonic() + seconds
    while True:
        found = ask()
        if is_settled(found) or time.monotonic() + _PAUSE_SECONDS > deadline:
            return found
        time.sleep(_PAUSE_SECONDS)


def _etcd(places: etcd.Places, timeout: float, wait: float) -> dict[str, Any]:
    """Query this host's member, and give one that is only starting the time to join its peers.

    With `wait`, repeat a failed query too, so that one slow response does not fail a change.
    """
    proc = Path("/proc")
    ages = (processes.seconds(pid, proc) for pid, _line in processes.commands("etcd", proc))
    left = _ETCD_START_SECONDS - min(
        (age for age in ages if age is not None), default=_ETCD_START_SECONDS
    )
    answers = []

    def query() -> dict[str, Any]:
        answers.append(etcd.collect(places, timeout))
        return answers[-1]

    def has_started(found: dict[str, Any]) -> bool:
        is_starting = found["configured"] and found["service"] in ("activating", "active", None)
        return not is_starting or (found["status"] or {}).get("leader", "0") != "0"

    def is_settled(found: dict[str, Any]) -> bool:
        if not found["configured"]:
            return True
        has_failed = found["errors"] or any(each["error"] for each in found["health"] or ())
        return has_started(found) and not (wait and has_failed)

    found = settle(query, is_settled, max(left, min(wait, _ETCD_RETRY_SECONDS)))
    has_just_started = left > 0 and not has_started(answers[0]) and has_started(found)
    return {**found, "has_just_started": True} if has_just_started else found


def _is_settled(found: dict[str, Any]) -> bool:
    # If kubectl or the kubeconfig is missing, waiting will not help.
    return bool(found["missing"]) or kubernetes.settled(found)


def _reaches_api_server(found: dict[str, Any]) -> bool:
    # Return False, so that the probe is retried, if the kubelet's API request got no response. Kubespray's node-local
    # load balancer rechecks the API servers only every 15 s, so the failure may be temporary.
    return found["login"] is None or found["login"]["status"] is not None


def _answers(found: dict[str, Any] | None) -> bool:
    return found is None or all(answer["error"] is None for answer in found["answers"])


def _not_loaded(wanted: Wanted) -> list[dict[str, str]]:
    running = loaded.components(
        wanted.bin_dir, wanted.kube_config_dir, wanted.containerd_cfg_dir, wanted.timeout
    )
    found = []
    for each in running:
        changed = each.changed
        error = trial_load.error(each, wanted.timeout) if changed else ""
        rejected = {"error": error} if error else {}
        found += [{"component": each.name, "source": path, **rejected} for path in changed]
    return found


def _config_maps(places: kubernetes.Places, timeout: float) -> list[dict[str, str]] | None:
    found = ask_all({"stale": lambda: config_maps.not_loaded(places, timeout)})["stale"]
    return (
        None
        if found is None
        else [{"component": name, "source": each} for name, each in found.items()]
    )


def _settings(wanted: Wanted) -> list[dict[str, str]]:
    """Collect the settings that Kubespray has written on this host, except those that other probes cover."""
    files = [
        f"{wanted.kube_config_dir}/kubelet-config.yaml",
        f"{wanted.kube_config_dir}/kubelet.env",
        f"{wanted.containerd_cfg_dir}/config.toml",
        ETCD_ENV,
        wanted.sysctl_file,
        *settings.static_pods(wanted.kube_config_dir),
    ]
    certs = [
        f"{wanted.kube_cert_dir}/apiserver.crt",
        f"{wanted.kube_cert_dir}/etcd/server.crt",
        f"{wanted.etcd_cert_dir}/member-{wanted.name}.pem",
    ]
    return settings.collect(files, certs, wanted.bin_dir, wanted.timeout)


def _patterns(wanted: Wanted) -> list[str]:
    """Return glob patterns for this host's own certificates.

    An etcd member's directory also holds the certificates of other members, including removed ones.
    """
    own = [
        f"{wanted.etcd_cert_dir}/{kind}-{wanted.name}.pem" for kind in ("member", "admin", "node")
    ]
    return [
        f"{wanted.etcd_cert_dir}/ca.pem",
        *own,
        *certificates.of_kubernetes(
            wanted.kube_cert_dir, wanted.kube_config_dir, "/var/lib/kubelet/pki"
        ),
    ]

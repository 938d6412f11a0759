# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run a node's probes concurrently, and retry failed ones until they pass or time runs out."""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import cached_property
from typing import Any, Callable, Mapping, Sequence
from urllib.parse import quote

from .._host.files import text
from . import clients, kinds, objects, pod
from .api import Api, ApiError, describe

# The number of attempts per round for the probes that are load-balanced, since a single attempt could miss one broken
# backend. All attempts of a round must pass.
_ATTEMPTS = {
    kinds.SERVICE: 12,
    kinds.API: 12,
    kinds.DNS_UDP: 12,
    kinds.DNS_TCP: 12,
    kinds.NODE_PORT: 3,
    kinds.OWN_NODE_PORT: 3,
    kinds.HOST_TO_SERVICE: 3,
}
_THREADS = 64
# The timeouts of the first three rounds, which a failing probe always gets. Any further rounds use the last value. The
# first is short, because a connection that starts before kube-proxy has programmed a new Service never succeeds.
_TIMEOUTS = (1.0, 2.0, 5.0)

Probe = Mapping[str, Any]


@dataclass
class Node:
    """The node from which probes are sent. `pid` is the test pod's, or None if only host probes run."""

    pid: int | None
    namespace: str
    nonce: bytes
    kube_config_dir: str

    @cached_property
    def _resolver(self) -> tuple[list[str], str | None]:
        content = text(f"/proc/{self.pid}/root/etc/resolv.conf")
        if content is None:
            raise pod.PodError("cannot read /etc/resolv.conf of the test pod")
        return clients.resolver(content, self.namespace)

    @cached_property
    def _api(self) -> Api:
        return Api(self.kube_config_dir)

    def attempt(self, probe: Probe, timeout: float) -> str | None:
        """Run one probe, and return an error message or None. Raises PodError.

        A pod probe leaves the calling thread in the pod's network namespace.
        """
        if self.pid and probe["kind"] not in kinds.ON_HOST:
            pod.enter(self.pid)
        try:
            return self._send(probe, timeout)
        except (OSError, ApiError) as exc:
            return describe(exc, timeout)

    def _send(self, probe: Probe, timeout: float) -> str | None:
        kind, address, port = probe["kind"], probe["address"], probe["port"]
        if kind == kinds.KUBELET:
            log = f"namespaces/{self.namespace}/pods/{quote(probe['pod'], safe='')}/log?container={objects.NAME}"
            path = log if probe["pod"] else f"nodes/{quote(address, safe='')}/proxy/healthz"
            self._api.request("GET", f"/api/v1/{path}", timeout=timeout)
            return None
        if kind in (kinds.DNS_UDP, kinds.DNS_TCP):
            return self._resolve(address, kind == kinds.DNS_TCP, timeout)
        if kind == kinds.API:
            return clients.https(address, port, timeout)
        if kind == kinds.STREAM:
            return clients.echo(address, port, self.nonce, timeout, clients.STREAM_BYTES)
        if kind in (kinds.LOSS, kinds.MTU):
            return (clients.burst if kind == kinds.LOSS else clients.full_size)(
                address, port, self.nonce, timeout
            )
        return clients.echo(address, port, self.nonce, timeout)

    def _resolve(self, expected: str, over_tcp: bool, timeout: float) -> str | None:
        """Resolve the test Service's name, falling back to the next server as a pod's resolver does."""
        servers, suffix = self._resolver
        if suffix is None:
            return "the pod's /etc/resolv.conf has no cluster DNS (clusterDNS and clusterDomain of the kubelet)"
        errors = []
        for server in servers:
            try:
                error = clients.lookup(
                    server, f"{objects.NAME}.{suffix}", expected, over_tcp, timeout
                )
            except OSError as exc:
                error = describe(exc, timeout)
            if error is None:
                return None
            errors.append(f"{server}: {error}")
        return "; ".join(errors)


def run(
    probes: Sequence[Probe], attempt: Callable[[Probe, float], str | None], patience: float
) -> list[dict[str, Any]]:
    """Run the probes, and repeat the failed ones in rounds for up to `patience` seconds.

    Return the outcome of each probe's last round, in order: the numbers of attempts and of failures, and one error.
    """
    results: list[dict[str, Any]] = [{} for _probe in probes]
    pending = dict(enumerate(probes))
    deadline = time.monotonic() + patience
    rounds = 0
    # Two pools, because a thread that has entered the pod's network stays there.
    with ThreadPoolExecutor(_THREADS) as on_host, ThreadPoolExecutor(_THREADS) as in_pod:
        while pending and (rounds < len(_TIMEOUTS) or time.monotonic() < deadline):
            # Pause longer after each round, to limit the number of rounds: with many, an intermittent fault would pass
            # by luck.
            time.sleep(max(0.0, min((2**rounds - 1) / 4, deadline - time.monotonic())))
            timeout = _TIMEOUTS[min(rounds, len(_TIMEOUTS) - 1)]
            started = {
                number: [
                    (on_host if probe["kind"] in kinds.ON_HOST else in_pod).submit(
                        attempt, probe, timeout
                    )
                    for _each in range(_ATTEMPTS.get(probe["kind"], 1))
                ]
                for number, probe in pending.items()
            }
            for number, futures in started.items():
                errors = [
                    error for error in (future.result() for future in futures) if error is not None
                ]
                results[number] = {
                    "attempts": len(futures),
                    "failed": len(errors),
                    "error": "".join(errors[:1]),
                }
                if not errors:
                    del pending[number]
            rounds += 1
    return results

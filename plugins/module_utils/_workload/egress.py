# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Compare what the test pod reaches outside the cluster with what its host reaches.

The only destinations are the host's own name servers and the registry of the pause image.
"""

from __future__ import annotations

import ipaddress
import re
import socket
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Callable, Iterator, NamedTuple
from urllib.parse import urlsplit

from .._cluster import dns, registries
from .._dns_query import ask
from .._host import reference
from .._host.files import text
from . import pod

_HOST_SECONDS, _POD_SECONDS = 1.0, 3.0
_MAX_SERVERS = 2


class Destination(NamedTuple):
    """An egress target, with a probe for the host and one for the pod. Both take a timeout and raise OSError."""

    name: str
    from_host: Callable[[float], None]
    from_pod: Callable[[float], None]


def compare(pid: int, image: str, kube_config_dir: str) -> list[dict[str, str]]:
    """Return the pod's error ("" on success) for each destination that the host reaches. Raises PodError."""

    def attempt(destination: Destination) -> dict[str, str] | None:
        if _error(destination.from_host, _HOST_SECONDS):
            return None
        # Use a separate thread, because a thread that enters the pod's network namespace stays in it.
        with ThreadPoolExecutor(1) as in_pod:
            in_pod.submit(pod.enter, pid).result()
            once = partial(in_pod.submit, _error, destination.from_pod, _POD_SECONDS)
            return {"destination": destination.name, "error": once().result() and once().result()}

    with ThreadPoolExecutor(4) as pool:
        return [*filter(None, pool.map(attempt, _destinations(image, kube_config_dir)))]


def _destinations(image: str, kube_config_dir: str) -> Iterator[Destination]:
    config = text(f"{kube_config_dir}/kubelet-config.yaml") or ""
    own, path = dns.servers(config), re.search(r'^resolvConf: *"?([^"\s]+)', config, re.MULTILINE)
    listed = re.findall(
        r"^nameserver\s+(\S+)", text(path[1] if path else "/etc/resolv.conf") or "", re.MULTILINE
    )
    servers = [each for each in listed if each not in own and _is_remote(each)][:_MAX_SERVERS]
    for server in servers:
        yield Destination(f"the name server {server}", *[partial(_connect, server, 53)] * 2)
    if not (parsed := reference.parse(image)):
        return
    mirrors = registries.read(text(f"/etc/containerd/certs.d/{parsed.registry}/hosts.toml") or "")
    url = urlsplit(mirrors[0][0] if mirrors else f"https://{parsed.registry}")
    address = name = url.hostname or ""
    # To resolve the registry's name, also consider the host's local DNS servers, which pods cannot use. Find one that
    # responds first, because the system resolver has no timeout.
    resolvers = [each for each in dict.fromkeys([*servers, *listed]) if each not in own][
        :_MAX_SERVERS
    ]
    working = (
        each for each in resolvers if not _error(partial(_resolve, each, name), _HOST_SECONDS)
    )
    if not _is_remote(name) and own and (resolver := next(working, "")):
        yield Destination(
            f"the name {name}", partial(_resolve, resolver, name), partial(_resolve, own[0], name)
        )
        try:
            address = socket.gethostbyname(name)
        except OSError:
            return
    if _is_remote(address):
        port = url.port or (80 if url.scheme == "http" else 443)
        yield Destination(f"the registry {name}:{port}", *[partial(_connect, address, port)] * 2)


def _is_remote(address: str) -> bool:
    """Return whether this is a remote IPv4 address. IPv6 is excluded: pods often lack it even if the host has it."""
    try:
        found = ipaddress.IPv4Address(address)
    except ValueError:
        return False
    return not (found.is_loopback or found.is_link_local)


def _connect(address: str, port: int, timeout: float) -> None:
    socket.create_connection((address, port), timeout).close()


def _resolve(server: str, name: str, timeout: float) -> None:
    if error := ask(server, name, timeout):
        raise OSError(error)


def _error(attempt: Callable[[float], None], timeout: float) -> str:
    try:
        attempt(timeout)
    except OSError as exc:
        return str(exc.strerror or exc)[:200]
    return ""

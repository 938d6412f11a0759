# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Inspect this node: the kubelet, the container runtime, the kubelet's API access and the pod CIDR."""

from __future__ import annotations

import base64
import binascii
import http.client
import json
import os
import re
import socket
import ssl
from dataclasses import dataclass
from typing import Any, Iterator, Mapping
from urllib.parse import urlsplit

from .._evidence import logs
from .._host.files import text
from .ask import read
from .service import state
from .tls import trusting

_MAX_FILE = 262144
_MAX_TEXT = 200
_MAX_BRIDGES = 5
_HEALTH_SECONDS = 3.0
_HEALTHZ = re.compile(r"^healthzPort:\s*[\"']?(\d+)[\"']?\s*$", re.MULTILINE)
_HEALTHZ_PORT = 10248
_HEALTHZ_ADDRESS = re.compile(r"^healthzBindAddress:\s*[\"']?([^\s\"']+)", re.MULTILINE)
_UNITS = {
    "containerd": ("containerd.service",),
    "crio": ("crio.service",),
    "docker": ("docker.service", "cri-dockerd.service"),
}
# The bridges that CNI plugins configure from .spec.podCIDR: cni0 (flannel and others) and kube-router's.
_BRIDGES = ("cni0", "kube-bridge")
FLANNEL = "/run/flannel/subnet.env"
_SUBNET = re.compile(r"^FLANNEL_(?:IPV6_)?SUBNET=(\S+)$", re.MULTILINE)
_ANONYMOUS = "system:anonymous"
_MEMORY = "/proc/self/fd/"


@dataclass(frozen=True)
class Places:
    """The paths of the kubelet's kubeconfig and configuration. `engine` is Kubespray's container_manager."""

    kubeconfig: str
    config: str
    engine: str = "containerd"


def collect(places: Places, name: str, timeout: float) -> dict[str, Any]:
    """Collect the node's state. `name` is the inventory hostname; `timeout` is in seconds per query."""
    kubelet = state("kubelet.service", timeout)
    return {
        "service": kubelet,
        "health": _health(places.config) if kubelet == "active" else None,
        "said": logs.of_last_run(logs.journal("-u", "kubelet.service")) or None
        if kubelet not in (None, "active", "inactive")
        else None,
        "engine": [
            {"unit": unit, "state": found}
            for unit in _UNITS.get(places.engine, ())
            if (found := state(unit, timeout)) is not None
        ],
        "login": login(places.kubeconfig, name, timeout),
        "ranges": [*bridges(timeout), *flannel()],
    }


def _health(config: str) -> str | None:
    """Return the error from the kubelet's /healthz, or None if it is healthy or the endpoint is disabled."""
    content = text(config) or ""
    found, bound = _HEALTHZ.search(content), _HEALTHZ_ADDRESS.search(content)
    port = int(found.group(1)) if found else _HEALTHZ_PORT
    if not port:
        return None
    # A wildcard bind address works too: connecting to it reaches this host.
    address = bound.group(1) if bound else "127.0.0.1"
    asked = http.client.HTTPConnection(address, port, timeout=_HEALTH_SECONDS)
    try:
        asked.request("GET", "/healthz")
        answer = asked.getresponse()
        said = answer.read(_MAX_TEXT).decode("utf-8", "replace")
        return None if answer.status == 200 else f"HTTP {answer.status}: {' '.join(said.split())}"
    except socket.timeout:
        return f"no answer within {_HEALTH_SECONDS:g} s"
    except (OSError, http.client.HTTPException) as exc:
        return (getattr(exc, "strerror", None) or str(exc))[:_MAX_TEXT]
    finally:
        asked.close()


def login(kubeconfig: str, name: str, timeout: float) -> dict[str, Any] | None:
    """Test the kubelet's kubeconfig against the API server. Return None if there is no kubeconfig.

    The request gets the kubelet's own Node, which a kubelet may always read. "status" is the HTTP status, or None with
    the reason in "error". "known" is true if the API server authenticated the client.
    """
    config = text(kubeconfig) or ""
    server = _field(config, "server")
    if not server:
        return None
    found: dict[str, Any] = {
        "server": server[:_MAX_TEXT],
        "status": None,
        "known": False,
        "error": None,
    }
    place = urlsplit(server)
    try:
        context, headers = credentials(config)
        asked = http.client.HTTPSConnection(
            place.hostname or "", place.port or 443, timeout=timeout, context=context
        )
        try:
            asked.request("GET", f"/api/v1/nodes/{name.lower()}", headers=headers)
            answer = asked.getresponse()
            said = answer.read(_MAX_FILE).decode("utf-8", "replace")
        finally:
            asked.close()
    except socket.timeout:
        return {**found, "error": f"no answer within {timeout:g} s"}
    except ssl.SSLCertVerificationError as exc:
        return {
            **found,
            "error": f"the API server certificate could not be verified against the cluster CA ({exc.verify_message})",
        }
    except (OSError, http.client.HTTPException, ValueError, binascii.Error) as exc:
        # Safe to report: ssl errors never quote the content of a file.
        return {**found, "error": (getattr(exc, "strerror", None) or str(exc))[:_MAX_TEXT]}
    known = answer.status != 401 and not (answer.status == 403 and _ANONYMOUS in said)
    return {**found, "status": answer.status, "known": known}


def credentials(config: str) -> tuple[ssl.SSLContext, dict[str, str]]:
    """The TLS context and the HTTP headers that authenticate as this kubeconfig. Raises OSError, ValueError."""
    token = _field(config, "token")
    return _context(config), {"Authorization": f"Bearer {token}"} if token else {}


def units(engine: str) -> list[str]:
    """The systemd units of a node with this container_manager."""
    return ["kubelet.service", *_UNITS.get(engine, ())]


def _field(config: str, key: str) -> str | None:
    found = re.search(rf"^[ \t-]*{key}:[ \t]*[\"']?([^\s\"']+)[\"']?[ \t]*$", config, re.MULTILINE)
    return found.group(1) if found else None


def _context(config: str) -> ssl.SSLContext:
    """Build a TLS context from a kubeconfig's CA and client certificate. Raises OSError, ValueError."""
    context = trusting(
        _field(config, "certificate-authority-data"), _field(config, "certificate-authority")
    )
    with_key = [
        _field(config, f"client-{part}") or _in_memory(_field(config, f"client-{part}-data"))
        for part in ("certificate", "key")
    ]
    try:
        if with_key[0]:
            context.load_cert_chain(with_key[0], with_key[1])
    finally:
        for path in with_key:
            if path and path.startswith(_MEMORY):
                os.close(int(path[len(_MEMORY) :]))
    return context


def _in_memory(data: str | None) -> str | None:
    """Decode base64 data into an in-memory file and return its path, so that a key never reaches the disk."""
    if not data:
        return None
    file = os.memfd_create("k8n")
    os.write(file, base64.b64decode(data))
    return f"{_MEMORY}{file}"


def bridges(timeout: float) -> list[dict[str, str]]:
    """Return the name and address of each CNI bridge that is configured from the node's pod CIDR."""
    argv = ["ip", "-j", "address", "show", "type", "bridge"]
    try:
        links = json.loads(read(argv, timeout) or "[]")
        return list(_addresses(links))[:_MAX_BRIDGES]
    except (AttributeError, KeyError, TypeError, ValueError):
        return []


def flannel(path: str = FLANNEL) -> list[dict[str, str]]:
    """Return the pod subnets in flannel's subnet.env, which may exist before the bridge does."""
    found = _SUBNET.findall(text(path) or "")
    return [{"name": path, "address": address[:_MAX_TEXT]} for address in found[:_MAX_BRIDGES]]


def _addresses(links: Any) -> Iterator[dict[str, str]]:
    for link in links:
        if link.get("ifname") not in _BRIDGES:
            continue
        each: Mapping[str, Any]
        for each in link.get("addr_info") or ():
            if each.get("scope") == "global":
                yield {"name": link["ifname"], "address": f"{each['local']}/{each['prefixlen']}"}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""List all lasting API objects of some namespaces and at cluster scope. Functions raise AskError."""

from __future__ import annotations

import json
from typing import Any, Collection, Iterable, NamedTuple

from .._cluster.ask import BARE, AskError
from .._cluster.observation import Host
from .._commands import run

SYSTEM = "kube-system"
_TIMEOUT_SECONDS = 120.0
_MAX_OUTPUT = 2**29
# Controllers write these all the time, or they stand for data and work instead of configuration.
_PASSING = (
    "BlockAffinity", "CertificateSigningRequest", "CiliumEndpoint", "CiliumEndpointSlice", "CiliumIdentity",
    "CiliumNode", "ControllerRevision", "CSINode", "Event", "IPAddress", "IPAMBlock", "IPAMHandle", "Job", "Lease",
    "Node", "PersistentVolume", "Pod", "VolumeAttachment",
)  # fmt: skip


class Resource(NamedTuple):
    plural: str
    version: str
    is_namespaced: bool

    @property
    def argument(self) -> str:
        """The name for `kubectl get`."""
        return _in_group(self.plural, self.version)

    def path(self, namespace: str) -> str:
        """The API path of the collection."""
        api = f"/api{'s' * ('/' in self.version)}/{self.version}"
        return f"{api}{f'/namespaces/{namespace}' * self.is_namespaced}/{self.plural}"


class Listing(NamedTuple):
    """`objects` are keyed by KIND/NAMESPACE/NAME, with kube-system for cluster scope. `unread` has KIND/NAMESPACE."""

    resources: dict[str, Resource]
    objects: dict[str, Any]
    unread: list[str]


def read(host: Host, namespaces: Collection[str]) -> Listing:
    found = Listing(_resources(host), {}, [])
    kinds = found.resources.items()
    _add(host, found, [kind for kind, each in kinds if not each.is_namespaced], SYSTEM)
    for namespace in sorted({SYSTEM, *namespaces}):
        if namespace == SYSTEM or f"Namespace/{SYSTEM}/{namespace}" in found.objects:
            _add(host, found, [kind for kind, each in kinds if each.is_namespaced], namespace)
    return found


def items(host: Host, *arguments: str) -> list[Any]:
    """Return the objects that `kubectl get` lists with these arguments."""
    done = _kubectl(host, "get", "--show-managed-fields", "-o", "json", *arguments)
    if done["rc"]:
        raise AskError(f"kubectl get {arguments[0][:100]}: {done['stderr'][-300:]}")
    return list(json.loads(done["stdout"])["items"])


def _kubectl(host: Host, *arguments: str) -> dict[str, Any]:
    argv = [*BARE, *host.kubectl(*arguments)]
    return run({"kind": "command", "argv": argv}, _TIMEOUT_SECONDS, _MAX_OUTPUT)


def _resources(host: Host) -> dict[str, Resource]:
    # While an aggregated API is down, this fails but lists the others.
    done = _kubectl(host, "api-resources", "--no-headers", "--verbs=list,create,update,delete")
    if done["rc"] and not done["stdout"]:
        raise AskError(f"kubectl api-resources: {done['stderr'][-300:]}")
    rows = (line.split() for line in done["stdout"].splitlines())
    return {
        _in_group(row[-1], row[-3]): Resource(row[0], row[-3], row[-2] == "true")
        for row in rows
        if row[-2:-1] in (["true"], ["false"]) and row[-1] not in _PASSING
    }


def _add(host: Host, found: Listing, kinds: list[str], namespace: str) -> None:
    if not kinds:
        return
    names = ",".join(found.resources[kind].argument for kind in kinds)
    try:
        found.objects.update(_keyed(items(host, names, "-n", namespace)))
    except AskError:
        # One kind, such as one whose conversion webhook is down, must not hide the others.
        middle = len(kinds) // 2
        if not middle or not _responds(host):
            found.unread.extend(f"{kind}/{namespace}" for kind in kinds)
            return
        _add(host, found, kinds[:middle], namespace)
        _add(host, found, kinds[middle:], namespace)


def _responds(host: Host) -> bool:
    return not _kubectl(host, "--request-timeout=5s", "get", "--raw", "/readyz")["rc"]


def _keyed(listed: Iterable[Any]) -> Iterable[tuple[str, Any]]:
    for each in listed:
        metadata, kind = each["metadata"], _in_group(each["kind"], each["apiVersion"])
        # An owner recreates its objects, and kubeadm's tokens expire by themselves.
        if not metadata.get("ownerReferences") and "bootstrap." not in str(each.get("type")):
            yield f"{kind}/{metadata.get('namespace', SYSTEM)}/{metadata['name']}", each


def _in_group(name: str, version: str) -> str:
    return f"{name}.{version.rpartition('/')[0]}".rstrip(".")

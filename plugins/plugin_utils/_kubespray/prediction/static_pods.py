# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The fields of kubeadm's static pods other than the flags. kubeadm regenerates the whole manifest.

Entries are named volumes.NAME, env.NAME and imageRepository, or by their path: from the main container
(resources.limits.cpu), or from the pod (metadata.labels.team).
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Iterator, Mapping
from functools import lru_cache
from typing import Any, NamedTuple

import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.entries import Entry

from ..._text.outside import OutsideError, bounded
from ..settings.values import Values
from .conditions import UNKNOWN

_COMPONENTS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd")
VOLUMES, IMAGE = "volumes.", "imageRepository"
_MALFORMED = (AttributeError, KeyError, TypeError, ValueError)
# kubeadm sets these itself: see controlplane/{manifests,volumes}.go, etcd/local.go and staticpod/utils.go in
# cmd/kubeadm/app. Kubespray's ssl_ca_dirs, which depends on the operating system, names its volumes in the same way.
_OF_KUBEADM = re.compile(
    r"metadata\.(name|namespace|creationTimestamp|labels\.(component|tier)|annotations\.kubeadm\.kubernetes\.io/[^=]+)=.*"
    r"|spec\.(hostNetwork=True|priority=2000001000|priorityClassName=system-node-critical)"
    r"|spec\.securityContext\.seccompProfile\.type=RuntimeDefault|imagePullPolicy=IfNotPresent|ports=.*"
    r"|env\.\w+_(?i:proxy)=.*|resources\.requests\.(memory|ephemeral-storage)=100Mi"
    r"|\w+Probe\.(httpGet\.(host|port|scheme)=.*|httpGet\.path=/(livez|readyz|health).*|timeoutSeconds=15)"
    r"|(liveness|startup)Probe\.(initialDelay|period)Seconds=10|livenessProbe\.failureThreshold=8"
    r"|startupProbe\.failureThreshold=(24|30)|readinessProbe\.(failureThreshold=3|periodSeconds=1)"
    r"|volumes\.(ca-certs|kubeconfig|flexvolume-dir|etcd-(data|certs(-\d+)?))=(?P<path>[^:]+):(?P=path):r."
    r"|volumes\.(etc-pki(-ca-trust|-tls(-certs)?)?|(etc|usr-(local-)?share)-ca-certificates)=(?P<ca>[^:]+):(?P=ca):ro"
)
_CPU = {"kube-apiserver": "250m", "kube-controller-manager": "200m"}


class Pod(NamedTuple):
    """A live manifest: the entries that kubeadm does not set by itself, and the mount paths with their entry names."""

    entries: frozenset[Entry]
    mounts: Mapping[str, str]


def paths(values: Values) -> list[str]:
    return [f"{values.text('kube_config_dir')}/manifests/{each}.yaml" for each in _COMPONENTS]


def component_of(path: str) -> str:
    """Return the component if kubeadm writes the manifest at `path`, or ""."""
    return next((each for each in _COMPONENTS if path.endswith(f"/manifests/{each}.yaml")), "")


@lru_cache(maxsize=32)
def read(text: str, component: str) -> Pod | None:
    """Parse a host's manifest. Return None if it is not a pod with a container for the component."""
    try:
        document = yaml.safe_load(text)
        bounded(document)
        container = _container(document, component)
        if not container:
            return None
        mounts = container.get("volumeMounts") or ()
        volumes = {each["name"]: each for each in document["spec"].get("volumes") or ()}
        entries = {
            *_fields(document, container),
            *(_mounted(each, volumes.get(each["name"], {})) for each in mounts),
            (IMAGE, str(container["image"]).rpartition("/")[0]),
        }
        paths = {posixpath.normpath(each["mountPath"]): VOLUMES + each["name"] for each in mounts}
    except (yaml.YAMLError, OutsideError, RecursionError, *_MALFORMED):
        return None
    entries.discard(("resources.requests.cpu", _CPU.get(component, "100m")))
    return Pod(
        frozenset(each for each in entries if not _OF_KUBEADM.fullmatch("=".join(each))), paths
    )


def configured(cluster: Mapping[str, Any], section: Mapping[str, Any]) -> Iterator[Entry]:
    """Yield the entries that a component's `section` of kubeadm's ClusterConfiguration produces."""
    yield IMAGE, str(section.get(IMAGE) or cluster.get(IMAGE))
    certificates = cluster.get("certificatesDir")
    yield _volume("k8s-certs", certificates, certificates, True)
    for each in section.get("extraVolumes") or ():
        if isinstance(each, Mapping):
            yield _volume(*map(each.get, ("name", "hostPath", "mountPath", "readOnly")))
    yield from _environment(section.get("extraEnvs"))
    if (cluster.get("featureGates") or {}).get("RootlessControlPlane"):
        yield from ((f"{each}securityContext.{UNKNOWN}", UNKNOWN) for each in ("", "spec."))


def patched(values: Values, component: str) -> set[Entry] | None:
    """Return the entries that kubeadm_patches adds, or None if its result cannot be predicted."""
    found: set[Entry] = set()
    try:
        for each in values.get("kubeadm_patches") if values.raw("kubeadm_patches") else ():
            if each["target"] != component:
                continue
            # A JSON patch is a list, which raises.
            patch = each["patch"]
            container = _container(patch, component)
            if container.keys() & {"command", "args"}:
                return None
            volumes = [
                *container.get("volumeMounts", ()),
                *patch.get("spec", {}).get("volumes", ()),
            ]
            found |= {(VOLUMES + volume["name"], UNKNOWN) for volume in volumes}
            found |= {*_fields(patch, container)}
            found |= {(IMAGE, UNKNOWN)} if "image" in container else set()
    except _MALFORMED:
        return None
    return found


def mount_of(pod: Pod, path: str) -> str:
    """Return the entry name of the volume through which the container sees `path`, or ""."""
    inside = [each for each in pod.mounts if f"{posixpath.normpath(path)}/".startswith(f"{each}/")]
    return pod.mounts[max(inside, key=len)] if inside else ""


def _container(pod: Mapping[str, Any], component: str) -> Mapping[str, Any]:
    containers = pod.get("spec", {}).get("containers", ())
    return next((each for each in containers if each.get("name", component) == component), {})


def _fields(pod: Mapping[str, Any], container: Mapping[str, Any]) -> Iterator[Entry]:
    spec = {**pod.get("spec", {}), "volumes": None}
    spec["containers"] = [each for each in spec.get("containers", ()) if each is not container]
    yield from _flat({"metadata": pod.get("metadata"), "spec": spec})
    compared_elsewhere = ("name", "command", "args", "image", "env", "volumeMounts")
    yield from _flat(
        {key: each for key, each in container.items() if key not in compared_elsewhere}
    )
    yield from _environment(container.get("env"))


def _flat(fields: Mapping[str, Any], prefix: str = "") -> Iterator[Entry]:
    """Flatten nested mappings. A list counts only as present, because a patch is merged into it."""
    for key, value in fields.items():
        if isinstance(value, Mapping):
            yield from _flat(value, f"{prefix}{key}.")
        elif value not in (None, []):
            yield f"{prefix}{key}", UNKNOWN if isinstance(value, list) else str(value)


def _environment(variables: Iterable[Mapping[str, Any]] | None) -> Iterator[Entry]:
    return ((f"env.{each['name']}", str(each.get("value", UNKNOWN))) for each in variables or ())


def _mounted(mount: Mapping[str, Any], volume: Mapping[str, Any]) -> Entry:
    name, path = mount["name"], mount["mountPath"]
    if "hostPath" in volume and mount.keys() <= {"name", "mountPath", "readOnly"}:
        return _volume(name, volume["hostPath"]["path"], path, mount.get("readOnly"))
    return VOLUMES + name, f"mounted at {path}"


def _volume(name: object, source: object, target: object, is_read_only: object) -> Entry:
    paths = (posixpath.normpath(str(each)) for each in (source, target))
    return f"{VOLUMES}{name}", ":".join([*paths, "ro" if is_read_only else "rw"])

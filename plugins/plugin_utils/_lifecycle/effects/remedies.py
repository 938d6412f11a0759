# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The extra actions that a changed setting needs besides the Kubespray run, and whether apply may perform them."""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Iterator, Sequence

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.entries import (
    Entry,
    digests,
    of_text,
)
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.ownership import ANY

from ..._kubespray.prediction.difference import Change, patterns
from ..._kubespray.prediction.outputs import Output
from ..._kubespray.settings.values import Values
from ..._text.fixes import Caution
from .model import CHECKPOINT

# Matches the files that still have an effect after their setting is removed, and so must be deleted. Any other leftover
# file is unused without its setting, or predates Kubespray.
_ACTIVE_FILE = re.compile(
    r".*/(certs\.d/[^/]+/hosts\.toml|[\w-]+\.service\.d/http-proxy\.conf|manifests/kube-vip\.yml)"
)
_LOCAL_BALANCER = re.compile(r".*/manifests/(nginx-proxy|haproxy)\.yml")
_STATELESS = frozenset(
    {
        "APIService", "ClusterRole", "ClusterRoleBinding", "ConfigMap", "DaemonSet", "Deployment", "Endpoints",
        "EndpointSlice", "PodDisruptionBudget", "Role", "RoleBinding", "Service", "ServiceAccount",
    }
)  # fmt: skip
# Matches the add-ons that running pods depend on. apply never deletes their objects.
_IN_USE = re.compile(
    r"coredns|nodelocaldns|network_plugin|csi|cloud_controller|provisioner|metallb|nvidia"
)
_POOL_MODES = (".spec.vxlanMode", ".spec.ipipMode")
_ENCRYPTION = ("kube_encrypt_secret_data", "kube_encryption_resources")
# The kubelet exits if these no longer match its checkpoint. For each manager: its policy, and what it reserves.
_MANAGERS = {
    "/var/lib/kubelet/cpu_manager_state": (
        re.compile(r"cpu-?manager-?policy\W+static", re.IGNORECASE),
        re.compile(r"cpuManagerPolicyOptions|reservedSystemCPUs|(kube|system)Reserved\.cpu"),
    ),
    "/var/lib/kubelet/memory_manager_state": (
        re.compile(r"memory-?manager-?policy\W+static", re.IGNORECASE),
        re.compile(r"reservedMemory"),
    ),
}
_SENTENCES = {
    CHECKPOINT: (
        "One node at a time is drained, so that its kubelet can start without {}. Pods without a controller and "
        "data in emptyDir volumes are lost."
    ),
    "file": "The file {} is deleted.",
    "line": "{1} is removed from {0}.",
    "unit": "{} is disabled.",
    "label": "The label {1} is removed from {0}.",
    "taint": "The taint {1} is removed from {0}.",
    "object": "{} is deleted.",
    "recreate": "{} is recreated from the new settings.",
    "rewrite": "All existing {} are stored again, so that they are encrypted.",
    "rollout": "The pods of {} are replaced.",
}


def kind_of(output: Output) -> str:
    """Return the Kubernetes kind, such as Deployment, or "" if the output is not an object."""
    return re.split("[./]", output.target)[0] if output.kind == "object" else ""


def described(target: str) -> str:
    """Return a readable name for an object, such as "Deployment coredns"."""
    kind, namespace, name = target.split("/")
    return (
        f"{kind.partition('.')[0]} {name if namespace == 'kube-system' else f'{namespace}/{name}'}"
    )


def sentence(action: str, target: str) -> str:
    is_object = action in ("object", "recreate", "rollout")
    text = _SENTENCES[action].format(*([described(target)] if is_object else target.split("=", 1)))
    return Caution(text) if action == CHECKPOINT else text


def stays_active(leftover: Output) -> bool:
    """Return whether a file or object that Kubespray no longer writes keeps the setting's old value in effect.

    Return False for objects that may hold data, so that they are never deleted.
    """
    if leftover.kind == "file":
        return bool(_ACTIVE_FILE.fullmatch(leftover.target))
    if leftover.kind == "unit":
        return leftover.target.endswith(".timer")
    return kind_of(leftover) in _STATELESS or leftover.kind in ("label", "line", "sysctl", "taint")


def unused_balancers(changes: Sequence[Change]) -> Iterator[str]:
    """Yield a note for each leftover local load balancer, unless Kubespray replaces it with the other type."""
    found = [each for each in changes if _LOCAL_BALANCER.fullmatch(each.output.target)]
    for each in found if all(each.is_leftover for each in found) else ():
        yield f"{each.output.target} is kept: the kubelet and kube-proxy may still reach the API through it."


def proof(output: Output, written: frozenset[Entry]) -> list[str]:
    """Return the digests that identify the output as written by Kubespray.

    `written` holds the output's entries as rendered with all the old values.
    """
    if output.kind == "object":
        return sorted(
            digests((name, ANY) for name, _value in written if name.startswith(".metadata.labels."))
        )
    own = written | output.entries
    if output.kind == "sysctl":
        own = frozenset(
            each for _name, value in own for each in of_text(f"{output.target}={value}")
        )
    return sorted(digests(patterns(own)))


def may_delete(objects: Sequence[Output]) -> bool:
    """Return whether all leftover objects of a variable are safe to delete. If one is not, none is deleted."""
    return all(
        each.is_certain
        and kind_of(each) in _STATELESS
        and not _IN_USE.search(f"{each.role} {each.target}")
        for each in objects
    )


def deletion(leftover: Output) -> str:
    kind, namespace, name = leftover.target.split("/")
    return shlex.join(["kubectl", "delete", "-n", namespace, "--ignore-not-found", kind, name])


def after_change(change: Change) -> str:
    """Return the follow-up action that a changed output needs, or ""."""
    output = change.output
    if kind_of(output) in ("DaemonSet", "Deployment"):
        return (
            "rollout"
            if any(".template." in name for name, _value in change.added | change.removed)
            else ""
        )
    if (
        output.target.startswith("ConfigMap/kube-system/dns-autoscaler")
        and change.added | change.removed
    ):
        return "recreate"
    # Remove the line that the old value wrote, because Kubespray appends a new line only if none exists. If the old
    # value wrote none, an existing line is the user's and stays.
    return "line" if output.kind == "line" and not change.is_new else ""


def outdated_checkpoints(change: Change) -> Iterator[str]:
    """Yield the kubelet's checkpoint files that contradict its changed configuration."""

    def text(entries: frozenset[Entry]) -> str:
        return "\n".join(f"{name} {value}" for name, value in entries)

    if change.output.kind == "file" and "/kubelet" in change.output.target:
        changed = text(change.added | change.removed)
        for path, (policy, reserved) in _MANAGERS.items():
            is_static = bool(policy.search(text(change.output.entries)))
            was_static = bool(
                policy.search(text((change.output.entries - change.added) | change.removed))
            )
            if is_static != was_static or (is_static and reserved.search(changed)):
                yield path


def comes_first(action: str, target: str) -> bool:
    """Return whether a follow-up action must run before Kubespray instead of after it.

    An old line in a file must be removed before Kubespray writes the new one. The DNS autoscaler must be deleted first,
    because it would undo the replica count that Kubespray sets.
    """
    return action == "line" or (
        action == "object" and target.startswith("Deployment.apps/kube-system/dns-autoscaler")
    )


def to_rewrite(name: str, values: Values) -> Iterator[str]:
    """Yield the API resources to rewrite after a change of encryption at rest.

    The API server encrypts an object only when it is written.
    """
    if name in _ENCRYPTION and values.flag(_ENCRYPTION[0]):
        yield from map(str, values.get(_ENCRYPTION[1]) or ())


def pool_patch(change: Change, values: Values) -> str:
    """Return the command that changes the encapsulation of Calico's IP pool, or "" if none is needed.

    Kubespray fails if the pool's encapsulation differs from the inventory.
    """
    if kind_of(change.output) != "IPPool" or not any(
        name in _POOL_MODES for name, _value in change.added
    ):
        return ""
    spec = {
        name.rpartition(".")[2]: value
        for name, value in sorted(change.output.entries)
        if name in _POOL_MODES
    }
    pool = change.output.target.rpartition("/")[2]
    return shlex.join(
        [
            f"{values.text('bin_dir')}/calicoctl.sh",
            "patch",
            "ippool",
            pool,
            "-p",
            json.dumps({"spec": spec}),
        ]
    )

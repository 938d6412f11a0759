# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Test that the Deployment, StatefulSet and Job controllers create pods, which a scheduling gate keeps pending."""

from __future__ import annotations

import time
from typing import Iterable

from . import objects
from .api import Api, ApiError, is_policy
from .startup import creation_error

# The API group of each kind, and the kind that owns its pods.
_KINDS = {
    "Deployment": ("apps", "ReplicaSet"),
    "StatefulSet": ("apps", "StatefulSet"),
    "Job": ("batch", "Job"),
}


def create(api: Api, namespace: str, image: str) -> tuple[list[str], dict[str, str]]:
    """Create one workload of each kind. Return the kinds that should get a pod, and the errors by kind."""
    expected, errors = [], {}
    for kind, (group, _owner) in _KINDS.items():
        path = f"/apis/{group}/v1/namespaces/{namespace}/{kind.lower()}s"
        try:
            # Expect no pod if the workload was created suspended, as a queue manager such as Kueue does with new Jobs.
            if not api.request("POST", path, objects.gated(kind, image, namespace))["spec"].get(
                "suspend"
            ):
                expected.append(kind)
        except ApiError as exc:
            errors[kind] = str(exc)
    return expected, errors


def wait(api: Api, namespace: str, kinds: Iterable[str], patience: float) -> dict[str, str]:
    """Return the kinds that have no pod after `patience` seconds, each with the reason. Raises ApiError."""
    base = f"/api/v1/namespaces/{namespace}"
    deadline = time.monotonic() + patience
    while True:
        pods = api.items(f"{base}/pods", "fieldSelector=spec.nodeName%3D")
        owners = {
            owner["kind"] for pod in pods for owner in pod["metadata"].get("ownerReferences") or ()
        }
        missing = [kind for kind in kinds if _KINDS[kind][1] not in owners]
        events = (
            list(api.items(f"{base}/events", "fieldSelector=type%3DWarning")) if missing else []
        )
        errors = {
            kind: creation_error(events, _KINDS[kind][1])
            or f"no error was reported within {patience:g} s"
            for kind in missing
        }
        if all(map(is_policy, errors.values())) or time.monotonic() > deadline:
            return errors
        time.sleep(0.5)

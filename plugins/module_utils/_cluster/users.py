# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Sign a user's client certificate, and bind a ClusterRole to the user's name. Functions raise AskError."""

from __future__ import annotations

import base64
import json
import re
import tempfile
import time
from typing import Any

from .._host.files import text
from .ask import AskError, ask, ask_pages, output
from .kubernetes import Places

_RBAC, _CERTIFICATES = "rbac.authorization.k8s.io", "certificates.k8s.io"
_BINDINGS = f"/apis/{_RBAC}/v1/clusterrolebindings"
_REQUESTS = f"/apis/{_CERTIFICATES}/v1/certificatesigningrequests"
_PREFIX = "k8n:user:"
_TIMEOUT_SECONDS = 30


def listed(places: Places) -> dict[str, Any]:
    """Return the names of the ClusterRoles, and the role of each user."""
    get = places.get(_TIMEOUT_SECONDS)
    roles = ask_pages(
        get,
        f"/apis/{_RBAC}/v1/clusterroles",
        lambda each: each["metadata"]["name"],
        _TIMEOUT_SECONDS,
    )
    return {"roles": roles["items"], "users": _users(places)}


def issue(places: Places, name: str, role: str, request: str, seconds: int) -> dict[str, str]:
    """Sign the PEM `request`, then bind the role. Return the certificate and the CA, in base64."""
    certificate = _signed(places, request, seconds)
    if (bound := _users(places).get(name)) != role:
        # The role of a binding cannot be changed.
        if bound:
            revoke(places, name)
        binding = {
            "apiVersion": f"{_RBAC}/v1",
            "kind": "ClusterRoleBinding",
            "metadata": {"name": _PREFIX + name},
            "roleRef": {"apiGroup": _RBAC, "kind": "ClusterRole", "name": role},
            "subjects": [{"apiGroup": _RBAC, "kind": "User", "name": name}],
        }
        _send(places, "create", _BINDINGS, binding)
    ca = re.search(r"certificate-authority-data: (\S+)", text(places.kubeconfig) or "")
    return {"certificate": certificate, "ca": ca[1] if ca else ""}


def revoke(places: Places, name: str) -> None:
    _delete(places, f"{_BINDINGS}/{_PREFIX}{name}")


def _users(places: Places) -> dict[str, str]:
    found = ask_pages(
        places.get(_TIMEOUT_SECONDS),
        _BINDINGS,
        lambda each: (each["metadata"]["name"], each["roleRef"]["name"]),
        _TIMEOUT_SECONDS,
    )
    return {name[len(_PREFIX) :]: role for name, role in found["items"] if name.startswith(_PREFIX)}


def _signed(places: Places, request: str, seconds: int) -> str:
    wanted = {
        "apiVersion": f"{_CERTIFICATES}/v1",
        "kind": "CertificateSigningRequest",
        "metadata": {"generateName": "k8n-user-"},
        "spec": {
            "request": base64.b64encode(request.encode()).decode(),
            "signerName": "kubernetes.io/kube-apiserver-client",
            "expirationSeconds": seconds,
            "usages": ["client auth"],
        },
    }
    made = _send(places, "create", _REQUESTS, wanted)
    path = f"{_REQUESTS}/{made['metadata']['name']}"
    try:
        made["status"] = {"conditions": [{"type": "Approved", "status": "True", "reason": "K8n"}]}
        _send(places, "replace", f"{path}/approval", made)
        for _second in range(_TIMEOUT_SECONDS):
            status = ask([*places.get(_TIMEOUT_SECONDS), path], _TIMEOUT_SECONDS)["status"]
            if "certificate" in status:
                return str(status["certificate"])
            time.sleep(1)
        raise AskError("the controller manager did not sign the certificate. It needs the CA's key")
    finally:
        _delete(places, path)


def _send(places: Places, verb: str, path: str, body: object) -> Any:
    with tempfile.NamedTemporaryFile("w") as file:
        json.dump(body, file)
        file.flush()
        argv = [*places.command, verb, "--raw", path, "--filename", file.name]
        # Otherwise replace would validate the object, and write a cache for that.
        argv += ["--validate=false"]
        return json.loads(output(argv, _TIMEOUT_SECONDS, f"kubectl {verb}", AskError))


def _delete(places: Places, path: str) -> None:
    output([*places.command, "delete", "--raw", path], _TIMEOUT_SECONDS, "kubectl delete", AskError)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Query this control plane host's API server for the cluster state that the checks evaluate."""

from __future__ import annotations

import os
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Callable, Mapping, Sequence, Tuple
from urllib.parse import quote

from .._host import control_plane
from .._host.files import text
from . import daemonsets, nodes, pods, policies, static_pod, webhooks, workloads
from .ask import AskError, ask, ask_all, ask_pages

# The API path of a list, and a function that extracts the needed fields from each item.
Listing = Tuple[str, Callable[[Any], Any]]

_WEBHOOK_SECONDS = 3.0
_SYSTEM = "namespaces/kube-system"
_ADMISSION = "/apis/admissionregistration.k8s.io/v1"
_WEBHOOKS = ("validatingwebhookconfigurations", "mutatingwebhookconfigurations")
_LISTS: dict[str, Listing] = {
    "nodes": ("/api/v1/nodes", nodes.keep),
    "pods": (f"/api/v1/{_SYSTEM}/pods", pods.keep),
    "daemonsets": (f"/apis/apps/v1/{_SYSTEM}/daemonsets", daemonsets.keep),
    "deployments": (
        f"/apis/apps/v1/{_SYSTEM}/deployments?labelSelector=k8s-app%3Dkube-dns",
        lambda item: item,
    ),
    "budgets": ("/apis/policy/v1/poddisruptionbudgets", policies.keep_budget),
    "policies": (f"/apis/networking.k8s.io/v1/{_SYSTEM}/networkpolicies", lambda item: item),
    **{kind: (f"{_ADMISSION}/{kind}", webhooks.keep) for kind in _WEBHOOKS},
}
# The result keys that are derived from API responses.
_KEYS = (
    "version", "nodes", "pods", "daemonsets", "dns_replicas", "budgets", "dns_policies", "webhooks", "workloads",
)  # fmt: skip


@dataclass(frozen=True)
class Places:
    """Where Kubespray puts kubectl and the administrator's kubeconfig."""

    kubectl: str = "/usr/local/bin/kubectl"
    kubeconfig: str = "/etc/kubernetes/admin.conf"

    @classmethod
    def of(cls, options: Mapping[str, Any]) -> Places:
        """Return the paths for a module's options bin_dir and kube_config_dir."""
        return cls(f"{options['bin_dir']}/kubectl", f"{options['kube_config_dir']}/admin.conf")

    @property
    def command(self) -> list[str]:
        """The kubectl command for this host's own API server.

        The kubeconfig points to the load balancer or the first control plane host. With that address, a failed API
        server would be reported for all hosts or for none.
        """
        manifest = Path(self.kubeconfig).parent / control_plane.API_SERVER
        server = control_plane.api_server(text(manifest) or "")
        return [self.kubectl, f"--kubeconfig={self.kubeconfig}", f"--server={server}"]

    def get(self, timeout: float) -> list[str]:
        """Return a `kubectl get --raw` command, to which the caller appends an API path."""
        # The command uses --raw, because kubectl would otherwise write a cache to root's home directory.
        return [*self.command, f"--request-timeout={max(1, int(timeout * 0.8))}s", "get", "--raw"]


def collect(places: Places, timeout: float, namespaces: Sequence[str] = ()) -> dict[str, Any]:
    """Query the API server. A query that fails is None, with the reason under "errors".

    `timeout` is in seconds per request. `namespaces` are those of the add-ons outside kube-system.
    """
    missing = [path for path in (places.kubectl, places.kubeconfig) if not os.path.exists(path)]
    nothing: dict[str, Any] = {
        "missing": missing,
        **dict.fromkeys(_KEYS),
        "last_words": None,
        "errors": {},
    }
    if missing:
        return nothing
    base = places.get(timeout)

    def version() -> str:
        return str(ask([*base, "/version"], timeout)["gitVersion"])[:40]

    first = ask_all({"version": version})
    if first["version"] is None:
        # The API server does not respond, so skip the other queries, which would time out too.
        errors = dict.fromkeys(_KEYS, first["errors"]["version"])
        return {
            **nothing,
            "last_words": static_pod.exit_message("kube-apiserver"),
            "errors": errors,
        }

    def listed(path: str, keep: Callable[[Any], Any]) -> Callable[[], Any]:
        return lambda: ask_pages(base, path, keep, timeout)

    def of_all(paths: Sequence[str], keep: Callable[[Any], Any]) -> Callable[[], Any]:
        return lambda: {"items": [each for path in paths for each in listed(path, keep)()["items"]]}

    quoted = [quote(each, safe="") for each in namespaces]
    apps = [
        f"/apis/apps/v1/namespaces/{each}/{kind}"
        for each in ("kube-system", *quoted)
        for kind in ("daemonsets", "deployments")
    ]
    answers = ask_all(
        {
            **{name: listed(*listing) for name, listing in _LISTS.items()},
            "addon_pods": of_all([f"/api/v1/namespaces/{each}/pods" for each in quoted], pods.keep),
            "workloads": of_all(apps, workloads.summary),
        }
    )

    def service(namespace: str, name: str) -> Any:
        try:
            return ask([*base, f"/api/v1/namespaces/{namespace}/services/{name}"], timeout)
        except AskError as exc:
            if "not found" in str(exc).lower():
                return None
            raise

    made = ask_all(_made(answers, service))
    return {**nothing, **made, "version": first["version"]}


def _made(
    answers: Mapping[str, Any], service: Callable[[str, str], Any]
) -> dict[str, Callable[[], Any]]:
    """Map each result key to a function that computes it, or raises AskError if a required query failed."""

    def needs(*names: str) -> list[Any]:
        for name in names:
            if answers[name] is None:
                raise AskError(answers["errors"][name])
        return [answers[name] for name in names]

    def lacking() -> Any:
        sets, nodes_there, pods_there = needs("daemonsets", "nodes", "pods")
        return daemonsets.lacking(sets, nodes_there, pods.owned(pods_there))

    def silent() -> Any:
        return webhooks.silent(dict(zip(_WEBHOOKS, needs(*_WEBHOOKS))), service, _WEBHOOK_SECONDS)

    return {
        "nodes": lambda: nodes.nodes(*needs("nodes")),
        "pods": lambda: pods.pods(
            {"items": [pod for each in needs("pods", "addon_pods") for pod in each["items"]]},
            time.time(),
        ),
        "workloads": lambda: needs("workloads")[0]["items"],
        "daemonsets": lacking,
        "dns_replicas": lambda: _replicas(*needs("deployments")),
        "budgets": lambda: policies.budgets(*needs("budgets")),
        "dns_policies": lambda: policies.dns_policies(*needs("policies")) or [],
        "webhooks": silent,
    }


def _replicas(answer: Any) -> list[dict[str, Any]]:
    """Return the CoreDNS Deployments with their desired replica counts."""
    return [
        {
            "name": str(each["metadata"]["name"])[:260],
            "replicas": int(each["spec"].get("replicas", 1)),
        }
        for each in answer["items"]
    ]


def settled(found: Mapping[str, Any]) -> bool:
    """Return whether polling can stop: all nodes are Ready, all system pods run and all webhooks respond.

    Webhooks count because Kubespray does not wait for cert-manager, whose webhook the API server must call.
    """
    nodes_there, pods_there = found["nodes"], found["pods"]
    return (
        bool(nodes_there)
        and all(node["ready"] == "True" for node in nodes_there)
        # Wait until flannel has annotated either all nodes or none. On a new node, its pod is ready shortly before the
        # annotation appears.
        and len({node["in_flannel"] for node in nodes_there}) == 1
        and pods_there is not None
        and not pods_there["not_well"]
        and found["daemonsets"] == []
        and not (found["webhooks"] or {}).get("found")
    )

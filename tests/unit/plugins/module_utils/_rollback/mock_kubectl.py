# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A mock of kubectl and its API server, for the commands that a rollback runs."""

from __future__ import annotations

import copy
import json
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._cluster import ask, observation
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.observation import Host
from ansible_collections.k8n.cluster.plugins.module_utils._rollback import listing

KINDS = {
    "ConfigMap": ("configmaps", "v1", True),
    "Secret": ("secrets", "v1", True),
    "Pod": ("pods", "v1", True),
    "Namespace": ("namespaces", "v1", False),
    "Node": ("nodes", "v1", False),
    "DaemonSet": ("daemonsets", "apps/v1", True),
    "Deployment": ("deployments", "apps/v1", True),
    "ClusterRole": ("clusterroles", "rbac.authorization.k8s.io/v1", False),
    "BGPPeer": ("bgppeers", "crd.projectcalico.org/v1", False),
}
OF_PLURAL = {each[0]: kind for kind, each in KINDS.items()}
APPLY = "kubectl-client-side-apply"


class Api:
    """`objects` are keyed by kind and name. Listing a kind in `broken` fails. `writes` has the changing commands."""

    def __init__(self, monkeypatch, directory):
        self.objects, self.broken, self.writes, self._time = {}, set(), [], 0
        directory.mkdir(exist_ok=True)
        self.host = Host({"bin_dir": "/bin", "kube_config_dir": str(directory)})
        for module, name in (
            (ask, "run"),
            (ask, "run_read_only"),
            (listing, "run"),
            (observation, "run"),
        ):
            monkeypatch.setattr(module, name, self._run)

    def write(self, kind, name, manager=APPLY, metadata=(), subresource=None, **content):
        _plural, version, is_namespaced = KINDS[kind]
        new = {"name": name, "managedFields": [], "resourceVersion": "7"}
        new.update({"namespace": "kube-system"} if is_namespaced else {})
        found = self.objects.setdefault(
            (kind, name), {"apiVersion": version, "kind": kind, "metadata": new}
        )
        self._time += 1
        entry = {"manager": manager, "time": f"{self._time:04}", "subresource": subresource}
        others = [each for each in found["metadata"]["managedFields"] if each["manager"] != manager]
        found["metadata"].update(metadata, managedFields=[*others, entry])
        found.update(copy.deepcopy(content))

    def _run(self, request, *_limits):
        argv = request["argv"]
        words = [each for each in argv[argv.index("/bin/kubectl") + 1 :] if each[:2] != "--"]
        answer = getattr(self, f"_{words[0].replace('-', '_')}", self._other)(argv, *words)
        text = answer if isinstance(answer, str) else json.dumps(answer)
        return {"rc": int(answer is None), "stdout": text, "stderr": "failed"}

    def _api_resources(self, *_words):
        return "\n".join(
            f"{a} short {b} {str(c).lower()} {kind}" for kind, (a, b, c) in KINDS.items()
        )

    def _get(self, argv, _verb, *words):
        if "--raw" in argv:
            return {"items": []}
        if "--ignore-not-found" in argv:
            return self.objects[words[-2].partition(".")[0], words[-1]]
        kinds = {OF_PLURAL[each.partition(".")[0]] for each in words[2].split(",")}
        namespace = words[-1] if "-n" in words else None
        listed = [
            each
            for (kind, _name), each in self.objects.items()
            if kind in kinds and each["metadata"].get("namespace", namespace) == namespace
        ]
        return None if kinds & self.broken else {"items": listed}

    def _replace(self, argv, _verb, path, _option, file):
        assert "--raw" in argv
        content = json.loads(Path(file).read_text())
        self.writes.append((path, copy.deepcopy(content)))
        content["metadata"].update(managedFields=[], resourceVersion="8")
        self.objects[content["kind"], content["metadata"]["name"]] = content
        return ""

    _create = _replace

    def _delete(self, _argv, *words):
        del self.objects[OF_PLURAL[words[-2].partition(".")[0]], words[-1]]
        return ""

    def _patch(self, argv, *words):
        patch = json.loads(next(each for each in argv if each.startswith("--patch="))[8:])
        found = self.objects["DaemonSet", words[-1]]
        annotations = found["metadata"].setdefault("annotations", {})
        for target, given in (
            (annotations, patch["metadata"]["annotations"]),
            (found["spec"], patch["spec"]),
        ):
            target.update(given)
            for key in (key for key, value in given.items() if value is None):
                del target[key]
        return ""

    def _other(self, _argv, *words):
        self.writes.append(words)
        return ""

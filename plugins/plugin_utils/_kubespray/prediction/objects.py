# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find manually edited fields of API objects that a Kubespray run would overwrite.

kubectl apply resets the fields that are in the manifest and keeps the others. It replaces each file in a ConfigMap as a
whole.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Sequence

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.addon_objects import (
    EDITED,
    TOO_LARGE,
)
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.entries import normal

from ..index.source import Index
from ..index.tasks import Task
from ..settings.values import Values
from .conditions import UNKNOWN
from .difference import selector
from .outputs import Output
from .overwrites import Edit, Files, Templates
from .whole_files import destination

# kubeadm writes this ConfigMap. It lists every field, with an empty value if the template has none.
_KUBE_PROXY = "ConfigMap/kube-system/kube-proxy"
_UNSET = ("", "0", "0.000s", "[]", "{}", "null", "false")
# The only fields for which kubeadm replaces an empty value with a default.
_DEFAULTED = re.compile(
    r":\.?(?:bindAddress|clusterCIDR|clientConnection\.kubeconfig|featureGates.*)$|kubeconfig\.conf"
)

_ROLES = ("kubernetes-apps", "network_plugin")


class Objects(Templates):
    """Compares live API objects with Kubespray's rendered manifests, as Templates does for files.

    An object's path is KIND/NAMESPACE/NAME. The callback `runs(task, by_kubeadm)` selects the tasks to render.
    """

    def __init__(self, index: Index, values: Values, runs: Callable[[Task, bool], bool]) -> None:
        self._runs = runs
        super().__init__(index, values)

    def unpredicted(self, files: Files) -> list[str]:
        """Return the objects that cannot be compared with Kubespray's manifests.

        These are objects that are too large, and edited objects whose name matches the file name of a template that
        could not be rendered.
        """
        return [
            path
            for path, live in files.items()
            if (
                TOO_LARGE in live
                if path in self._now
                else EDITED in live
                and any(f"/{path.rpartition('/')[2]}" in each for each in self._unrendered)
            )
        ]

    def _deleted(self, path: str, expected: Sequence[str], live: Collection[str]) -> list[str]:
        if path == _KUBE_PROXY or TOO_LARGE in live:
            return []
        return [name for name in expected if name.startswith(".data.") and name not in live]

    def _is_writer(self, task: Task) -> bool:
        if destination(task).endswith("/kubeadm-config.yaml"):
            return task.role != "download" and self._runs(task, True)
        return bool(task.templates) and task.role.startswith(_ROLES) and self._runs(task, False)

    def _whole_writers(self) -> list[Task]:
        return []

    def _selector(self, task: Task) -> object:
        return selector(task)

    def _target(self, output: Output, values: Values) -> str:
        # Compare only the kube-proxy ConfigMap and objects that come from a manifest, which have a `kind`. That
        # excludes the DNS autoscaler's ConfigMap, which Kubespray does not apply.
        is_applied = output.target == _KUBE_PROXY or any(
            name == ".kind" for name, _value in output.entries
        )
        return output.target if output.kind == "object" and is_applied else ""

    def _survives(self, edit: Edit) -> bool:
        # Do not report a checksum field: it is derived from a ConfigMap, which is compared separately.
        if "checksum" in edit.name or edit.name in (EDITED, TOO_LARGE):
            return True
        if edit.path == _KUBE_PROXY:
            written, live = (normal(edit.name, each) for each in (edit.written, edit.value))
            return written in _UNSET and (live in _UNSET or bool(_DEFAULTED.search(edit.name)))
        file = edit.name.partition(":")[0]
        names = [name for name, _value in self._now[edit.path] if name.startswith(f"{file}:")]
        return not edit.written and (not names or UNKNOWN in "".join(names))

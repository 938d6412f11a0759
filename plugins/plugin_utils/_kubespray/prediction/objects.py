# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The fields of API objects that Kubespray's templates do not produce.

kubectl apply resets the fields that a manifest has, and keeps the others. It replaces each file of a ConfigMap whole.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator

from ..index.source import Index
from ..index.tasks import Task
from ..settings.values import Values
from .conditions import UNKNOWN
from .outputs import Output
from .overwrites import Edit, Files, Templates, destination

# kubeadm writes it, and fills in its own defaults for these values.
_KUBE_PROXY = "ConfigMap/kube-system/kube-proxy"
_UNSET = ("", "0", "0.000s", "[]", "{}", "null")
_ROLES = ("kubernetes-apps", "network_plugin")


class Objects(Templates):
    """runs(task, by_kubeadm) selects the tasks. A path is KIND/NAMESPACE/NAME."""

    def __init__(self, index: Index, values: Values, runs: Callable[[Task, bool], bool]) -> None:
        self._runs = runs
        super().__init__(index, values)

    def edits(self, files: Files) -> Iterator[Edit]:
        yield from super().edits(files)
        for path in (each for each in self._now if each in files and each != _KUBE_PROXY):
            always = frozenset.intersection(
                *(each.get(path, frozenset()) for each in self._accepted)
            )
            for name, value in sorted(always):
                if (
                    name.startswith(".data.")
                    and name not in files[path]
                    and UNKNOWN not in name + value
                ):
                    yield Edit(path, name, "", value)

    def _is_writer(self, task: Task) -> bool:
        if destination(task).endswith("/kubeadm-config.yaml"):
            return task.role != "download" and self._runs(task, True)
        return bool(task.templates) and task.role.startswith(_ROLES) and self._runs(task, False)

    def _selector(self, task: Task) -> object:
        return [task.entry.get(key) for key in ("loop", "with_items", "template")]

    def _target(self, output: Output, values: Values) -> str:
        # The DNS autoscaler's ConfigMap is predicted too, but has no manifest.
        is_applied = output.target == _KUBE_PROXY or any(
            name == ".kind" for name, _value in output.entries
        )
        return output.target if output.kind == "object" and is_applied else ""

    def _survives(self, edit: Edit) -> bool:
        # It follows from a ConfigMap, which is compared itself.
        if "checksum" in edit.name:
            return True
        if edit.path == _KUBE_PROXY:
            return edit.written in _UNSET
        file = edit.name.partition(":")[0]
        names = [name for name, _value in self._now[edit.path] if name.startswith(f"{file}:")]
        return not edit.written and (not names or UNKNOWN in "".join(names))

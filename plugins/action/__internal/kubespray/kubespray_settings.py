# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Report the requirements that this cluster's Kubespray configuration places on its hosts."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path
from typing import Any, ClassVar

from ansible import constants as C
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.isolation import isolated
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Unknown, all_unknown
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.reasons import NO_SETTINGS
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.requirements import (
    evaluate,
    model,
    shapes,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import (
    downloads as download_checks,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import templates, wrong
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import record
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.plan import is_sample
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups as _groups
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import (
    collection,
    variable_names,
    versions,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.prediction import (
    string_booleans,
    usage,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import (
    booleans,
    collect,
    downloads,
    images,
    overridden,
    unloaded,
    unread,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.values import Values
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.variables import (
    given,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_kubespray/settings."""

    spec: ClassVar = {"rehearse": {"type": "bool", "default": False}}

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view = RunView(self, task_vars)
        root = view.root
        if root is None:
            return _nothing()
        try:
            kubespray = collection.read(root)
            if not collection.has_defaults(root):
                return _nothing(
                    f"Kubespray {kubespray.version} has no role kubespray_defaults, where this version of k8n.cluster "
                    f"looks for its variables."
                )
            variables = view.variables
            cluster = collect.Cluster(
                variables.of_host(_first(task_vars, "kube_control_plane", "k8s_cluster")),
                variables.of_host(_first(task_vars, "etcd", "kube_control_plane", "k8s_cluster")),
                task_vars["hostvars"],
                self._task.get_variable_manager().extra_vars,
            )
            values = cluster.control_plane
            found = given(self._task.get_variable_manager(), task_vars["groups"])
            directory = Path(str(found["inventory_dir"])) if found.get("inventory_dir") else None
            judged = wrong.judge(
                images.wrong(values),
                downloads.wrong(values),
                versions.read(kubespray.version, values.text("kube_version"), values.raw),
                images.mirrors_format_error(values),
                *self._given(root, found, values, directory),
                not_loaded=lambda: self._not_loaded(root, values),
                outranked=lambda: self._outranked(directory, values) if directory else (),
                is_deployed=directory is not None and (directory / deployed.FILE).exists(),
            )
            settings = collect.settings(kubespray, cluster)
            judged.add(download_checks.CHECKS, download_checks.judge(values, settings["downloads"]))
            named = {each["message"].split()[0] for each in judged.problems}
            unnamed = {name: value for name, value in found.items() if name not in named}
            misshapen = isolated("setting_invalid", shapes.find, root, unnamed, values, directory)
            judged.join(evaluate.judge(values, misshapen, root))
            if arguments["rehearse"]:
                worker = variables.of_host((task_vars["groups"].get("kube_node") or view.hosts)[-1])
                hosts = [values, cluster.etcd, worker] if len(view.hosts) > 1 else [values]
                # A rule's message about the same variable is more specific.
                said = " ".join(
                    each["message"] for each in judged.problems if each["severity"] == "block"
                )
                own = [name for name in found if name not in said.split()]
                judged.add(
                    templates.CHECKS,
                    isolated(templates.CHECKS, templates.evaluate, root, hosts, own),
                )
            return {**settings, **judged.as_result()}
        except collection.KubesprayError:
            # Return empty settings instead of failing: the controller_check task reports a broken Kubespray
            # installation, and how to fix it.
            return _nothing()

    def _not_loaded(self, root: Path, values: Values) -> list[unloaded.Unloaded]:
        try:
            known = variable_names.known(root).names
        except OSError:
            # _given() reports the same error as an unknown result of the same check.
            return []
        layout = unloaded.Layout.of_run(self._task.get_variable_manager())
        return unloaded.Search(layout, self._loader, known, values).find()

    def _outranked(self, directory: Path, values: Values) -> Iterable[overridden.Overridden]:
        copies = [*filter(is_sample, record.read(directory).files)]
        manager = self._task.get_variable_manager()
        return overridden.find(directory, copies, manager, self._loader, values) if copies else ()

    def _given(
        self, root: Path, found: dict[str, Any], values: Values, directory: Path | None
    ) -> tuple[list[unread.Unread] | Unknown, list[booleans.AsText] | Unknown]:
        """Return the user's variables that Kubespray ignores, and the booleans that it would misread."""
        # Before ansible-core 2.19 this setting does not exist, and non-boolean conditionals are always allowed.
        strict = not getattr(C, "ALLOW_BROKEN_CONDITIONALS", True)
        try:
            as_text = booleans.find(found, root, directory)
            return (
                [
                    *unread.find(found, variable_names.known(root), directory),
                    *usage.among(root, found, values, directory),
                ],
                string_booleans.with_failures(as_text, root, values) if strict else as_text,
            )
        except OSError as exc:
            why = f"Kubespray's file {exc.filename} cannot be read: {exc.strerror}."
            return Unknown("variable_unread", why), Unknown("boolean_as_text", why)


def _first(task_vars: dict[str, Any], *groups: str) -> str:
    """Return the first host of the first non-empty group, or else the task's host."""
    hosts = _groups.hosts(task_vars["groups"], groups)
    return hosts[0] if hosts else str(task_vars["inventory_hostname"])


def _nothing(why: str = NO_SETTINGS) -> dict[str, Any]:
    judged = all_unknown((*wrong.CHECKS, *download_checks.CHECKS, *model.CHECKS), why)
    return {**collect.NOTHING, **judged.as_result()}

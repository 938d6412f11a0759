# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Download Kubespray's files and images into one directory, for an air-gapped environment."""

from __future__ import annotations

from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings.downloads import (
    missing_checksums,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import selection
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups as _groups
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.bundle import (
    fetch,
    images,
    make,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.contract import check
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.values import Values
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import text
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_kubespray/bundle."""

    _supports_check_mode = False
    spec: ClassVar = {
        "path": {"type": "path", "required": True},
        "machines": {"type": "list", "elements": "str", "default": ["x86_64"]},
        "validate_only": {"type": "bool", "default": False},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view = RunView(self, task_vars)
        root = view.root
        hosts = _groups.hosts(task_vars["groups"], ("kube_control_plane", "k8s_cluster"))
        if root is None:
            raise RefusedError("", collection.not_installed())
        if not hosts:
            raise RefusedError("", "The inventory has no host in kube_control_plane.")
        if refused := check.refusal(root, "bundle"):
            raise RefusedError("\n".join(text.refusals([refused])), "Nothing was downloaded.")
        path = Path(arguments["path"]) / make.MANIFEST
        try:
            old = path.read_bytes() if path.is_file() else b""
            values = view.variables.of_host(hosts[0])
            _validate(values)
            if arguments["validate_only"]:
                return _origin(root)
            manifest = make.make(values, root, arguments["machines"], path.parent, say)
            for line in manifest["not_included"]:
                self._display.warning(line)
            return {"manifest": manifest, "changed": old != path.read_bytes()}
        except fetch.FetchError as exc:
            raise RefusedError(
                str(exc),
                "The bundle is incomplete; see the errors above. Run the same command again to resume.",
            ) from exc
        except (collection.KubesprayError, OSError) as exc:
            raise RefusedError("", str(exc)) from exc


def _origin(root: Path) -> dict[str, str]:
    """Return where git finds the installed Kubespray. For a copied directory, that is the release of its version."""
    found = selection.of_installed(root)
    name, commit = collection.pinned(
        collection.selecting(found.number) if found.directory else found.release
    )
    return {"source": found.source or collection.SOURCE, "name": name, "commit": commit}


def _validate(values: Values) -> None:
    errors = [f"{each['message']} {each['fix']}" for each in missing_checksums(values)]
    for require in (images.require_skopeo, lambda: fetch.run("curl", "--version")):
        try:
            require()
        except fetch.FetchError as exc:
            errors.append(str(exc))
    if errors:
        raise RefusedError("\n".join(errors), "Nothing was downloaded. Fix the errors above first.")

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import pin
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import (
    origin,
    release,
)


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_cluster_dir/pin."""

    spec: ClassVar = {
        "directory": {"type": "path", "required": True},
        "release": {"type": "path", "required": True},
        "origin": {"type": "dict", "required": True},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        cluster, installation = Path(arguments["directory"]), Path(arguments["release"])
        core = (release.record(installation) or {}).get("ansible_core", "")
        new = pin.of_origin(origin.Origin(**arguments["origin"]), core)
        last = pin.read(cluster) or pin.Pin("")
        # A clone whose lock file or wheelhouse has another patch release of ansible-core does not change the file.
        kubespray = collection.read(release.collection(installation, collection.COLLECTION))
        if last.release == new.release and release.core_requirements(kubespray, last.ansible_core):
            new = replace(new, ansible_core=last.ansible_core)
        if new == last:
            return {}
        text = pin.text(cluster, new)
        before = self.update(cluster / pin.FILE, text)
        say(f"{cluster / pin.FILE} now selects Kubespray {new.release}. Commit that file.")
        return {"changed": True, "diff": {"before": before, "after": text}}

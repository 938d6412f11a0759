# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Create a cluster directory from a snapshot."""

from __future__ import annotations

import re
import shutil
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.commands import playbook
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import pin
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    bulleted,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import processes
from ansible_collections.k8n.cluster.plugins.plugin_utils._files import safe_directory
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots import (
    age,
    cluster_files,
    store,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots.options import (
    Options,
    StoreError,
    plain_str,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import validation


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_files/snapshots/cluster_files."""

    spec: ClassVar = {
        "snapshot": {"type": "str", "required": True},
        "path": {"type": "str", "required": True},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if mistakes := validation.without_inventory(self._loader):
            raise RefusedError("", " ".join(mistakes))
        if not all(arguments.values()):
            raise RefusedError(
                "",
                "Name the snapshot and a new directory: -e k8n_snapshot=FILE -e k8n_dir=DIRECTORY",
            )
        snapshot, path = (
            Path(plain_str(arguments[name])).expanduser().absolute() for name in self.spec
        )
        if unsafe := safe_directory.mistakes(path, "k8n_dir"):
            raise RefusedError("", " ".join(unsafe))
        processes.remove_run_directory_at_exit()
        try:
            options = Options({}, task_vars["hostvars"])
            encrypted = age.is_encrypted(snapshot)
            identity = options.identity_file(self._loader) if encrypted else None
            _plain, content = store.load(snapshot, processes.run_directory(), identity)
            cluster_files.unpack(content.files, path, self._task.check_mode)
            if not self._task.check_mode:
                taken = re.sub(r"[^\w-]", "", content.cluster.get("taken", ""))
                copy = path / ".k8n/snapshots" / store.file_name(taken, content, encrypted)
                store.prepare(copy.parent, ())
                copy.touch(0o600)
                shutil.copyfile(snapshot, copy)
                if lacking := content.cluster.get(cluster_files.LACKS, "").splitlines():
                    say(
                        f"WARNING: the snapshot lacks these; restore them from another backup:\n{bulleted(lacking)}"
                    )
                say(_next_steps(path, content.cluster.get("kubespray", "")))
        except (StoreError, OSError) as exc:
            raise RefusedError("", f"Cannot unpack {snapshot}: {exc}") from exc
        return {"changed": True, "path": str(path)}


def _next_steps(path: Path, kubespray: str) -> Fix:
    # A snapshot from before an upgrade already selects the new release, but is restored with the one that it ran.
    selected, version = pin.read(path), ""
    if re.fullmatch(r"[\d.]+", kubespray) and not (selected and selected.has_number(kubespray)):
        version = f" -e kubespray_version={collection.selecting(kubespray)}"
    return Fix(
        f"The cluster directory is in {path}. Install Kubespray there; verify then prints the next step. If sudo "
        "needs a password, add -K to verify.",
        [
            on_control_node(["cd", str(path)]),
            on_control_node(f"ansible-playbook k8n.cluster.controller -e k8n_dir=.{version}"),
            on_control_node(". ./activate"),
            *(
                [on_control_node("ansible-playbook k8n.cluster.init -e k8n_dir=.")]
                if (path / ".k8n/init.json").exists()
                else []
            ),
            playbook("verify"),
        ],
    )

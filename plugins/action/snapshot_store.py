# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Store and open snapshots on the control node."""

from __future__ import annotations

import shutil
import time
from pathlib import Path
from typing import Any, ClassVar

from ansible import constants as C
from ansible.errors import AnsibleError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots import age, store
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots.options import (
    IDENTITY,
    Options,
    StoreError,
    plain_str,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import git
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed


class ActionModule(ControllerAction):
    """Glue: the inventory's variables to plugin_utils/_files/snapshots."""

    spec: ClassVar = {
        "state": {"type": "str", "required": True, "choices": ["prepared", "stored", "opened"]},
        "name": {"type": "str", "default": ""},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        options = Options(task_vars["groups"], task_vars["hostvars"])
        # Ansible deletes its temporary directory when the run ends, even if it fails.
        staging = Path(C.DEFAULT_LOCAL_TMP, "k8n-snapshot")
        try:
            staging.mkdir(mode=0o700, exist_ok=True)
            if arguments["state"] == "prepared":
                return self._prepare(options, staging)
            if not arguments["name"]:
                raise StoreError(f"state={arguments['state']} requires name.")
            action = self._store if arguments["state"] == "stored" else self._open
            return action(options, staging, plain_str(arguments["name"]))
        except StoreError as exc:
            raise RefusedError("", str(exc)) from exc
        except OSError as exc:
            raise RefusedError(
                "",
                f"Cannot access {exc.filename or 'the snapshot'} on the control node: {exc.strerror}.",
            ) from exc

    def _prepare(self, options: Options, staging: Path) -> dict[str, Any]:
        directory, recipients, _kept = options.directory, options.recipients, options.kept
        if not self._task.check_mode:
            git.protect(options.inventory_dir)
            store.prepare(directory, recipients)
        name = time.strftime(store.TIME, time.gmtime())
        cluster: dict[str, object] = {"taken": name}
        try:
            if record := deployed.STATE.read(options.inventory_dir):
                cluster.update({**record.settings, **record.versions})
                cluster["control_plane"] = ",".join(each.name for each in record.control_plane)
        except StateError as exc:
            # A damaged state file must not prevent a backup.
            self._display.warning(f"The snapshot will not record the cluster's settings. {exc}")
        return {"name": name, "staging": str(staging), "cluster": cluster}

    def _store(self, options: Options, staging: Path, name: str) -> dict[str, Any]:
        if self._task.check_mode:
            return {"changed": True}
        try:
            path, content = store.add(staging, options.directory, name, options.recipients)
        finally:
            shutil.rmtree(staging, ignore_errors=True)
        if content.missing:
            self._display.warning(
                f"{path} can restore etcd's data but cannot rebuild blank hosts: it lacks "
                f"{', '.join(content.missing)}. Check kube_cert_dir, and that a control plane host is reachable."
            )
        # Without any Kubernetes key, it must not displace a complete snapshot. An external CA lacks only ca.key.
        if "kubernetes/sa.key" not in content.missing:
            store.prune(path, options.kept)
        return {"changed": True, "path": str(path), "missing": content.missing}

    def _open(self, options: Options, staging: Path, name: str) -> dict[str, Any]:
        path = Path(name).expanduser().absolute()
        if not path.exists() and "/" not in name:
            path = options.directory / name
        identity = self._identity(options) if age.is_encrypted(path) else None
        plain, content = store.load(path, staging, identity)
        return {
            "path": str(plain),
            "source": str(path),
            "cluster": dict(content.cluster),
            "sha256": content.database_sha256,
            "files": store.extract_keys(content, staging),
            "bytes": plain.stat().st_size,
            "database_bytes": content.database_bytes,
            "fingerprints": content.fingerprints,
            "missing": content.missing,
        }

    def _identity(self, options: Options) -> Path | None:
        """The key file, decrypted if it is in Ansible Vault."""
        path = options.identity
        try:
            return path and Path(self._loader.get_real_file(str(path)))
        except AnsibleError as exc:
            reason = exc if path and path.exists() else "the file does not exist"
            raise StoreError(f"Cannot read {IDENTITY} ({path}): {reason}.") from exc

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Store and open snapshots on the control node."""

from __future__ import annotations

import hashlib
import os
import shutil
import time
from datetime import datetime
from pathlib import Path
from typing import Any, ClassVar

from ansible import constants as C
from ansible.utils.hashing import secure_hash
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import archive
from ansible_collections.k8n.cluster.plugins.module_utils._host.installed import encryption_keys
from ansible_collections.k8n.cluster.plugins.module_utils._host.x509 import same_cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import loaded
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import processes
from ansible_collections.k8n.cluster.plugins.plugin_utils._files import private_file
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots import (
    age,
    coverage,
    shares,
    store,
    upload,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots.options import (
    Options,
    StoreError,
    plain_str,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import git, operation
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.command import INHERITED
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import some


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_files/snapshots."""

    spec: ClassVar = {
        "state": {
            "type": "str",
            "required": True,
            "choices": ["prepared", "stored", "copied", "uploaded", "opened"],
        },
        "name": {"type": "str", "default": ""},
        "hosts": {"type": "list", "elements": "str", "default": []},
        "upload": {"type": "bool", "default": False},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        options = Options(task_vars["groups"], task_vars["hostvars"])
        processes.remove_run_directory_at_exit()
        staging = Path(C.DEFAULT_LOCAL_TMP, "k8n-snapshot")
        try:
            staging.mkdir(mode=0o700, exist_ok=True)
            if arguments["state"] == "prepared":
                return self._prepare(options, staging)
            if not arguments["name"]:
                raise StoreError(f"state={arguments['state']} requires name.")
            name = plain_str(arguments["name"])
            if arguments["state"] == "stored":
                return self._store(
                    options, staging, name, task_vars.get("ansible_inventory_sources", [])
                )
            if arguments["state"] == "copied":
                if not self._task.check_mode:
                    private_file.write(options.copied, "\n".join([name, *arguments["hosts"], ""]))
                return {"changed": True}
            if arguments["state"] == "uploaded":
                if not self._task.check_mode:
                    upload.run(options.upload, Path(name), options.inventory_dir)
                return {"changed": True}
            return self._open(options, staging, name, arguments["upload"])
        except StoreError as exc:
            raise RefusedError("", str(exc)) from exc
        except OSError as exc:
            raise RefusedError(
                "",
                f"Cannot access {exc.filename or 'the snapshot'} on the control node: {exc.strerror}.",
            ) from exc

    def _prepare(self, options: Options, staging: Path) -> dict[str, Any]:
        directory, recipients, _kept = options.directory, options.recipients, options.kept
        # A repair that takes a snapshot first must not depend on the remote storage.
        uploads = INHERITED not in os.environ and bool(options.upload)
        if not self._task.check_mode:
            git.protect(options.inventory_dir)
            shares.require_mounted(directory, options.inventory_dir)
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
        found = {"name": name, "staging": str(staging), "cluster": cluster}
        return {**found, "hosts": options.hosts, "uploads": uploads}

    def _store(
        self, options: Options, staging: Path, name: str, inventories: list[str]
    ) -> dict[str, Any]:
        if self._task.check_mode:
            return {"changed": True}
        try:
            attached, lacking = loaded.collect(options, inventories)
            is_child_run = INHERITED in os.environ
            path, content = store.add(
                staging,
                options.directory,
                name,
                options.recipients,
                attached,
                is_child_run,
                lacking,
            )
            if options.recipients and not is_child_run:
                self._check_decryption(options, staging, path)
        finally:
            shutil.rmtree(staging, ignore_errors=True)
        if content.missing:
            self._display.warning(
                f"{path} can restore etcd's data but cannot rebuild blank hosts: it lacks "
                f"{', '.join(content.missing)}. Check kube_cert_dir, and that a control plane host is reachable."
            )
        if lacking:
            self._display.warning(
                f"The snapshot lacks {some(lacking, 10)}. A rebuild may need a separate backup of each."
            )
        directory, deleted = options.inventory_dir, []
        try:
            if same_cluster(deployed.identity(directory), content.ca_keys) is False:
                self._display.warning(
                    f"{path} has other CAs than the cluster in {directory / deployed.FILE}, so it belongs to another "
                    "cluster. Each cluster needs its own directory for its inventory."
                )
            else:
                coverage.record(directory, path, content)
        except StateError as exc:
            self._display.warning(str(exc))
        started = operation.read(directory).started
        try:
            deleted = store.prune(path, content.ca_keys, options.kept, started)
        except StateError as exc:
            self._display.warning(f"No old snapshot was deleted. {exc}")
        return {
            "changed": True,
            "path": str(path),
            "missing": content.missing,
            "taken": int((store.taken(path) or datetime.now()).timestamp()),
            "sha256": secure_hash(path, hashlib.sha256),
            # If the user uploads snapshots, one that stays on this control node does not count.
            "is_good": store.kind(path) != store.WITHOUT_KEYS
            and not (is_child_run and options.is_uploading),
            "cluster_id": content.fingerprints.get(archive.ETCD, "")[:12],
            "deleted": [each.name for each in deleted],
        }

    def _check_decryption(self, options: Options, staging: Path, path: Path) -> None:
        """Open the stored file with the private key, if one is given, before it replaces an older snapshot."""
        try:
            identity = options.identity_file(self._loader)
        except StoreError as exc:
            # The variable is often set for all clones, while only some have the key.
            self._display.warning(f"The decryption of the snapshot was not tested. {exc}")
            return
        if identity:
            store.load(path, staging, identity)

    def _open(self, options: Options, staging: Path, name: str, for_host: bool) -> dict[str, Any]:
        path = Path(name).expanduser().absolute()
        if not path.exists() and "/" not in name:
            cluster = deployed.identity(options.inventory_dir)
            newest = store.latest(options.directory, cluster) if name == store.LATEST else None
            path = newest or options.directory / name
        identity = options.identity_file(self._loader) if age.is_encrypted(path) else None
        plain, content = store.load(path, staging, identity)
        encryption = content.key_files(archive.KUBERNETES).get(archive.ENCRYPTION, b"")
        return {
            "path": str(store.for_upload(plain, staging) if for_host else plain),
            "encryption_keys": encryption_keys(encryption.decode(errors="replace"))
            if content.encrypted
            else [],
            "etcd_certificates": store.extract_etcd_certificates(content, staging),
            "source": str(path),
            "cluster": dict(content.cluster),
            "sha256": content.database_sha256,
            "files": store.extract_keys(content, staging),
            "bytes": plain.stat().st_size,
            "database_bytes": content.database_bytes,
            "fingerprints": content.fingerprints,
            "ca_keys": content.ca_keys,
            "missing": content.missing,
        }

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The variables that configure where and how snapshots are stored."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible_collections.k8n.cluster.plugins.module_utils._host.files import text

from ..._text.outside import show

DIRECTORY, KEPT, MAX_AGE = "k8n_snapshot_dir", "k8n_snapshots_kept", "k8n_snapshot_max_age_hours"
RECIPIENTS, IDENTITY = "k8n_snapshot_recipients", "k8n_snapshot_identity"
HOSTS, UPLOAD = "k8n_snapshot_hosts", "k8n_snapshot_upload"
# Stands for the snapshot's path in the upload command.
FILE = "{file}"


class StoreError(Exception):
    """A snapshot cannot be stored or opened. The text is the complete message."""


def plain_str(value: str) -> str:
    """Convert Ansible's str subclass to a plain str. Before Python 3.12, pathlib can reject the subclass."""
    return str.__str__(value)  # pylint: disable=unnecessary-dunder-call


class Options:
    """The snapshot variables of the first control plane host, falling back to those of localhost.

    Each property raises StoreError for an invalid value.
    """

    def __init__(self, groups: Mapping[str, Sequence[str]], hostvars: Mapping[str, Any]) -> None:
        hosts = (*groups.get("kube_control_plane", ())[:1], "localhost")
        self._inventory = groups.get("all", ())
        self._sources = [hostvars[host] for host in hosts if host in hostvars]

    @property
    def inventory_dir(self) -> Path:
        return Path(str(self._value("inventory_dir", ".")))

    @property
    def directory(self) -> Path:
        return self._path(DIRECTORY) or self.inventory_dir / ".k8n" / "snapshots"

    @property
    def identity(self) -> Path | None:
        if re.search("AGE-SECRET-KEY-|PRIVATE KEY", str(self._value(IDENTITY, ""))):
            raise StoreError(f"{IDENTITY} contains a private key; expected the path of a key file.")
        return self._path(IDENTITY)

    @property
    def recipients(self) -> list[str]:
        value = self._value(RECIPIENTS, [])
        listed = value if isinstance(value, (list, tuple)) else str(value).split(",")
        keys = [str(each).strip() for each in listed]
        # Do not quote the value in the error, because the user may have given a private key by mistake.
        if not all(key.startswith(("age1", "ssh-")) and key.isprintable() for key in keys):
            raise StoreError(
                f"{RECIPIENTS} must be a list of public keys that start with age1 or ssh-."
            )
        return keys

    @property
    def hosts(self) -> list[str]:
        """The hosts that receive a copy of the snapshot."""
        value = self._value(HOSTS, [])
        names = value if isinstance(value, (list, tuple)) else str(value).replace(",", " ").split()
        if unknown := [name for name in names if name not in self._inventory]:
            raise StoreError(
                f"{HOSTS} has {show(unknown[0])}; expected names of inventory hosts. Correct the name, or add the host."
            )
        return [*map(str, names)]

    @property
    def upload(self) -> list[str]:
        """The words of the upload command, if there is one."""
        value = self._value(UPLOAD, None) or []
        try:
            words = [*map(str, value)] if isinstance(value, list) else shlex.split(str(value))
        except ValueError as exc:
            raise StoreError(f"{UPLOAD} is not a command: {exc}. Balance its quotes.") from exc
        # Do not quote the value, which may have a password.
        if words and not any(FILE in each for each in words):
            raise StoreError(
                f"{UPLOAD} has no {FILE}; expected a command such as: rclone copy {FILE} remote:backups"
            )
        if words and not self.recipients:
            raise StoreError(
                f"{UPLOAD} uploads only encrypted snapshots, because a snapshot has every key of the cluster. Set "
                f"{RECIPIENTS} to the public key from age-keygen."
            )
        return words

    @property
    def is_uploading(self) -> bool:
        return bool(self._value(UPLOAD, None))

    @property
    def copied(self) -> Path:
        """The state file that names the last snapshot copied to hosts, then those hosts, one per line."""
        return self.inventory_dir / ".k8n" / "snapshot-copies"

    @property
    def last_copy(self) -> tuple[str, list[str]]:
        name, *holders = (text(self.copied) or "\n").splitlines()
        return name, holders

    @property
    def credentials_dir(self) -> Path | None:
        return self._path("credentials_dir")

    @property
    def kept(self) -> int:
        return self._number(KEPT, 5, "such as 5, or 0 to keep all")

    @property
    def max_age_hours(self) -> int:
        return self._number(MAX_AGE, 26, "such as 26, or 0 for no limit")

    def is_set(self, name: str) -> bool:
        return any(name in each for each in self._sources)

    def identity_file(self, loader: Any) -> Path | None:
        """Return the path of the age private key, or of a decrypted copy if it is in Ansible Vault."""
        path = self.identity
        try:
            return path and Path(loader.get_real_file(str(path)))
        except AnsibleError as exc:
            reason = exc if path and path.exists() else "the file does not exist"
            raise StoreError(f"Cannot read {IDENTITY} ({path}): {reason}.") from exc

    def _number(self, name: str, default: int, example: str) -> int:
        value = self._value(name, default)
        if not re.fullmatch("[0-9]+", str(value)):
            raise StoreError(f"{name} is {show(value)}. Give a whole number, {example}.")
        return int(value)

    def _path(self, name: str) -> Path | None:
        value = self._value(name, "")
        # Reject "{{" too: up to ansible-core 2.18, a template with an undefined variable is returned unrendered.
        if not isinstance(value, str) or "{{" in value:
            raise StoreError(f"{name} is {show(value)}; expected a path on the control node.")
        return self.inventory_dir / os.path.expanduser(plain_str(value)) if value else None

    def _value(self, name: str, default: object) -> Any:
        try:
            return next((each[name] for each in self._sources if name in each), default)
        except AnsibleError as exc:
            raise StoreError(f"Cannot evaluate {name}: {exc}") from exc

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Collect the files that Ansible loads for a cluster, to store them in its snapshots."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from ansible import constants as C
from ansible import context

from .._files.snapshots import cluster_files
from .._files.snapshots.options import Options, StoreError, plain_str
from .._files.state.store import StateError
from .._kubespray.settings import recorded

_SECRET_OPTIONS = ("private_key_file", "become_password_file", "connection_password_file")
_SECRET_SETTINGS = (
    "DEFAULT_VAULT_PASSWORD_FILE",
    "BECOME_PASSWORD_FILE",
    "CONNECTION_PASSWORD_FILE",
)


def collect(options: Options, inventories: Sequence[str]) -> tuple[dict[str, bytes], list[str]]:
    """Return the file contents by archive name, and the list of omitted items. Raises OSError."""
    directory = options.inventory_dir
    loaded = [
        str(path)
        for each in inventories
        for path in _of_inventory(Path(plain_str(each)), directory)
    ]
    loaded += (
        os.path.expanduser(each[1:])
        for each in context.CLIARGS.get("extra_vars") or ()
        if each.startswith("@")
    )
    loaded += [C.CONFIG_FILE] if C.CONFIG_FILE else []
    secret = [
        *map(context.CLIARGS.get, _SECRET_OPTIONS),
        *(getattr(C, name) for name in _SECRET_SETTINGS),
    ]
    secret += context.CLIARGS.get("vault_password_files") or ()
    secret += (
        each.rpartition("@")[2]
        for each in (*context.CLIARGS.get("vault_ids", ()), *C.DEFAULT_VAULT_IDENTITY_LIST)
    )
    with contextlib.suppress(StoreError):
        secret.append(options.identity)
    with contextlib.suppress(StoreError):
        loaded += [str(options.credentials_dir)] if options.credentials_dir else []
    files, lacking = cluster_files.collect(
        directory, loaded, [str(each) for each in secret if each]
    )
    return files, [
        *lacking,
        *_extra_variables(directory, {*map(os.path.basename, [*files, *lacking])}),
    ]


def _of_inventory(source: Path, directory: Path) -> Iterator[Path]:
    """Yield the paths that an inventory source loads.

    If the source is the cluster directory itself, other content such as logs and keys is skipped.
    """
    if os.path.isdir(source) and directory.is_relative_to(source):
        yield from (
            path
            for path in sorted(source.iterdir())
            if path.name in ("hosts", "inventory", "group_vars", "host_vars")
            or path.suffix in (".json", ".toml", ".py")
        )
    elif os.path.exists(source):
        yield source
        yield from (
            ()
            if source.is_dir()
            else (source.parent / name for name in ("group_vars", "host_vars"))
        )


def _extra_variables(directory: Path, known: set[str]) -> list[str]:
    """Return the -e options that supplied deployed settings, so that the snapshot can list them as missing.

    A snapshot that is taken without those options, such as a scheduled one, cannot include their values. Files in
    `known` are not listed.
    """
    sources: Mapping[str, Mapping[str, str]] = {}
    with contextlib.suppress(StateError):
        sources = record.sources if (record := recorded.STATE.read(directory)) else {}
    return sorted(
        {
            f"-e {name}" if label == "-e" else label
            for name, labels in sources.items()
            for label in labels.values()
            if label.startswith("-e") and label.removeprefix("-e @") not in known
        }
    )

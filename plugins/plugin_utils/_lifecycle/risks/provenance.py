# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Tell manual edits from what the deployed Kubespray release wrote, when another release is installed.

The deployed release's templates are then gone, so this relies on the state files and on managedFields.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.addon_objects import EDITED
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.entries import digests

from ..._checks.deployed import drift
from ..._inventory import deployed
from ..._kubespray import collection
from ..._kubespray.prediction.overwrites import Edit, Files, unquoted
from ..._kubespray.settings.history import History
from ..._kubespray.settings.recorded import Tables


def to_record(root: Path, edits: Mapping[str, Iterable[Edit]]) -> Tables:
    """Return Recorded.edits for the edits that adopt has found with the Kubespray in `root`."""
    hosts = {host: " ".join(sorted({*map(_digest, each)})) for host, each in edits.items()}
    return {collection.read(root).version: hosts} if hosts else {}


class Provenance(NamedTuple):
    """The drift baseline of the deployed release, and the manual edits in it."""

    baseline: Mapping[str, Files]
    adopted: Mapping[str, str]

    @classmethod
    def read(cls, history: History) -> Provenance | None:
        """Return None if the installed Kubespray is the deployed one. Raises StateError and KubesprayError."""
        folder = history.chosen.directory
        state = deployed.STATE.read(folder) if folder else None
        release = state.versions.get("kubespray") if state else None
        if not (folder and release) or release == collection.read(history.root).version:
            return None
        # A comparison with any other release than the deployed one says nothing about edits.
        return cls(drift.STATE.read(folder) or {}, history.recorded.edits.get(release, {}))

    def is_manual(self, host: str, edit: Edit, live: Files) -> bool | None:
        """Return whether a difference from the installed release is a manual edit, or None without any evidence."""
        if edit.is_object:
            return EDITED in live[edit.path]
        if _digest(edit) in self.adopted.get(host, "").split():
            return True
        if edit.path not in self.baseline.get(host, ()):
            return None
        was, now = (
            dict(map(unquoted, each.get(edit.path, {}).items()))
            for each in (self.baseline[host], live)
        )
        # The other fields of a static pod have different names in the baseline.
        if edit.component and not edit.is_flag:
            return any(was.get(name) != now.get(name) for name in {*was, *now} if name[:2] != "--")
        return was.get(edit.name) != now.get(edit.name)


def _digest(edit: Edit) -> str:
    return digests([(edit.path, edit.name)]).pop()

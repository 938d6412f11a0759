# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The Kubespray variables that were deployed, in .k8n/settings.json."""

from __future__ import annotations

from ..._files.state.store import DIRECTORY, RESTORE_OR_ADOPT, StateFile, tables

STATE = StateFile(
    DIRECTORY / "settings.json",
    1,
    lambda data: tables(data["hosts"]),
    RESTORE_OR_ADOPT,
    max_bytes=2**28,
    sort_keys=True,
)

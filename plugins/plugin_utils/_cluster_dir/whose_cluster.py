# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that a run acts on the cluster whose directory it was started in."""

from __future__ import annotations

import os
from pathlib import Path

from ansible import constants as C
from ansible import context

from . import directory


def inventories() -> list[str]:
    """Return the inventories given with -i, or [] if Ansible uses the configured default."""
    found = list(context.CLIARGS.get("inventory") or ())
    return [] if found == list(C.DEFAULT_HOST_LIST) else found


def mistakes() -> list[str]:
    """Return the errors of directory.wrong_cluster_errors for this run, or none if -i names the cluster."""
    if inventories():
        return []
    return directory.wrong_cluster_errors(
        os.environ.get("ANSIBLE_CONFIG"), context.CLIARGS.get("args") or (), Path.cwd()
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Match a failed task against the tables of known causes."""

from __future__ import annotations

import re
from dataclasses import replace

from .._ssh import reasons
from .causes import access, api, components, configuration, downloads, host
from .causes.model import Known
from .kubeadm import refused

# Lines to remove before matching known causes: the task's command line and warnings. They also appear in successful
# runs, so they could match a wrong cause.
_NOISE = re.compile(r"^(cmd: |(std\w+: )?[ \t]*(\[WARNING|W\d{4} \d)).*", re.MULTILINE)
# Errors that occur before a task's module runs. For these, explain() ignores the task's name, which says nothing about
# the cause.
_NOT_RUN = re.compile(r"undefined variable|is undefined|conditional check .* failed")
_SSH = re.compile(
    r"connect to the host via ssh|install the sshpass|Failed to authenticate:|Invalid/incorrect password"
)
_IMAGE_PULL = re.compile(r"failed to pull image.*", re.IGNORECASE)

# The causes that are not in a task, but in the host or the access to it.
OUTSIDE = (*access.TABLE, *host.TABLE)
# The first match wins, so specific errors come before entries that match only a task.
TABLE = (
    *access.TABLE,
    *configuration.TABLE,
    *host.TABLE,
    *(replace(known, path=known.path or downloads.ROLES) for known in downloads.TABLE),
    *api.TABLE,
    *components.TABLE,
)


def explain(
    message: str, task: str, path: str, address: str = "HOST", user: str = ""
) -> tuple[Known, ...]:
    """Return the known causes of a failed task: every kubeadm preflight error, or else the first matching entry."""
    if _SSH.search(message):
        reason = reasons.find(message.splitlines())
        where = "to the jump host " if reason.of_jump_host else ""
        fix = reasons.filled(reason.fix, address, user)
        return (Known("", f"The SSH connection {where}failed.", fix),)
    message = _NOISE.sub("", message)
    found = tuple(Known("", meaning, fix) for meaning, fix in refused(message))
    # TABLE matches download errors only in Kubespray's download roles. kubeadm pulls images in other roles too, so
    # match a failed pull separately.
    if pull := _IMAGE_PULL.search(message):
        found += _first((*host.TABLE, *downloads.TABLE), pull[0], task, path)
    return found or _first(TABLE, message, "" if _NOT_RUN.search(message) else task, path)


def _first(table: tuple[Known, ...], message: str, task: str, path: str) -> tuple[Known, ...]:
    return next(((known,) for known in table if known.fits(message, task, path)), ())

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Test the SSH login to a new cluster's hosts. The test needs neither Kubespray nor Python on the hosts."""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, fix_of

from .._inventory import deployed
from .._ssh.unreachable import unreachable
from .._text.words import some
from . import record, up

PLAYBOOK = "k8n.cluster.__internal.login"


class Answer(NamedTuple):
    """The login result for one host, as the playbook reports it."""

    address: str
    user: str
    key_file: str
    error: str
    ran: bool


def is_due(directory: Path) -> bool:
    """Return whether to test the login: the cluster is not deployed yet, and site.yml is unedited.

    An edited site.yml may set up SSH access itself.
    """
    site = directory / up.SITE
    return (
        site.is_file()
        and not (directory / deployed.FILE).exists()
        and record.read(directory).files.get(up.SITE) == record.checksum(site.read_bytes())
    )


def read(path: Path) -> list[Answer]:
    """Read the login playbook's results. Return [] if it wrote none; preflight, which runs later, reports why."""
    try:
        return [Answer(**each) for each in json.loads(path.read_bytes())]
    except (OSError, TypeError, ValueError):
        return []


def refusal(answers: Sequence[Answer]) -> str:
    """Return the cause and fix of a failed login, or "" if none failed.

    Only the first failed host is explained, so that the message fits on one screen.
    """
    if not (failed := [each for each in answers if each.error]):
        return ""
    first, *others = failed
    is_missing = first.key_file and not Path(first.key_file).expanduser().exists()
    problem = unreachable(
        first.error.removeprefix("Task failed: "),
        first.address,
        first.user,
        first.key_file if is_missing else None,
        first.key_file,
    )
    rest = (
        f" The login also fails on {some([each.address for each in others], 5)}." if others else ""
    )
    return f"{problem['message']}{rest}\n{Fix(fix_of(problem))}"

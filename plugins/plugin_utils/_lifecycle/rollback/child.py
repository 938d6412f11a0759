# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Pass a request to a child run, and collect its reports."""

from __future__ import annotations

import hashlib
import json
import tempfile
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible import constants as C

from ..._files import private_file

# The name of the extra variable that holds the request: a mapping whose keys select the plays to run and their hosts.
REQUEST = "_k8n_change"
BEGIN = "k8n.cluster.__internal.begin_change"
GUARDED = "k8n.cluster.__internal.guarded"
ROLLBACK = "k8n.cluster.__internal.rollback"


class Result(NamedTuple):
    """A playbook run's exit status and reports.

    `reports` are keyed by kind, then by host. A report about the whole cluster has the host "".
    """

    code: int
    reports: Mapping[str, Mapping[str, Any]]

    def of(self, kind: str) -> Mapping[str, Any]:
        return self.reports.get(kind, {})


def run(
    call: Callable[[Sequence[str]], int],
    command: Sequence[str],
    request: Mapping[str, Any],
    variable: str = REQUEST,
) -> Result:
    with tempfile.TemporaryDirectory(dir=C.DEFAULT_LOCAL_TMP, ignore_cleanup_errors=True) as name:
        given = Path(name, "request")
        given.write_text(json.dumps({variable: {**request, "reports": name}}), encoding="utf-8")
        code = call([*command, "-e", f"@{given}"])
        return Result(code, read(name))


def report(directory: str, kind: str, host: str, found: object) -> None:
    name = hashlib.sha256(f"{kind} {host}".encode()).hexdigest()
    private_file.write(
        Path(directory, f"{name}.json"), json.dumps([kind, host, found], default=str)
    )


def read(directory: str) -> dict[str, dict[str, Any]]:
    reports: dict[str, dict[str, Any]] = {}
    for path in Path(directory).glob("[!.]*.json"):
        kind, host, found = json.loads(path.read_bytes())
        reports.setdefault(kind, {})[host] = found
    return reports

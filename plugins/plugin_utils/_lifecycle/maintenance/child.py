# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run plays of maintain_hosts.yml, and read their registered results."""

from __future__ import annotations

import json
import tempfile
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible import constants as C


def run(call: Callable[[Sequence[str]], int], step: Mapping[str, Any]) -> dict[str, Any] | None:
    """Run maintain_hosts.yml for one step. Return its results, or None if the run fails."""
    with tempfile.TemporaryDirectory(dir=C.DEFAULT_LOCAL_TMP) as name:
        given, report = Path(name, "step.json"), Path(name, "report.json")
        variables = {"_k8n_maintain": {**step, "report_to": str(report)}}
        given.write_text(json.dumps(variables), encoding="utf-8")
        if call(["k8n.cluster.maintain_hosts", "-e", f"@{given}"]) or not report.exists():
            return None
        return dict(json.loads(report.read_bytes()))

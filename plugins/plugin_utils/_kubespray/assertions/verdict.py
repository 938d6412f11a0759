# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The results of auditing Kubespray's check tasks (gates)."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

FAILS, UNKNOWN, PASSES, NOT_RUN = "fails", "unknown", "passes", "not_run"
# The reason given for an unknown verdict if the host's facts could not be gathered.
NO_FACTS = "the facts of this host are not known"


@dataclass(frozen=True)
class Verdict:
    """The predicted result of one check task on one host."""

    state: str
    expression: str = ""
    # The variables that the expression read, as (name, formatted value) pairs.
    values: tuple[tuple[str, str], ...] = ()
    message: str = ""
    # For UNKNOWN: why the result cannot be predicted.
    reason: str = ""
    # For FAILS: advice specific to these values, if there is any beyond the check's generic advice.
    fix: str = ""
    # For FAILS: true if the expression could not be evaluated at all. The user cannot waive such a failure.
    broken: bool = False
    # For FAILS: Ansible's error, if the expression raised one instead of returning false.
    error: str = ""


@dataclass
class Findings:
    """The predicted results by check id and host, and the commands to run on hosts to resolve unknown results."""

    verdicts: dict[str, dict[str, Verdict]] = field(default_factory=dict)
    # The ids of the run_once checks, whose result on one host applies to all hosts.
    once: set[str] = field(default_factory=set)
    # Maps a host to the read-only commands that must run there, without duplicates.
    requests: dict[str, list[dict[str, Any]]] = field(default_factory=dict)

    def add(self, gate: str, host: str, verdict: Verdict) -> None:
        """Record the result of a check task (`gate`) on a host.

        Kubespray runs some checks twice. The first result is kept, because Kubespray has changed the host by the second
        time. A failure, however, always replaces an earlier result.
        """
        hosts = self.verdicts.setdefault(gate, {})
        before = hosts.get(host)
        if before is None or before.state == NOT_RUN or verdict.state == FAILS:
            hosts[host] = verdict

    def request(self, host: str, wanted: dict[str, Any]) -> None:
        """Record a command to run on a host, unless it is already recorded."""
        asked = self.requests.setdefault(host, [])
        if wanted not in asked:
            asked.append(wanted)

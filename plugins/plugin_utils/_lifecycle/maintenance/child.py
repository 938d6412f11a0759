# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run plays of maintain_hosts.yml, and read their registered results."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..rollback import child

_KIND = "results"


def run(call: Callable[[Sequence[str]], int], step: Mapping[str, Any]) -> dict[str, Any] | None:
    """Run maintain_hosts.yml for one step. Return its results, or None if the run fails."""
    result = child.run(call, ["k8n.cluster.__internal.maintain_hosts"], step, "_k8n_maintain")
    return None if result.code else result.of(_KIND).get("")


def report(directory: str, results: Mapping[str, Any]) -> None:
    child.report(directory, _KIND, "", results)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Parse the registered results of the check tasks. A task that failed without results becomes a problem."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block

from .._checks.levels import BLOCK, WARN
from .._checks.model import Judged, Skipped, Unknown


def of_host(result: object) -> Judged:
    """Parse a host's result from node_probe or cluster_check."""
    return _judged_or(
        result,
        block(
            "probe_failed",
            f"The check did not run: {_said(result)}",
            "Fix the error of this host's failed task above, or run it again with -vvv on this host.",
        ),
    )


def of_controller(result: object) -> Judged:
    """Parse the result of controller_check."""
    return _judged_or(
        result,
        block(
            "controller_unknown",
            f"The control node check did not run: {_said(result)}",
            "Fix the error of the failed task above.",
        ),
    )


def of_inventory(result: object) -> Judged:
    """Parse the result of the quorum module."""
    return _judged_or(
        result,
        block(
            "etcd_members",
            _said(result, "The etcd members could not be determined."),
            "Put an odd number of hosts in the etcd inventory group.",
        ),
    )


def of_settings(result: object) -> Judged:
    """Parse the findings of kubespray_settings about the user's settings."""
    return _judged(result) or Judged()


def of_between(result: object) -> Iterator[tuple[str | None, Judged]]:
    """Yield (host, results) from a check between hosts. The host is None for results about the whole cluster."""
    given = result.get("hosts") if isinstance(result, Mapping) else None
    if isinstance(result, Mapping) and isinstance(given, Mapping):
        for name, said in [*given.items(), (None, result.get("cluster"))]:
            judged = _judged(said)
            if judged is not None:
                yield None if name is None else str(name), judged
    elif not (isinstance(result, Mapping) and result.get("skipped")):
        problem = block(
            "between_failed",
            f"A check between the hosts did not run: {_said(result)}",
            "Fix the error of the failed task above, or run it again with -vvv.",
        )
        yield None, Judged([problem])


def _judged_or(result: object, failed: Problem) -> Judged:
    """Return the parsed check results, or only the problem `failed` if the task returned none."""
    return _judged(result) or Judged([failed])


def _judged(result: object) -> Judged | None:
    """Parse a task result as check results. Return None if it has another format."""
    given = result.get("problems") if isinstance(result, Mapping) else None
    if not isinstance(result, Mapping) or not isinstance(given, list):
        return None
    if not all(map(_is_problem, given)):
        return None
    return Judged(
        [dict(problem) for problem in given],  # type: ignore[misc]  # as _is_problem has seen
        [name for name in _list(result.get("passed")) if isinstance(name, str)],
        [Unknown(*pair) for pair in _reasons(result.get("unknown"))],
        # Read skipped checks from both keys. The top level of a task result uses "not_applicable", because Ansible
        # would take a "skipped" key there to mean that the whole task was skipped.
        [
            Skipped(*pair)
            for key in ("skipped", "not_applicable")
            for pair in _reasons(result.get(key))
        ],
    )


def _said(result: object, otherwise: str = "it returned nothing") -> str:
    said = result.get("msg") if isinstance(result, Mapping) else None
    return " ".join(str(said or otherwise).split()).removeprefix("Task failed: ")


def _is_problem(value: object) -> bool:
    return (
        isinstance(value, Mapping)
        and all(isinstance(value.get(key), str) for key in ("id", "severity", "message", "fix"))
        and value["severity"] in (BLOCK, WARN)
    )


def _list(value: object) -> Sequence[Any]:
    return value if isinstance(value, list) else ()


def _reasons(value: object) -> list[tuple[str, str]]:
    return [
        (str(each["id"]), str(each.get("reason", "")))
        for each in _list(value)
        if isinstance(each, Mapping) and "id" in each
    ]

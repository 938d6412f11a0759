# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Turn a host's problems into an Ansible task result."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, fix_of

from .._text.fixes import for_host, joined, printable_fix


def joined_fix(problems: Iterable[Problem]) -> str:
    """Join the distinct fixes into one string, in the order of the problems."""
    return joined(dict.fromkeys(problem["fix"] for problem in problems))


def summary(problems: Iterable[Problem]) -> str:
    """Join every problem's message and fix into one string."""
    return joined(f"{problem['message']} Fix: {problem['fix']}" for problem in problems)


def pasteable(
    host: str, problems: Iterable[Problem], is_new: Callable[[str], bool] = lambda _text: True
) -> str:
    """Return the fixes that have commands, as text to print directly so that the commands can be pasted.

    In a task result they would be unusable: Ansible line-wraps warnings, and escapes the message of a failed task.
    `is_new` is false for a fix that was already printed for another host.
    """
    fixes = (
        f"Fix for {problem['id']}: {printable_fix(for_host(fix_of(problem), host))}"
        for problem in problems
        if "commands" in problem
    )
    return "\n".join(filter(is_new, fixes))


def _brief(problem: Problem) -> str:
    """Return a problem's message and fix, or a reference to the fix if pasteable() prints it."""
    if "commands" in problem:
        return f"{problem['message']} See the fix for {problem['id']} above."
    return f"{problem['message']} Fix: {problem['fix']}"


def for_display(result: Mapping[str, Any]) -> dict[str, Any]:
    """Return a failed result without its copies of the fixes, which the default callback would print for each host."""
    blocking = [each for each in result["problems"] if each["severity"] == "block"]
    kept = {key: value for key, value in result.items() if key not in ("fix", "problems")}
    return {**kept, "msg": " ".join(map(_brief, blocking))}


def outcome(
    host: str, values: Mapping[str, Any], problems: list[Problem], fail: bool
) -> dict[str, Any]:
    """Return the task result for a check that found `values` and `problems` on a host.

    If `fail` is true, blocking problems fail the task and the others become task warnings, so that a user who runs a
    single check sees them. Otherwise the problems are only returned.
    """
    result: dict[str, Any] = {
        **values,
        "changed": False,
        "problems": problems,
        "fix": joined_fix(problems),
    }
    if not fail:
        return result
    warnings = [
        # Prefix the host name: Ansible does not add it, and prints identical warnings only once.
        f"{host}: {_brief(problem)}"
        for problem in problems
        if problem["severity"] != "block"
    ]
    if warnings:
        result["warnings"] = [*values.get("warnings", ()), *warnings]
    blocking = [problem for problem in problems if problem["severity"] == "block"]
    if blocking:
        result.update(failed=True, msg=summary(blocking))
    return result

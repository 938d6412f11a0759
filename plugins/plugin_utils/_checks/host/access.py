# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Complete the results of the SSH, sudo and hostname checks: determine which passed and which did not run."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import chain
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block

from ..._text.outside import printable
from ..listed import ESSENTIAL, OF_ACCESS, OF_SUDO
from ..model import Finding, Judged, Skipped, Stage, Unknown, finding_id
from ..reasons import NOT_RUN

_ESSENTIAL = frozenset(check.id for check in ESSENTIAL)
RENAMES = "override_system_hostname"
_MISMATCH = "hostname_mismatch"
_KEEPS = "Kubespray keeps the current hostname (override_system_hostname is false)."
_LOGIN_CHECKS = ("ssh_slow_connect", "ssh_timeout_short")


def renames(value: object) -> bool:
    """Return whether Kubespray sets the hostname to the inventory name. `value` is override_system_hostname."""
    return bool(boolean(value, strict=False))


def judge(
    values: Mapping[str, Any], problems: Sequence[Problem], renamed: bool = True, sudo: bool = True
) -> Judged:
    """Return the results of a host's SSH, sudo and hostname checks.

    `values` has latency, sudo and hostname from node_probe, each None if unknown. `problems` are those already found.
    `renamed` is true if Kubespray sets the hostname to the inventory name. `sudo` is true if the become method is sudo.
    """
    findings = _findings(values, problems)
    if not renamed:
        findings = (each for each in findings if finding_id(each) != _MISMATCH)
        findings = chain(findings, [Skipped(_MISMATCH, _KEEPS)])
    if not sudo and values["sudo"] is not None:
        findings = _without_sudo(findings)
    return Judged().add(OF_ACCESS, findings)


def become_failed(method: str, error: str) -> Problem:
    """Return the problem for a failed become method other than sudo."""
    return block(
        "become_failed",
        f"Cannot become root with {method}, which Kubespray needs: {error.rstrip('.')}.",
        "Check ansible_become_method, and give the password with -K or in ansible_become_password. "
        "su needs the password of root.",
    )


def check_become_user(user: object, origin: str) -> list[Problem]:
    """Return a blocking problem if the become user is not root.

    The sudo checks would miss this, because they always test becoming root, while Kubespray uses the configured user.
    """
    if str(user or "root") in ("root", "0", "#0"):
        return []
    message = f"The become user is {printable(user)}, but Kubespray needs root."
    return [block("become_failed", message, f"Remove {origin}, or set it to root.")]


def _without_sudo(findings: Iterator[Finding]) -> Iterator[Finding]:
    ids = [check.id for check in OF_SUDO]
    for each in findings:
        if finding_id(each) not in ids or (
            isinstance(each, dict) and each["id"] == "become_failed"
        ):
            yield each
    for name in ids:
        if name != "become_failed":
            yield Skipped(name, "The become method is not sudo.")


def _findings(values: Mapping[str, Any], problems: Sequence[Problem]) -> Iterator[Finding]:
    yield from problems
    found = {problem["id"] for problem in problems}
    lost = found & _ESSENTIAL
    for check in OF_ACCESS:
        if check.id in found:
            continue
        if check.id in _ESSENTIAL:
            # If one essential check failed, the others could not run. Only "unreachable" still counts as passed,
            # because any other failure shows that the SSH login worked.
            if lost and check.id != "unreachable":
                yield Unknown(check.id, NOT_RUN)
        elif finding := _NOT_MADE[check.stage](check.id, values):
            yield finding


def _latency(check: str, values: Mapping[str, Any]) -> Finding | None:
    latency = values["latency"]
    if latency is None:
        return Unknown(check, "The connection could not be measured.")
    if latency["local"]:
        return Skipped(check, "The host is the control node itself.")
    if check in _LOGIN_CHECKS:
        if latency["connect_seconds"] is None:
            return Skipped(check, "The SSH connection was already open.")
    elif latency["method"] != "channel":
        return Unknown(check, "Round trips can only be measured through an open SSH connection.")
    return None


def _sudo(check: str, values: Mapping[str, Any]) -> Finding | None:
    if values["sudo"] is None:
        return Unknown(check, NOT_RUN)
    status = values["sudo"]["status"]
    if status == "root":
        return Skipped(check, "The SSH user is root.")
    if status in ("passwordless", "password_ok", "prompt_unknown"):
        return None
    return Unknown(check, "sudo does not work for the SSH user.")


def _hostname(check: str, values: Mapping[str, Any]) -> Finding | None:
    if values["hostname"] is None:
        return Unknown(check, NOT_RUN)
    if check == "hostname_fqdn_differs" and values["hostname"].get("resolved") is None:
        return Unknown(check, "The host cannot resolve its own FQDN.")
    return None


# For each stage, a function that returns why a check did not run, or None if it ran.
_NOT_MADE: dict[Stage, Callable[[str, Mapping[str, Any]], Finding | None]] = {
    Stage.REACH: _latency,
    Stage.SUDO: _sudo,
    Stage.NAMES: _hostname,
}

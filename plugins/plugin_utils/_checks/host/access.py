# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Beside the problems of the connection, sudo and the names: which of their checks passed, and which were not made."""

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
    """Whether Kubespray gives a host its name in the inventory, by its variable of that name."""
    return bool(boolean(value, strict=False))


def judge(
    values: Mapping[str, Any], problems: Sequence[Problem], renamed: bool = True, sudo: bool = True
) -> Judged:
    """What is known of a host's login and names.

    values: latency, sudo and hostname as node_probe returns them, None where not known; problems: what was found;
    renamed: whether Kubespray gives the host its name in the inventory; sudo: whether that is the become method.
    """
    findings = _findings(values, problems)
    if not renamed:
        findings = (each for each in findings if finding_id(each) != _MISMATCH)
        findings = chain(findings, [Skipped(_MISMATCH, _KEEPS)])
    if not sudo and values["sudo"] is not None:
        findings = _without_sudo(findings)
    return Judged().add(OF_ACCESS, findings)


def become_failed(method: str, error: str) -> Problem:
    """For a become method other than sudo."""
    return block(
        "become_failed",
        f"Cannot become root with {method}, which Kubespray needs: {error.rstrip('.')}.",
        "Check ansible_become_method, and give the password with -K or in ansible_become_password. "
        "su needs the password of root.",
    )


def become_user_wrong(user: object, origin: str) -> list[Problem]:
    """The checks of sudo ask for root, but Kubespray's tasks run as the become user."""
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
            # Whoever got as far as Python got in.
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


# Why a check of this stage was not made, None where it was.
_NOT_MADE: dict[Stage, Callable[[str, Mapping[str, Any]], Finding | None]] = {
    Stage.REACH: _latency,
    Stage.SUDO: _sudo,
    Stage.NAMES: _hostname,
}

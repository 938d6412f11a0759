# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run sudo a few times to find out whether the SSH user may use it, and how long it takes."""

from __future__ import annotations

import grp
import os
import pwd
import time
from functools import partial
from typing import TYPE_CHECKING, NamedTuple, Sequence

from ._child import Child, ChildError
from ._hostname import PendingLookup
from ._sudo_run import PROMPT, run_sudo

if TYPE_CHECKING:
    from ._sudo_run import Attempt, Sudo

# The groups that distributions' sudoers files let use sudo.
SUDO_GROUPS = ("sudo", "wheel", "admin")
# sudo is timed again only if a run takes between these two limits. Otherwise it is clearly fast or clearly slow.
_QUICK_SECONDS = 0.2
_ENOUGH_SECONDS = 1.0
# A lookup of the host's own name counts as failed after this time.
_LOOKUP_SECONDS = 5.0

# Maps substrings of sudo and sudo-rs errors (C locale) to a status and a reason. The first match wins, because after a
# wrong password sudo also complains that no second one was given.
_KNOWN_ERRORS = {
    "must have a tty": ("requires_tty", "sudo requires a terminal"),
    "not in the sudoers file": ("not_permitted", "the user is not in the sudoers file"),
    "I'm afraid I can't do that": ("not_permitted", "the user is not in the sudoers file"),
    "is not allowed to": (
        "not_permitted",
        "sudoers does not permit Ansible's commands",
    ),
    "may not run": ("not_permitted", "sudoers does not permit Ansible's commands"),
    "Sorry, try again": ("password_wrong", "the password is wrong"),
    "failed, try again": ("password_wrong", "the password is wrong"),
    "ncorrect password attempt": ("password_wrong", "the password is wrong"),
    "ncorrect authentication attempt": ("password_wrong", "the password is wrong"),
    "password is required": ("password_required", "sudo requires a password"),
    "authentication is required": ("password_required", "sudo requires a password"),
    "Interaction is required": ("password_required", "sudo requires a password"),
}
PROMPT_UNKNOWN = "prompt_unknown"
# STATUSES has every status that the sudo check can report. REASONS has the explanations that come from _KNOWN_ERRORS
# rather than from sudo's own output.
STATUSES = frozenset(
    {"root", "passwordless", "password_ok", PROMPT_UNKNOWN, "timed_out", "sudo_missing"}
    | {status for status, _meaning in _KNOWN_ERRORS.values()}
)
REASONS = frozenset(meaning for _status, meaning in _KNOWN_ERRORS.values())
_RESOLVE_COMPLAINT = "unable to resolve host"


class Login(NamedTuple):
    """The user who runs sudo."""

    user: str
    groups: list[str]
    # The group that grants sudo rights on this system.
    sudo_group: str = SUDO_GROUPS[0]

    @property
    def in_sudo_group(self) -> bool:
        """Whether the user is in a group that commonly grants sudo rights."""
        return any(group in SUDO_GROUPS for group in self.groups)


class Finding(NamedTuple):
    """The combined result of the sudo runs."""

    status: str
    seconds: list[float]
    reason: str
    # If sudo requires a terminal, the status of a second run that had a terminal.
    with_tty: str | None = None
    # If sudo accepted a password, the prompt that it showed.
    asked: str = PROMPT


def current_login() -> Login:
    """Return the current user with this session's groups, which are the groups that sudo checks."""
    groups = []
    for gid in dict.fromkeys([os.getegid(), *os.getgroups()]):
        try:
            groups.append(grp.getgrgid(gid).gr_name)
        except KeyError:
            groups.append(str(gid))
    try:
        user = pwd.getpwuid(os.getuid()).pw_name
    except KeyError:
        user = str(os.getuid())
    return Login(user, groups, _sudo_group())


def _sudo_group() -> str:
    """Return the first of SUDO_GROUPS that exists on this system."""
    for name in SUDO_GROUPS:
        try:
            return grp.getgrnam(name).gr_name
        except KeyError:
            continue
    return SUDO_GROUPS[0]


def classify(attempt: Attempt) -> tuple[str, str]:
    """Return the status of one sudo run ("ok" on success) and the reason."""
    if attempt.returncode is None:
        return "timed_out", ""
    if attempt.returncode == 0:
        return "ok", ""
    for saying, meaning in _KNOWN_ERRORS.items():
        if saying in attempt.text:
            return meaning
    # An unrecognized error: use sudo's last line as the reason.
    lines = [line for line in attempt.text.splitlines() if _RESOLVE_COMPLAINT not in line]
    return "not_permitted", lines[-1] if lines else f"sudo exited with status {attempt.returncode}"


def finds(asked: str, wrapped: bool) -> bool:
    """Return whether Ansible would recognize `asked`, the line that sudo printed, as its password prompt.

    sudo-rs wraps the prompt as "[sudo: PROMPT] ...". `wrapped` is true if this version of Ansible recognizes that form
    too.
    """
    return asked.startswith(PROMPT) or (wrapped and f"[sudo: {PROMPT}" in asked)


def probe(
    sudo: Sudo, password: str | None, samples: int, timeout: float, wrapped: bool = False
) -> Finding:
    """Determine sudo's status and, if it works, time up to `samples` runs. For `wrapped`, see finds()."""
    try:
        finding = _probe(sudo, password, samples, timeout, tty=False)
        if finding.status == "password_ok" and not finds(finding.asked, wrapped):
            finding = finding._replace(status=PROMPT_UNKNOWN, reason=finding.asked)
        if finding.status == "requires_tty":
            # Without pipelining Ansible allocates a terminal, so the result with a terminal matters too.
            behind = _probe(sudo, password, samples, timeout, tty=True)
            finding = Finding("requires_tty", behind.seconds, behind.reason, behind.status)
    except FileNotFoundError:
        return Finding("sudo_missing", [], "")
    except OSError as exc:
        return Finding("not_permitted", [], f"cannot execute sudo: {exc.strerror}")
    return finding


def _probe(sudo: Sudo, password: str | None, samples: int, timeout: float, tty: bool) -> Finding:
    attempt = sudo(password=None, timeout=timeout, tty=tty)
    status, reason = classify(attempt)
    success, used = "passwordless", None
    seconds = [attempt.seconds]
    if status == "password_required" and password:
        attempt = sudo(password=password, timeout=timeout, tty=tty)
        status, reason = classify(attempt)
        success, used = "password_ok", password
        # Do not time a failed attempt: PAM delays on purpose after a wrong password.
        seconds = [attempt.seconds] if status == "ok" else seconds
    while (
        status == "ok"
        and len(seconds) < samples
        and _QUICK_SECONDS < attempt.seconds < _ENOUGH_SECONDS
    ):
        attempt = sudo(password=used, timeout=timeout, tty=tty)
        status, reason = classify(attempt)
        seconds.append(attempt.seconds)
    return Finding(success if status == "ok" else status, seconds, reason, asked=attempt.asked)


class SudoRuns(NamedTuple):
    """All sudo measurements of this host."""

    finding: Finding
    login: Login
    kernel_name: str
    name_resolves: bool


def measure(
    password: str | None,
    samples: int,
    timeout: float,
    program: Sequence[str] = ("sudo",),
    wrapped: bool = False,
) -> SudoRuns:
    """Run sudo as the current user, and resolve the host's own name concurrently.

    `program` is sudo with its options. For `wrapped`, see finds().
    """
    sudo = partial(run_sudo, program=program)
    started = time.monotonic()
    kernel_name = os.uname().nodename
    lookup_pending = PendingLookup(kernel_name)
    login_pending = Child(current_login)
    is_root = os.getuid() == 0
    finding = (
        Finding("root", [], "") if is_root else probe(sudo, password, samples, timeout, wrapped)
    )
    waited = time.monotonic() - started
    lookup = lookup_pending.result(max(_LOOKUP_SECONDS, waited))
    try:
        login = Login(*login_pending.result(waited + _LOOKUP_SECONDS))
    except ChildError:
        # The user database did not respond, so report the numeric user ID and no groups.
        login = Login(str(os.getuid()), [])
    return SudoRuns(finding, login, kernel_name, bool(lookup.addresses))

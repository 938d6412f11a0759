# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Turn the sudo measurements into result values and problems."""

from __future__ import annotations

import base64
import shlex
from typing import Any, NamedTuple, Sequence

from ._hostname import PREPARE, prepare
from ._problems import Command, Fix, Problem, block, on_host, warn
from ._sudo import SUDO_GROUPS, Login, SudoRuns, measure
from ._sudo_run import PROMPT


class Control(NamedTuple):
    """The connection settings that only the control node knows.

    `timeout` is the connection's timeout in seconds, or None; Ansible waits for sudo 2 s longer than that. `program` is
    sudo with its options. `wrapped_prompt` is true if Ansible recognizes its password prompt even when sudo-rs wraps it
    in other text.
    """

    password: str | None
    pipelining: bool
    timeout: float | None
    program: Sequence[str] = ("sudo",)
    wrapped_prompt: bool = False


def control_from(params: dict[str, Any]) -> Control:
    """Build a Control from the module's `control` option, which the action plugin fills in."""
    encoded = params["become_password"]
    password = base64.b64decode(encoded).decode() if encoded else None
    return Control(
        password,
        params["pipelining"],
        params["timeout"],
        tuple(params["become_command"]),
        params["wrapped_prompt"],
    )


def hide(password: str) -> str:
    """Encode a password for passing to the module as a no_log parameter.

    Ansible masks a no_log value everywhere in the module's result. Unencoded, a password such as "password" would mask
    ordinary words.
    """
    return base64.b64encode(password.encode()).decode()


def check_sudo(control: Control, samples: int, timeout: float) -> SudoRuns:
    """Measure sudo for the current user. `samples` is the most runs to time, and `timeout` is seconds per run."""
    return measure(control.password, samples, timeout, control.program, control.wrapped_prompt)


def measured(runs: SudoRuns) -> dict[str, Any]:
    """Return the raw measurements.

    The control node evaluates them, so that no message shown to the user is written by an untrusted host.
    """
    return {
        **runs._asdict(),
        "finding": runs.finding._asdict(),
        "login": runs.login._asdict(),
    }


def judge(
    runs: SudoRuns, control: Control, timeout: float, slow_seconds: float
) -> tuple[dict[str, Any], list[Problem]]:
    """Return the result values of sudo_check, and the problems.

    `timeout` is the time limit of one run, and `slow_seconds` the highest acceptable median.
    """
    finding, login = runs.finding, runs.login
    seconds = None
    if finding.seconds:
        seconds = {
            "min": round(min(finding.seconds), 3),
            "median": round(_median(finding.seconds), 3),
        }
    values = {
        "status": finding.status,
        "seconds": seconds,
        "user": login.user,
        "groups": login.groups,
        "in_sudo_group": login.in_sudo_group,
        "hostname_resolves": runs.name_resolves,
    }
    problems = []
    if finding.status == "requires_tty":
        problems.append(_requires_tty(login, control.pipelining))
    status = finding.with_tty or finding.status
    if problem := _status_problem(status, finding.reason, login):
        problems.append(problem)
    if status == "timed_out":
        problems.append(_timed_out(timeout, runs))
    elif seconds and seconds["median"] > slow_seconds:
        problems.append(_slow(seconds["median"], slow_seconds, control.timeout, runs))
    return values, problems


def _median(seconds: Sequence[float]) -> float:
    if len(seconds) == 1:
        return seconds[0]
    # Import statistics only if it is needed: it takes as long to load as Python does to start, and a fast sudo has only
    # one sample.
    import statistics  # pylint: disable=import-outside-toplevel

    return statistics.median(seconds)


def _grant(login: Login, install: bool = False) -> Fix:
    packages = (
        ["apt-get install sudo || dnf install sudo || zypper install sudo"] if install else []
    )
    return Fix(
        "Give the user sudo rights. If sudo then asks for a password, provide it with -K (--ask-become-pass) or in "
        "ansible_become_password.",
        [
            *map(on_host, packages),
            on_host(["usermod", "-aG", login.sudo_group, login.user]),
            prepare(
                "prepare_passwordless_sudo=true",
                "prepare_grant_via=su",
                purpose="Or, with root's password in prepare_su_password",
            ),
            prepare(
                "prepare_passwordless_sudo=true",
                "prepare_grant_via=root_login",
                purpose="Or, if root can log in over SSH",
            ),
        ],
    )


def _passwordless(login: Login) -> Command:
    rule = shlex.quote(f"{login.user} ALL=(ALL:ALL) NOPASSWD: ALL")
    # Replace the dots in the user name, because sudo ignores a file in sudoers.d with a dot in its name.
    path = shlex.quote(f"/etc/sudoers.d/90-{login.user.replace('.', '_')}")
    return on_host(
        f"echo {rule} | EDITOR='tee -a' visudo -f {path}", purpose="To allow passwordless sudo"
    )


def _permit(login: Login) -> Fix:
    return Fix(
        "Check the sudoers files for errors, and add a rule for the user.",
        [on_host("visudo -c"), _passwordless(login)],
    )


def _status_problem(status: str, reason: str, login: Login) -> Problem | None:
    """Return the problem for a sudo status, or None. Timeouts and slowness are handled by the caller."""
    if status == "password_required" and login.in_sudo_group:
        return block(
            "sudo_password_required",
            f"sudo asks the user {login.user} for a password, but no become password is set.",
            "Run ansible-playbook with -K (--ask-become-pass), or set ansible_become_password, or allow passwordless "
            "sudo.",
            [_passwordless(login)],
        )
    if status == "password_required":
        return block(
            "sudo_password_required",
            f"sudo asks the user {login.user} for a password, but no become password is set. The user is in none of "
            f"the groups {', '.join(SUDO_GROUPS)} (only in {', '.join(login.groups)}), and so probably has no sudo "
            "rights.",
            _grant(login),
        )
    if status == "password_wrong":
        return block(
            "sudo_password_wrong",
            f"sudo rejected the become password for the user {login.user}.",
            f"Provide the password of {login.user} with -K (--ask-become-pass) or in ansible_become_password for "
            "this host. If sudoers sets targetpw, as on openSUSE, provide root's password instead.",
        )
    if status == "prompt_unknown":
        return _prompt_unknown(reason, login)
    if status == "not_permitted":
        return block(
            "sudo_not_permitted",
            f"sudo does not let the user {login.user} run commands as root: {reason.rstrip('.')}.",
            _permit(login) if login.in_sudo_group else _grant(login),
        )
    if status == "sudo_missing":
        return block(
            "sudo_missing",
            f"The sudo command was not found for the user {login.user} on this host.",
            _grant(login, install=True),
        )
    return None


def _prompt_unknown(asked: str, login: Login) -> Problem:
    shown = asked.replace(PROMPT, "PROMPT")
    whose = "sudo-rs" if asked.startswith("[sudo: ") else "PAM or the sudo configuration"
    exe = (
        "set ansible_become_exe: sudo.ws for this host if sudo.ws is installed (Ubuntu ships it with sudo-rs), or "
        if whose == "sudo-rs"
        else ""
    )
    return block(
        "sudo_prompt_unknown",
        f"The sudo password prompt for the user {login.user} is {shown!r}, set by {whose}. This "
        "ansible-core expects its own PROMPT at the start of a line, so become fails with 'Timeout waiting for "
        "privilege escalation prompt', even with the correct password.",
        f"Allow passwordless sudo, or {exe}use an ansible-core that recognizes this prompt.",
        [_passwordless(login)],
    )


def _requires_tty(login: Login, pipelining: bool) -> Problem:
    fix = Fix(
        "Disable requiretty for the user, or set ansible_pipelining to false for this host.",
        [
            on_host(
                f"echo {shlex.quote(f'Defaults:{login.user} !requiretty')} | EDITOR='tee -a' visudo"
            )
        ],
    )
    if pipelining:
        return block(
            "sudo_requires_tty",
            "sudo requires a terminal (requiretty in its sudoers file), but pipelining is on for this host, "
            "so Ansible does not allocate one.",
            fix,
        )
    return warn(
        "sudo_requires_tty",
        "sudo requires a terminal (requiretty in its sudoers file). Pipelining is off for this host, so become "
        "works, but it would fail if you enabled pipelining.",
        fix,
    )


def _cause(runs: SudoRuns) -> tuple[str, str]:
    """Why sudo is slow on this host, and what fixes it."""
    if not runs.name_resolves:
        return (
            f"The host does not resolve its own name {runs.kernel_name!r}, so sudo waits for the "
            "name servers",
            Fix(
                f"{PREPARE}, which adds the missing entry, or add a line with the host's address and "
                f"{runs.kernel_name!r} to its /etc/hosts.",
                [prepare()],
            ),
        )
    return (
        "The host resolves its own name, so the delay has another cause, such as PAM modules, LDAP account "
        "lookups or high load",
        Fix(
            "Find out why sudo is slow.",
            [on_host("time sudo -k true", user=runs.login.user, purpose="To time sudo")],
        ),
    )


def _timed_out(timeout: float, runs: SudoRuns) -> Problem:
    why, fix = _cause(runs)
    return block(
        "sudo_timed_out",
        f"sudo was still running after {timeout:g} s (measured on the host, so network latency "
        f"is excluded). {why}.",
        fix,
    )


def _slow(median: float, wanted: float, timeout: float | None, runs: SudoRuns) -> Problem:
    why, fix = _cause(runs)
    found = (
        f"Each sudo call takes {median:.1f} s on the host itself (expected at most {wanted:g} s)"
    )
    if timeout is None or median < timeout:
        return warn("sudo_slow", f"{found}. {why}.", fix)
    return block(
        "sudo_slow",
        f"{found}, and the connection's timeout is {timeout:g} s: Ansible will stop with 'Timeout "
        f"({timeout + 2:g}s) waiting for privilege escalation prompt'. {why}.",
        fix,
    )

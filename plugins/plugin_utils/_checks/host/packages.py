# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that dpkg is neither locked nor in a broken state, so that packages can be installed."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, on_host, warn

from ..isolation import isolated
from ..model import Check, Finding, Host, Skipped, Stage, Unknown

CHECKS: tuple[Check, ...] = (
    Check("apt_locked", "no other process is installing packages", "warn", Stage.SOFTWARE),
    Check("packages_broken", "no package is half-installed", "block", Stage.SOFTWARE),
)


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Report a locked dpkg or half-installed packages. `found` is the data from module_utils/_host/packages.py."""
    if not found["dpkg"]:
        for check in CHECKS:
            yield Skipped(check.id, "The host has no dpkg.")
        return
    if found["users"] is None:
        yield Unknown("apt_locked", "Only root can see which process holds the dpkg locks.")
    elif found["users"]:
        yield from isolated("apt_locked", lambda: [_locked(found["users"])])
        # Packages look half-installed while an installation runs, so broken ones cannot be detected now.
        yield Unknown("packages_broken", "A package installation is in progress.")
        return
    yield from isolated("packages_broken", _broken, found)


def _locked(users: list[Mapping[str, Any]]) -> Finding:
    listed = ", ".join(
        (
            f"{user['process']} (pid {user['pid']}"
            + (f", for {_duration(user['seconds'])}" if user["seconds"] is not None else "")
            + f": {user['what']})"
        )
        if user["process"]
        else f"a process outside this PID namespace ({user['what']})"
        for user in users
    )
    return warn(
        "apt_locked",
        f"Packages are being installed on this host: {listed}; Ansible waits one minute for the lock and then fails.",
        "Wait for the installation to finish, or stop it if it hangs.",
    )


def _duration(seconds: int) -> str:
    return f"{seconds} s" if seconds < 120 else f"{seconds // 60} min"


def _broken(found: Mapping[str, Any]) -> Iterator[Finding]:
    if found["interrupted"]:
        yield block(
            "packages_broken",
            "dpkg was interrupted; apt refuses to install anything until that is fixed.",
            "Finish the interrupted installation.",
            [on_host("dpkg --configure -a")],
        )
    elif found["broken"] is None:
        yield Unknown("packages_broken", "dpkg's list of packages could not be read.")
    elif found["broken"]:
        yield block(
            "packages_broken",
            f"Packages are only half installed: {', '.join(found['broken'])}; apt retries them during every "
            "installation, which then fails.",
            "Repair the packages.",
            [
                on_host("dpkg --configure -a && apt-get install --fix-broken"),
                on_host(
                    "dpkg --purge --force-remove-reinstreq PACKAGE",
                    purpose="To remove a PACKAGE that fails again",
                ),
            ],
        )

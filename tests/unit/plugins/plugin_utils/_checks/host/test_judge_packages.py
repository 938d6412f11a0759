# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, block, on_host, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import packages
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Host,
    Skipped,
    Unknown,
)

HEALTHY = {"dpkg": True, "users": [], "broken": [], "interrupted": False}
APT = {"pid": 812, "process": "apt-get", "seconds": 119, "what": "/var/lib/dpkg/lock"}
UPGRADE = {"pid": 40, "process": "unattended-upgr", "seconds": 840, "what": "an unattended upgrade"}


def judged(**found):
    return list(packages.judge({**HEALTHY, **found}, Host("n1", frozenset())))


def test_idle_and_consistent_dpkg_passes():
    assert judged() == []


def test_checks_are_skipped_without_dpkg():
    assert judged(dpkg=False, users=None, broken=None, interrupted=None) == [
        Skipped("apt_locked", "The host has no dpkg."),
        Skipped("packages_broken", "The host has no dpkg."),
    ]


def test_running_package_installation_warns():
    assert judged(users=[APT, UPGRADE], broken=["half"], interrupted=True) == [
        warn(
            "apt_locked",
            "Packages are being installed on this host: apt-get (pid 812, for 119 s: /var/lib/dpkg/lock), "
            "unattended-upgr (pid 40, for 14 min: an unattended upgrade); Ansible waits one minute for the lock and "
            "then fails.",
            "Wait for the installation to finish, or stop it if it hangs.",
        ),
        Unknown("packages_broken", "A package installation is in progress."),
    ]


def test_apt_lock_warning_describes_the_holder_even_if_its_pid_or_age_is_unknown():
    hidden = {"pid": None, "process": None, "seconds": None, "what": "/var/lib/dpkg/lock"}
    ended = {**APT, "seconds": None}

    assert judged(users=[hidden, ended])[0]["message"] == (
        "Packages are being installed on this host: a process outside this PID namespace (/var/lib/dpkg/lock), "
        "apt-get (pid 812: /var/lib/dpkg/lock); Ansible waits one minute for the lock and then fails."
    )


def test_checks_are_unknown_without_dpkg_data():
    assert judged(users=None, broken=None) == [
        Unknown("apt_locked", "Only root can see which process holds the dpkg locks."),
        Unknown("packages_broken", "dpkg's list of packages could not be read."),
    ]


def test_interrupted_dpkg_blocks():
    assert judged(interrupted=True, broken=["half"]) == [
        block(
            "packages_broken",
            "dpkg was interrupted; apt refuses to install anything until that is fixed.",
            Fix("Finish the interrupted installation.", [on_host("dpkg --configure -a")]),
        )
    ]


def test_half_installed_packages_block():
    assert judged(broken=["postfix", "torn"]) == [
        block(
            "packages_broken",
            "Packages are only half installed: postfix, torn; apt retries them during every installation, which then "
            "fails.",
            Fix(
                "Repair the packages.",
                [
                    on_host("dpkg --configure -a && apt-get install --fix-broken"),
                    on_host(
                        "dpkg --purge --force-remove-reinstreq PACKAGE",
                        purpose="To remove a PACKAGE that fails again",
                    ),
                ],
            ),
        )
    ]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Map os-release IDs to the Ansible distribution names that Kubespray lists, and check the OS release."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import warn

from ..model import Finding, Host, Skipped, Unknown
from ..reasons import NO_SETTINGS

_RELEASE = "os_release_unlisted"
# Maps ID in /etc/os-release to the possible values of ansible_distribution. See ansible-core's
# module_utils/facts/system/distribution.py.
_NAMES = {
    "almalinux": ("AlmaLinux",),
    "alpine": ("Alpine",),
    "altlinux": ("Altlinux",),
    "amzn": ("Amazon",),
    "arch": ("Archlinux",),
    "centos": ("CentOS",),
    "clear-linux-os": ("ClearLinux", "Clear Linux OS"),
    "debian": ("Debian",),
    "devuan": ("Devuan",),
    "fedora": ("Fedora",),
    "flatcar": ("Flatcar", "Flatcar Container Linux by Kinvolk"),
    "gentoo": ("Gentoo",),
    "kali": ("Kali",),
    "kylin": ("Kylin Linux Advanced Server",),
    "linuxmint": ("Linux Mint",),
    "nixos": ("NixOS",),
    "ol": ("OracleLinux",),
    "openEuler": ("openEuler",),
    "opensuse-leap": ("openSUSE Leap",),
    "opensuse-microos": ("openSUSE MicroOS",),
    "opensuse-tumbleweed": ("openSUSE Tumbleweed",),
    "pop": ("Pop!_OS",),
    "raspbian": ("Debian",),
    "rhel": ("RedHat",),
    "rocky": ("Rocky",),
    # Kubespray's list also has "Suse", but no ansible-core version reports that name.
    "sle_hpc": ("SLE_HPC",),
    "sles": ("SLES",),
    "ubuntu": ("Ubuntu",),
    "uos": ("UnionTech", "UniontechOS"),
    "uniontech": ("UnionTech", "UniontechOS"),
}


def ansible_names(os_id: str) -> tuple[str, ...]:
    """Return Ansible's distribution names for an /etc/os-release ID, or () if the ID is unknown."""
    return _NAMES.get(os_id, ())


def judge_release(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Warn if Kubespray does not list the OS release. Kubespray does not reject unlisted releases."""
    wanted, system = host.settings.get("os") or {}, found["os"]
    if not wanted:
        yield Unknown(_RELEASE, NO_SETTINGS)
    elif wanted.get("releases") is None:
        yield Unknown(_RELEASE, "Cannot read the list of releases in Kubespray's README.md.")
    elif not (listed := wanted["releases"].get(system["id"])):
        yield Skipped(_RELEASE, "Kubespray lists no releases of this distribution.")
    elif not any(f"{system['version']}.".startswith(f"{each}.") for each in listed):
        yield warn(
            _RELEASE,
            f"This host runs {system['name'] or system['id']} {system['version'] or 'without a version'}, but this "
            f"Kubespray lists only {', '.join(listed)}. Its tasks or binaries may not work there.",
            "Install a listed release, or choose a Kubespray version that lists this one.",
        )

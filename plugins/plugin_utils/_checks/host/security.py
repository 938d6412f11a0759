# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that SELinux and AppArmor do not prevent Kubernetes from running."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import on_host, warn

from ..isolation import isolated
from ..model import Check, Finding, Host, Skipped, Stage, Unknown

CHECKS: tuple[Check, ...] = (
    Check(
        "selinux_enforcing",
        "SELinux is not enforcing, or Kubespray configures it",
        "warn",
        Stage.SYSTEM,
    ),
    Check(
        "apparmor_missing",
        "apparmor_parser is installed if AppArmor is enabled",
        "warn",
        Stage.SYSTEM,
    ),
)
# The OS families on which Kubespray applies preinstall_selinux_state.
_SET_BY_KUBESPRAY = frozenset({"rhel", "fedora", "centos", "openeuler"})
# Kubespray leaves SELinux unchanged on Amazon Linux, although that is in the Fedora family.
_LEFT_ALONE = "amzn"
# The OS families on which Kubespray installs apparmor_parser.
_INSTALLED_BY_KUBESPRAY = frozenset({"debian", "ubuntu", "suse", "opensuse", "sles"})


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Check SELinux and AppArmor. `found` is the data from module_utils/_host/security.py."""
    family = found["family"]
    if found["selinux"] == "enforcing":
        yield from isolated("selinux_enforcing", _enforcing, family, host.settings)
    yield from isolated("apparmor_missing", _apparmor, found, family)


def _apparmor(found: Mapping[str, Any], family: list[str]) -> Iterator[Finding]:
    if found["apparmor"] is None:
        yield Unknown("apparmor_missing", "Cannot determine from /sys whether AppArmor is enabled.")
    elif not found["apparmor"]:
        yield Skipped("apparmor_missing", "AppArmor is not enabled in the host's kernel.")
    elif not found["apparmor_parser"] and not _INSTALLED_BY_KUBESPRAY.intersection(family):
        yield warn(
            "apparmor_missing",
            "AppArmor is enabled, but apparmor_parser is not installed: containerd cannot load the AppArmor profile "
            "for containers.",
            "Install the distribution's package with apparmor_parser (apparmor or apparmor-parser).",
        )


def _enforcing(family: list[str], settings: Mapping[str, Any]) -> Iterator[Finding]:
    wanted = settings.get("selinux_state")
    if _SET_BY_KUBESPRAY.intersection(family) and _LEFT_ALONE not in family:
        if wanted is None:
            yield Unknown(
                "selinux_enforcing",
                "SELinux is enforcing, and the value of preinstall_selinux_state is unknown.",
            )
        elif (
            wanted == "enforcing"
            and settings.get("container_manager") == "containerd"
            and not settings.get("containerd_selinux")
        ):
            yield warn(
                "selinux_enforcing",
                "SELinux is enforcing and preinstall_selinux_state does not change that, but containerd does not "
                "label containers unless containerd_enable_selinux is set.",
                "Set containerd_enable_selinux: true, or preinstall_selinux_state: permissive.",
            )
    else:
        yield warn(
            "selinux_enforcing",
            "SELinux is enforcing, and Kubespray does not change the mode on this distribution.",
            "Set SELINUX=permissive in /etc/selinux/config.",
            [on_host("setenforce 0", purpose="To apply it now")],
        )

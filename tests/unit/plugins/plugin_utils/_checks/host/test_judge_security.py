# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_host, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import security
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Host,
    Skipped,
    Unknown,
)

DEBIAN, ALMA, AMAZON, EULER = (
    ["ubuntu", "debian"],
    ["almalinux", "rhel", "centos", "fedora"],
    ["amzn", "fedora"],
    ["openeuler"],
)
NO_APPARMOR = Skipped("apparmor_missing", "AppArmor is not enabled in the host's kernel.")


def judged(settings=None, **found):
    values = {"selinux": "disabled", "apparmor": False, "apparmor_parser": False, "family": DEBIAN}
    return list(
        security.judge({**values, **found}, Host("n1", frozenset(), settings=settings or {}))
    )


@pytest.mark.parametrize(
    ("settings", "found"),
    [
        ({}, {"selinux": "permissive", "family": AMAZON}),
        # Kubespray switches SELinux to permissive.
        ({"selinux_state": "permissive", "container_manager": "containerd"}, {"selinux": "enforcing", "family": ALMA}),
        ({"selinux_state": "permissive", "container_manager": "crio"}, {"selinux": "enforcing", "family": EULER}),
        # Kubespray configures CRI-O for enforcing mode.
        ({"selinux_state": "enforcing", "container_manager": "crio"}, {"selinux": "enforcing", "family": ALMA}),
    ],
)  # fmt: skip
def test_selinux_passes_if_permissive_or_if_kubespray_handles_enforcing_mode(settings, found):
    assert judged(settings, **found) == [NO_APPARMOR]


def test_enforcing_selinux_warns_if_kubespray_does_not_manage_it():
    for family in (AMAZON, DEBIAN):
        assert judged({"selinux_state": "permissive"}, selinux="enforcing", family=family)[
            0
        ] == warn(
            "selinux_enforcing",
            "SELinux is enforcing, and Kubespray does not change the mode on this distribution.",
            Fix(
                "Set SELINUX=permissive in /etc/selinux/config.",
                [on_host("setenforce 0", purpose="To apply it now")],
            ),
        )


def test_enforcing_selinux_warns_if_containerd_enable_selinux_is_not_set():
    settings = {"selinux_state": "enforcing", "container_manager": "containerd"}

    assert judged(settings, selinux="enforcing", family=ALMA)[0] == warn(
        "selinux_enforcing",
        "SELinux is enforcing and preinstall_selinux_state does not change that, but containerd does not label "
        "containers unless containerd_enable_selinux is set.",
        "Set containerd_enable_selinux: true, or preinstall_selinux_state: permissive.",
    )


def test_selinux_check_is_unknown_without_settings():
    assert judged({}, selinux="enforcing", family=ALMA)[0] == Unknown(
        "selinux_enforcing",
        "SELinux is enforcing, and the value of preinstall_selinux_state is unknown.",
    )


def test_apparmor_without_its_parser_warns():
    assert judged(apparmor=True, apparmor_parser=True, family=["arch"]) == []
    # A missing parser is no problem on the Debian family, where Kubespray installs it.
    assert judged(apparmor=True) == []
    assert judged(apparmor=None) == [
        Unknown("apparmor_missing", "Cannot determine from /sys whether AppArmor is enabled.")
    ]
    assert judged(apparmor=True, family=["arch"]) == [
        warn(
            "apparmor_missing",
            "AppArmor is enabled, but apparmor_parser is not installed: containerd cannot load the AppArmor profile "
            "for containers.",
            "Install the distribution's package with apparmor_parser (apparmor or apparmor-parser).",
        )
    ]


def test_enforcing_selinux_passes_once_containerd_labels_containers():
    settings = {"selinux_state": "enforcing", "container_manager": "containerd"}
    for enabled, expected in ((False, 1), (True, 0)):
        found = judged(
            {**settings, "containerd_selinux": enabled},
            selinux="enforcing",
            family=ALMA,
            apparmor=True,
            apparmor_parser=True,
        )
        assert len(found) == expected

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    on_control_node,
    on_host,
    warn,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import clock
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host, Judged


def judged(synchronised, services=(), container=None, settings=None):
    found = {"synchronised": synchronised, "services": list(services), "container": container}
    result = Judged()
    result.add(clock.CHECKS, clock.judge(found, Host("n1", frozenset(), settings=settings or {})))
    return result


@pytest.mark.parametrize("container", [None, "lxc"])
def test_synchronised_clock_passes(container):
    # No time service is required: a virtual machine may get its time from the hypervisor.
    assert judged(True, container=container).passed == [each.id for each in clock.CHECKS]


def test_unsynchronised_clock_without_a_time_service_warns():
    assert judged(False).problems == [
        warn(
            "time_not_synchronised",
            "The clock is not synchronised, and no time service runs. etcd and TLS require all hosts to have the "
            "same time.",
            Fix(
                "Enable a time service.", [on_control_node("ansible-playbook k8n.cluster.prepare")]
            ),
        )
    ]


def test_unsynchronised_clock_with_a_time_service_warns():
    assert judged(False, ["chrony"]).problems == [
        warn(
            "time_not_synchronised",
            "The clock is not synchronised, although chrony runs. etcd and TLS require all hosts to have the same "
            "time.",
            Fix(
                "Allow traffic from this host to UDP port 123 of its NTP servers.",
                [
                    on_host(
                        "chronyc sources || timedatectl timesync-status",
                        purpose="To list the servers",
                    )
                ],
            ),
        )
    ]


@pytest.mark.parametrize(
    ("container", "reason"),
    [
        (None, "The host did not report this information."),
        ("lxc", "The host is a container, which uses the clock of the underlying machine."),
    ],
)
def test_missing_clock_status_makes_the_check_unknown(container, reason):
    assert judged(None, container=container).unknown == [("time_not_synchronised", reason)]


def test_check_is_skipped_if_kubespray_installs_ntp():
    assert judged(False, settings={"ntp": True}).skipped == [
        ("time_not_synchronised", "Kubespray installs a time service (ntp_enabled).")
    ]
    assert judged(False, settings={"ntp": False}).problems != []

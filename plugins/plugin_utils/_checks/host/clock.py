# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the host's clock is synchronized."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._hostname import prepare
from ansible_collections.k8n.cluster.plugins.module_utils._problems import on_host, warn

from ..model import Check, Finding, Host, Skipped, Stage, Unknown
from ..reasons import NOT_READ

_ID = "time_not_synchronised"
CHECKS = (
    Check(_ID, "the clock is synchronised", "warn", Stage.NETWORK, fixed_by_prepare="time_sync"),
)


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Warn if the host's clock is not synchronized. `found` is the data from module_utils/_host/clock.py."""
    synchronised, services = found["synchronised"], found["services"]
    if synchronised:
        return
    if found["container"]:
        yield Unknown(
            _ID, "The host is a container, which uses the clock of the underlying machine."
        )
    elif host.settings.get("ntp"):
        yield Skipped(_ID, "Kubespray installs a time service (ntp_enabled).")
    elif synchronised is None:
        yield Unknown(_ID, NOT_READ)
    elif services:
        yield warn(
            _ID,
            f"The clock is not synchronised, although {services[0]} runs. etcd and TLS require all hosts to have the "
            "same time.",
            "Allow traffic from this host to UDP port 123 of its NTP servers.",
            [
                on_host(
                    "chronyc sources || timedatectl timesync-status", purpose="To list the servers"
                )
            ],
        )
    else:
        yield warn(
            _ID,
            "The clock is not synchronised, and no time service runs. etcd and TLS require all hosts to have the "
            "same time.",
            "Enable a time service.",
            [prepare()],
        )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Query systemd for the state of services."""

from __future__ import annotations

from typing import Iterable

from .._host.files import assignments
from .ask import read

# Values of UnitFileState with which systemd does not start a unit at boot.
_NOT_AT_BOOT = ("disabled", "masked", "enabled-runtime", "linked", "linked-runtime")


def state(unit: str, timeout: float) -> str | None:
    """Return a unit's state, such as active, failed or activating, or None if the unit does not exist."""
    argv = ["systemctl", "show", "-p", "LoadState", "-p", "ActiveState", unit]
    lines = read(argv, timeout).splitlines()
    found = dict(line.split("=", 1) for line in lines if "=" in line)
    if found.get("LoadState") not in ("loaded", "masked"):
        return None
    return "masked" if found["LoadState"] == "masked" else found.get("ActiveState", "")[:40] or None


def not_enabled(units: Iterable[str], timeout: float) -> list[dict[str, str]]:
    """Return the installed units that will not start at boot. Raises CommandTimeoutError."""
    show = ["systemctl", "show", "-p", "UnitFileState", "-p", "WantedBy", "-p", "RequiredBy"]
    found = {unit: assignments(read([*show, unit], timeout)) for unit in units}
    states = {unit: properties.get("UnitFileState", "") for unit, properties in found.items()}

    def is_pulled_in(unit: str) -> bool:
        """Return whether an enabled unit depends on this one, as Kubespray's kubelet does on the container runtime."""
        others = f"{found[unit].get('WantedBy', '')} {found[unit].get('RequiredBy', '')}".split()
        return states[unit] != "masked" and any(states.get(other) == "enabled" for other in others)

    return [
        {"unit": unit, "state": value}
        for unit, value in states.items()
        if value in _NOT_AT_BOOT and not is_pulled_in(unit)
    ]

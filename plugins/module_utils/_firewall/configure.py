# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Configure and enable a firewall without losing SSH access.

Rules that were stored while the firewall was off can still block SSH. So a systemd timer turns it off again, unless
confirm() is called over a new connection.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any, Mapping

from . import ssh
from .firewalld import Firewalld
from .model import Backend, FirewallError, Rules, Run, checked, parse_ports, parse_subnets
from .ufw import Ufw

_ROLLBACK = "k8n-firewall-rollback"
_TIMER = f"{_ROLLBACK}.timer"


def configure(
    options: Mapping[str, Any], run: Run, check_mode: bool, root: Path = Path("/")
) -> dict[str, Any]:
    """Apply the options of host_firewall, and return the module's result. Raises FirewallError."""
    rules, name = _rules(options), options["name"]
    other = "firewalld" if name == "ufw" else "ufw"
    if _backend(other, run, root).active():
        raise FirewallError(
            f"{other} is active on this host and would still drop the traffic that {name} allows. "
            f"Set prepare_firewall to {other} for this host, or disable {other}."
        )
    access = ssh.find(run, options["ssh_ports"], root)
    if not access.ports:
        raise FirewallError(
            "Cannot determine the SSH port of this host, so the firewall was not changed. Set ansible_port."
        )
    backend = _backend(name, run, root)
    active, current = backend.active(), backend.current()
    desired = backend.desired(rules, access, current, active)
    differs = set(desired) != set(current)
    unit = f"{name}.service"
    at_boot = run(["systemctl", "is-enabled", unit])[1].strip()
    enabled = active and at_boot == "enabled"
    enable = options["enable"] and not enabled
    if not check_mode:
        if not backend.installed():
            raise FirewallError(f"{name} is not installed. Install the package {name}.")
        if differs:
            backend.write(current, desired, active)
        if enable:
            if at_boot == "masked":
                checked(run, "systemctl", "unmask", unit)
            if not active:
                _arm(run, backend, options["rollback_after"])
            if at_boot != "enabled":
                checked(run, "systemctl", "enable", unit)
            if not active:
                backend.start()
    return {
        "changed": differs or enable,
        "enabled": enabled or enable,
        "unconfirmed": not check_mode and ((enable and not active) or (active and _armed(run))),
        "connection": access.connection,
        "before": _text(name, active, at_boot == "enabled", current),
        "after": _text(name, active or enable, at_boot == "enabled" or enable, desired),
    }


def confirm(
    name: str, previous: str, run: Run, check_mode: bool, root: Path = Path("/")
) -> dict[str, Any]:
    """Cancel the rollback timer. `previous` is the SSH connection that enabled the firewall.

    Raises FirewallError.
    """
    if previous and previous == ssh.connection(root):
        raise FirewallError(
            f"Ansible reused its SSH connection, so access through {name} is not confirmed and {name} will be "
            "disabled again. Add '-S none' to ansible_ssh_extra_args, then run the playbook again."
        )
    armed = _armed(run)
    if armed and not check_mode:
        checked(run, "systemctl", "stop", _TIMER)
    rolling_back = run(["systemctl", "is-active", f"{_ROLLBACK}.service"])[0] == 0
    if rolling_back or not _backend(name, run, root).active():
        raise FirewallError(
            f"{name} was disabled again because no new SSH connection succeeded in time. Remove any {name} rule "
            "that denies SSH, or raise prepare_timeout if the host is slow."
        )
    return {"changed": armed}


def _arm(run: Run, backend: Backend, seconds: int) -> None:
    run(["systemctl", "stop", _TIMER])
    checked(
        run, "systemd-run", "--collect", f"--unit={_ROLLBACK}", f"--on-active={seconds}",
        "--timer-property=AccuracySec=1", *backend.disable,
    )  # fmt: skip


def _armed(run: Run) -> bool:
    return run(["systemctl", "is-active", _TIMER])[0] == 0


def _backend(name: str, run: Run, root: Path) -> Backend:
    return Ufw(run) if name == "ufw" else Firewalld(run, root)


def _rules(options: Mapping[str, Any]) -> Rules:
    errors: list[str] = []
    rules = Rules(
        parse_ports(options["ports"], "ports", errors),
        parse_ports(options["public_ports"], "public_ports", errors),
        parse_subnets(options["sources"], "sources", errors) or [""],
        parse_subnets(options["pod_subnets"], "pod_subnets", errors),
        options["ipip"],
    )
    if errors:
        raise FirewallError(" ".join(errors))
    return rules


def _text(name: str, active: bool, enabled: bool, rules: list[str]) -> str:
    state = f"{name}: {'active' if active else 'inactive'}, {'enabled' if enabled else 'disabled'} at boot"
    return "".join(f"{line}\n" for line in (state, *sorted(rules)))

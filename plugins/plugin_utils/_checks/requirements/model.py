# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The Rule type for requirements on Kubespray variables, and the accessor that rules read variables with."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Callable, Mapping
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible.module_utils.parsing.convert_bool import boolean

from ..._kubespray.settings import rendered
from ..._text.outside import bounded
from ..model import INVENTORY, Check, Stage

if TYPE_CHECKING:
    from ..._kubespray.settings.values import Values

_BLOCKING = tuple(
    Check(name, title, "block", Stage.INVENTORY, INVENTORY)
    for name, title in {
        "setting_invalid": "addresses, names, ports and paths have a valid format",
        "api_endpoint_misconfigured": "the load balancer and kube-vip settings are consistent",
        "dns_misconfigured": "the cluster DNS settings are consistent",
        "network_misconfigured": "the network plugin and the subnets have the settings that they require",
        "component_misconfigured": "API server, kubelet, runtime and add-ons have the settings that they require",
    }.items()
)
CHECKS = (
    *_BLOCKING,
    Check(
        "api_address_missing",
        "several API servers have a shared address",
        "warn",
        Stage.INVENTORY,
        INVENTORY,
    ),
)
Network = ipaddress.IPv4Network | ipaddress.IPv6Network


class UnresolvedError(Exception):
    """The named variable is set, but cannot be evaluated before the run."""

    def __init__(self, name: str, why: str = "it uses host facts or an undefined variable") -> None:
        super().__init__(f"{name} cannot be evaluated because {why}.")


class Variables:
    """Read access to Kubespray's variables for the rules. Each variable is evaluated only once.

    A dotted name selects a key of a mapping, as in v["loadbalancer_apiserver.port"]. An unset variable is None.
    """

    def __init__(self, values: Values, root: Path | None = None) -> None:
        """`root` is the directory of the Kubespray whose templates the rules evaluate."""
        self.values, self._root = values, root
        self._documents: dict[str, dict[str, Any] | None] = {}
        self._known: dict[str, Any] = {}

    def __getitem__(self, name: str) -> Any:
        """Return the variable's value. Raises UnresolvedError if it cannot be evaluated."""
        first, *keys = name.split(".")
        raw = self.values.raw(first)
        if raw is None:
            return None
        if first not in self._known:
            bounded(raw)
            self._known[first] = self.values.get(first)
        value = self._known[first]
        if value is None:
            raise UnresolvedError(first)
        for key in keys:
            value = value.get(key) if isinstance(value, Mapping) else None
        return value

    def document(self, template: str) -> dict[str, Any]:
        """Return what one of Kubespray's templates renders to. Raises UnresolvedError."""
        if template not in self._documents:
            self._documents[template] = (
                rendered.document(self._root / template, self.values) if self._root else None
            )
        if (found := self._documents[template]) is None:
            raise UnresolvedError(f"Kubespray's template {template}")
        return found

    @cached_property
    def cilium(self) -> rendered.Cilium:
        """Cilium's effective settings. Raises UnresolvedError."""
        if re.search(r"(?:^|\s)(?:-f|--values)", self.text("cilium_install_extra_flags")):
            raise UnresolvedError(
                "cilium_install_extra_flags", "it names a values file on the host"
            )
        if self["cilium_extra_values"] and not isinstance(self["cilium_extra_values"], Mapping):
            raise UnresolvedError("cilium_extra_values", "it is not a mapping")
        return rendered.Cilium(self.values, self.document(rendered.CILIUM))

    def on(self, *names: str) -> bool:
        """Return whether all the named variables are true."""
        return all(boolean(self.text(name), strict=False) for name in names)

    def text(self, name: str) -> str:
        return "" if self[name] is None else str(self[name]).strip()

    def items(self, name: str) -> list[Any]:
        """Return the variable's items if it is a list, else []."""
        return list(self[name]) if isinstance(self[name], (list, tuple)) else []

    def uses(self, plugin: str) -> bool:
        """Return whether the cluster uses this network plugin."""
        return self.text("kube_network_plugin") == plugin or (
            plugin == "cilium" and self.on("cilium_deploy_additionally")
        )

    def network(self, name: str) -> Network | None:
        """Parse the variable as a CIDR or a single address. Return None for any other value."""
        return network(self.text(name))

    def overlaps(self, name: str, *others: str) -> bool:
        """Return whether the address or CIDR in `name` overlaps any in the comma-separated variables `others`."""
        own = self.network(name)
        parts = (network(part) for other in others for part in self.text(other).split(","))
        return own is not None and any(part is not None and own.overlaps(part) for part in parts)


def network(text: str) -> Network | None:
    try:
        return ipaddress.ip_network(text.strip(), strict=False)
    except ValueError:
        return None


class Rule(NamedTuple):
    """A requirement on variables.

    In `message` and `fix`, <name> is replaced by that variable's value, and <found> by the result of `violated`.
    """

    violated: Callable[[Variables], object]
    message: str
    fix: str
    severity: str = "block"

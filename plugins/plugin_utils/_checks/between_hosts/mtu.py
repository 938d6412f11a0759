# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the path MTU between hosts is large enough for the cluster's packets."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, warn

from ..._text.words import some
from ..model import BETWEEN, Check, Finding, Skipped, Stage, Unknown
from .answers import Mtu
from .plan import Pair

CHECKS = (Check("mtu_path", "large packets reach the other hosts", "warn", Stage.NETWORK, BETWEEN),)
# The overhead of each encapsulation over IPv4, in bytes.
_OVERHEAD = {"vxlan": 50, "ipip": 20, "geneve": 58, "wireguard": 60}
# Kubespray's variable for the MTU of pods, by network plugin.
_VARIABLES = {"calico": "calico_mtu", "cilium": "cilium_mtu", "kube-ovn": "kube_ovn_mtu"}


def judge(
    names: Iterable[str], mtus: Mapping[Pair, Mtu], settings: Mapping[str, Any]
) -> Iterator[tuple[str, Finding]]:
    """Yield (host, finding) pairs for the hosts in `names`. `mtus` is keyed by (source, target)."""
    network = _Network.read(settings)
    by_source: dict[str, dict[str, Mtu]] = {}
    by_target: dict[str, dict[str, Mtu]] = {}
    for (source, target), mtu in mtus.items():
        by_source.setdefault(source, {})[target] = mtu
        if mtu.largest:
            by_target.setdefault(target, {})[source] = mtu
    # Sources whose large packets reach every target except one.
    well = {
        source
        for source, paths in by_source.items()
        if sum(map(network.is_short, paths.values())) == 1
        and any(mtu.largest and not network.is_short(mtu) for mtu in paths.values())
    }
    # Find the targets that are themselves the bottleneck: large packets reach them from no source. If only one source
    # was tested, it must reach its other targets, or the fault could be its own.
    narrow = {
        target: sources
        for target, sources in by_target.items()
        if (len(sources) > 1 or sources.keys() <= well)
        and all(map(network.is_short, sources.values()))
    }
    for name in names:
        for finding in _of_host(name, by_source.get(name, {}), narrow, network):
            yield name, finding


def _of_host(
    name: str,
    paths: Mapping[str, Mtu],
    narrow: Mapping[str, Mapping[str, Mtu]],
    network: _Network,
) -> Iterator[Finding]:
    if not paths:
        yield Skipped("mtu_path", "No other host was available for the MTU test.")
        return
    if not any(mtu.largest for mtu in paths.values()):
        yield Unknown("mtu_path", f"The MTU test received no UDP replies from {some(paths)}.")
        return
    short = {
        target: mtu
        for target, mtu in paths.items()
        if network.is_short(mtu) and target not in narrow
    }
    if short:
        yield network.problem("from this host do not reach", short)
    elif name in narrow:
        yield network.problem("do not reach this host from", narrow[name])


@dataclass(frozen=True)
class _Network:
    """The MTU-related pod network settings. `pods` is the configured pod MTU, or 0 if the plugin detects it."""

    pods: int
    overhead: int
    encapsulation: str | None
    variable: str | None

    @classmethod
    def read(cls, settings: Mapping[str, Any]) -> _Network:
        network = settings.get("network") or {}
        mtu, encapsulation = network.get("mtu"), network.get("encapsulation")
        return cls(
            mtu if isinstance(mtu, int) and mtu > 0 else 0,
            _OVERHEAD.get(str(encapsulation), 0),
            encapsulation if encapsulation in _OVERHEAD else None,
            _VARIABLES.get(str(network.get("plugin"))),
        )

    def is_short(self, mtu: Mtu) -> bool:
        """Return whether the path MTU is too small. False if no packet arrived at all, which proves nothing."""
        return bool(mtu.largest and mtu.largest < self._wanted(mtu))

    def _wanted(self, mtu: Mtu) -> int:
        return self.pods + self.overhead if self.pods else mtu.interface or 0

    def problem(self, how: str, short: Mapping[str, Mtu]) -> Problem:
        """Return the warning about paths with too small an MTU. `short` maps the host at the other end to its result.

        `how` is the phrase for the direction, such as "do not reach this host from".
        """
        largest, wanted = min((mtu.largest or 0, self._wanted(mtu)) for mtu in short.values())
        why = "the MTU of the interface"
        if self.pods:
            why = f"the pod MTU of {self.pods}"
            why += f" plus {self.overhead} for {self.encapsulation}" if self.overhead else ""
        pods = largest - self.overhead
        setting = (
            f"{self.variable}: {pods}" if self.variable else f"the network plugin's MTU to {pods}"
        )
        return warn(
            "mtu_path",
            f"Packets of {wanted} bytes {how} {some(short)}, but packets of {largest} bytes do (expected: {wanted} "
            f"bytes, {why}).",
            f"Set {setting} for all hosts, or raise the MTU to {wanted} on all interfaces, switches and tunnels "
            "between the hosts.",
        )

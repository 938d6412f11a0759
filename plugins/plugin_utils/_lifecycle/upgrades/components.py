# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Compare the owner and the version of each running component with what an upgrade would install."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.workloads import HELM

from ..._kubespray.settings.addons import has_cilium
from ..._kubespray.settings.values import Values
from ..._live import addons
from ..._live.addons import Addon
from ..._text.outside import printable, word
from ..._text.versions import version
from ..messages import Refusal
from ..options import CONFIRM

NAME = "components"
_PLUGIN = "kube_network_plugin"
_CILIUM = Addon(_PLUGIN, "cilium", "cilium_version")
_PLUGINS = {
    "calico": Addon(_PLUGIN, "calico-node", "calico_version"),
    "flannel": Addon(_PLUGIN, "kube-flannel", "flannel_version"),
    "kube-router": Addon(_PLUGIN, "kube-router", "kube_router_version"),
}
_COREDNS = Addon("dns_mode", "coredns", "coredns_version")
_NODELOCALDNS = Addon("enable_nodelocaldns", "nodelocaldns", "nodelocaldns_version")


def refusals(
    workloads: Sequence[Mapping[str, Any]] | None, values: Values, confirmed: Collection[str]
) -> Iterator[Refusal]:
    """Yield a refusal for each component at which the upgrade would stop, or which it would take over or downgrade.

    `workloads` comes from cluster_probe, and `values` are the variables of the first control plane host.
    """
    if NAME in confirmed:
        return
    anyway = f"To upgrade anyway, add: -e {CONFIRM}={','.join([*confirmed, NAME])}"
    if workloads is None:
        yield "Could not list the add-ons, which the upgrade changes too.", f"Plan again. {anyway}"
        return
    for addon in _installed(values):
        if found := addon.among(workloads, values.text):
            problems = [*_owner(addon, found), *_version(addon, found, values)]
            if problems:
                yield (
                    " ".join(each[0] for each in problems),
                    " ".join([*(each[1] for each in problems), anyway]),
                )


def _installed(values: Values) -> Iterator[Addon]:
    yield from addons.enabled(values.get)
    if plugin := _PLUGINS.get(values.text(_PLUGIN) or ""):
        yield plugin
    if has_cilium(values):
        yield _CILIUM
    if (values.text(_COREDNS.switch) or "").startswith("coredns"):
        yield _COREDNS
    if values.flag(_NODELOCALDNS.switch):
        yield _NODELOCALDNS


def _owner(addon: Addon, found: Mapping[str, Any]) -> Iterator[Refusal]:
    name, owner = word(found["name"]), found["owner"]
    if addon is _CILIUM and not owner:
        yield (
            f"{name} has no Helm release, so Kubespray would fail to install it over the existing objects.",
            "Take the objects into a Helm release named cilium, with the version that runs.",
        )
    elif owner != (HELM if addon is _CILIUM else ""):
        yield (
            f"{name} is managed by {printable(owner, 40)}, and Kubespray would overwrite it.",
            f"Change {addon.switch} so that Kubespray leaves it alone.",
        )


def _version(addon: Addon, found: Mapping[str, Any], values: Values) -> Iterator[Refusal]:
    runs, wanted = version(found["tag"], 3), version(values.text(addon.version), 3)
    if not (runs and wanted):
        return
    text = ".".join(map(str, runs))
    state = (
        f"{word(found['name'])} {text} runs, and {addon.version} is {values.text(addon.version)}"
    )
    if wanted < runs[: len(wanted)]:
        yield f"{state}: that is a downgrade.", f"Set {addon.version}: {text}."
    elif addon is _CILIUM and runs[1:] and wanted[:2] > (runs[0], runs[1] + 1):
        yield (
            f"{state}: Cilium cannot skip a minor release.",
            f"Set {addon.version} to a {runs[0]}.{runs[1] + 1} release, and raise it again after each apply.",
        )

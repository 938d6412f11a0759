# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the settings that differ from the deployed ones, as recorded in .k8n/settings.json."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from ..._checks.commands import playbook
from ..._checks.deployed.drift import Difference, Settings
from ..._kubespray.reach import Reach, Roles
from ..._kubespray.selection import CRIO_FACTS, IMMUTABLE_OS_FACTS, Selection
from ..._kubespray.settings.chosen import Digests
from ..._kubespray.settings.history import History
from ..._kubespray.settings.recorded import STATE
from ..._text.words import some
from ..messages import Refusal

FILE = STATE.path
UPGRADE_SETUP = "upgrade_cluster_setup"


class Changes(NamedTuple):
    """The changed variables, and how to apply them.

    `reached` maps each variable to the part of Kubespray that applies it, and `hosts` to the hosts where it changed.
    `drifted` lists the hosts with drift. `refused` lists the changes that no Kubespray run can apply. `compared` is
    false if the previous settings are unknown. `repair` is the drift by host, if the user requested a repair.
    `full_run` is true if the user requested a full Kubespray run. `elsewhere` lists changed variables that need no run.
    """

    reached: Mapping[str, Reach]
    hosts: Mapping[str, Sequence[str]]
    drifted: Sequence[str]
    refused: tuple[Refusal, ...]
    compared: bool = True
    repair: Mapping[str, Sequence[Difference]] | None = None
    full_run: bool = False
    elsewhere: Sequence[str] = ()
    selection: Selection | None = None


NOTHING = Changes({}, {}, (), ())


def to_record(
    chosen: History,
    before: Digests | None,
    installed: bool,
    pending: Collection[str] = (),
    in_effect: Collection[str] = (),
) -> Digests:
    """Return the digests of the settings to store in settings.json after the cluster has passed verification.

    A setting that has not been applied keeps its digest from `before`. `installed` is true if a full Kubespray run has
    just finished. `pending` names the variables that were observed not to be in effect, and `in_effect` those observed
    to be.
    """
    hosts = {host: dict(now) for host, now in chosen.digests.items()}
    kept = {name: [*hosts] for name in pending}
    if before is not None and not installed:
        hosts |= {host: dict(was) for host, was in before.items() if host in hosts}
    elif before is not None and (changed := chosen.changed(before)):
        roles = Roles(chosen.root)
        for name, on in changed.items():
            if (_disabled_addon(name, on, chosen, roles) and name not in in_effect) or (
                roles.reach(name).upgrades and not chosen.values(on[0]).flag(UPGRADE_SETUP)
            ):
                kept[name] = on
    for name, on in kept.items():
        for host in on:
            hosts[host].pop(name, None)
            if before and name in before.get(host, ()):
                hosts[host][name] = before[host][name]
    return hosts


def _disabled_addon(
    name: str, hosts: Sequence[str], chosen: History, roles: Roles
) -> tuple[str, list[str]] | None:
    """Return the add-on that this variable disables and its manifest directories, or None."""
    addon = roles.addon(name)
    return addon if addon and chosen.values(hosts[0]).flag(name) is False else None


def unset_facts(live: Mapping[str, Settings]) -> frozenset[str]:
    """Return the facts that Kubespray will not set on this cluster, judging by the hosts' kubelet configuration.

    These are the facts for an immutable OS or for CRI-O, if no host uses one.
    """
    files = [(path, values) for places in live.values() for path, values in places.items()]
    environments = [values for path, values in files if path.endswith("/kubelet.env")]
    sockets = [
        values.get("containerRuntimeEndpoint", "")
        for path, values in files
        if path.endswith("/kubelet-config.yaml")
    ]
    found: set[str] = set()
    if environments and not any("KUBELET_VOLUME_PLUGIN" in each for each in environments):
        found |= IMMUTABLE_OS_FACTS
    if sockets and all("containerd" in each or "dockerd" in each for each in sockets):
        found |= CRIO_FACTS
    return frozenset(found)


def find(
    chosen: History,
    before: Digests,
    drifted: Sequence[str],
    unset: frozenset[str] = frozenset(),
    *,
    unused: Collection[str] = (),
    removable: Collection[str] = (),
) -> Changes:
    """Return the settings that differ from the recorded digests in `before`.

    `drifted` lists the hosts with drift. Variables in `unused` need no run. Variables in `removable` disable an add-on
    that apply can delete.
    """
    changed = {name: hosts for name, hosts in chosen.changed(before).items() if name not in unused}
    if not changed:
        return NOTHING._replace(drifted=drifted)
    # Create Roles only if something has changed, because it reads all of Kubespray's files.
    roles = Roles(chosen.root)
    selection = Selection(roles, unset)
    reached: dict[str, Reach] = {}
    refused, elsewhere = [], []
    for name, hosts in [*changed.items()]:
        if name not in removable and (addon := _disabled_addon(name, hosts, chosen, roles)):
            config = str(chosen.values(hosts[0]).text("kube_config_dir"))
            refused.append(_leftover_addon(name, *addon, config))
        elif (reach := selection.reach(name)).tags != frozenset():
            reached[name] = reach
        else:
            # No role of cluster.yml reads this variable, so the cluster needs no change.
            del changed[name]
            elsewhere.append(name)
    return Changes(
        reached, changed, drifted, tuple(refused), elsewhere=tuple(elsewhere), selection=selection
    )


def also_applied(names: Iterable[str]) -> str:
    """Return the plan sentence for changed settings that another step's run also applies."""
    return f"The same run applies the changed settings: {some(names)}."


def _leftover_addon(name: str, addon: str, folders: Sequence[str], config: str) -> Refusal:
    places = " and ".join(f"{config}/addons/{folder}" for folder in folders)
    # No delete command is offered: other workloads may need the add-on's namespace or data.
    what = f"the resources listed in {places} on the first control plane host" if places else "it"
    return (
        f"{name} is disabled, but the resources of the add-on {addon} remain: Kubespray does not uninstall add-ons.",
        Fix(
            f"Apply the rest of the plan. Then delete {what} manually, unless something else needs it.",
            [playbook("adopt", purpose="Then")],
        ),
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The record of a deployed cluster in .k8n/deployed.json: hosts, networks and versions."""

from __future__ import annotations

import ipaddress
import os
import re
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from types import MappingProxyType
from typing import NamedTuple, Union

from ansible_collections.k8n.cluster.plugins.module_utils._host.x509 import Identity

from .._files.state.store import RESTORE_OR_ADOPT, DamagedError, StateError, StateFile
from .._text.outside import is_word, show
from .groups import CLUSTER_GROUPS
from .groups import hosts as hosts_of
from .mistakes import Mistakes
from .options import WORKERS
from .roles import CONTROL_PLANE, ETCD

FILE = Path(".k8n") / "deployed.json"


class Member(NamedTuple):
    """A deployed host: its inventory name, and the address under which it appears in the node list."""

    name: str
    address: str


# Maps the name of a Kubespray variable or a program to its value.
Settings = Mapping[str, Union[str, bool]]


class Deployed(NamedTuple):
    """The content of .k8n/deployed.json, which describes the deployed cluster.

    `control_plane` and `etcd` are in group order, and `hosts` has all hosts. `workers` is the value of the ip_list
    option `workers` that selects the deployed workers, or None if no keyword does. `names` maps a host to its etcd
    member name. `settings` has the values that Kubespray cannot change on a live cluster, and `versions` has the keys
    kubernetes and kubespray; both omit unknown values. `reached` has the ansible_host of each host whose SSH address
    differs from its listed address. `ca` identifies the cluster.
    """

    control_plane: tuple[Member, ...]
    etcd: tuple[Member, ...]
    workers: str | None
    hosts: tuple[Member, ...] = ()
    names: Mapping[str, str] = MappingProxyType({})
    settings: Settings = MappingProxyType({})
    versions: Mapping[str, str] = MappingProxyType({})
    reached: Mapping[str, str] = MappingProxyType({})
    ca: Identity = MappingProxyType({})

    def text(self) -> str:
        """Serialize the record for deployed.json."""
        data = {
            "control_plane": [member._asdict() for member in self.control_plane],
            "etcd": [member._asdict() for member in self.etcd],
            "workers": self.workers,
            "hosts": [member._asdict() for member in self.hosts],
            "ansible_host": dict(self.reached),
            "etcd_member_names": dict(self.names),
            "settings": dict(self.settings),
            "versions": dict(self.versions),
            **({"ca": dict(sorted(self.ca.items()))} if self.ca else {}),
        }
        return STATE.dumps(data)


def settings(
    cluster_name: str | None,
    plugin: str | None,
    engine: str | None,
    services: Sequence[str],
    pods: Sequence[str],
) -> Settings:
    """Return the settings that Kubespray cannot change on a live cluster, by variable. Unknown ones are omitted.

    `services` and `pods` have one network per address family. Raises ValueError for an invalid network.
    """
    given = {
        "cluster_name": cluster_name,
        "kube_network_plugin": plugin,
        "container_manager": engine,
    }
    found: dict[str, str | bool] = {name: value for name, value in given.items() if value}
    for variable, networks in (("kube_service_addresses", services), ("kube_pods_subnet", pods)):
        for each in map(ipaddress.ip_network, networks):
            found[variable + ("_ipv6" if each.version == 6 else "")] = str(each)
    if services:
        found["ipv4_stack"] = "kube_service_addresses" in found
        found["ipv6_stack"] = "kube_service_addresses_ipv6" in found
    return found


def versions(
    kubernetes: str, kubespray: str, before: Deployed | None, installed: bool
) -> dict[str, str]:
    """Return the Kubernetes and Kubespray versions to store in deployed.json. `before` is the file's old content.

    The hosts do not reveal which Kubespray version deployed them. So `kubespray`, the current version, is stored only
    if it has just run (`installed`), the Kubernetes version has changed, or no version is stored yet.
    """
    known = before.versions if before else {}
    if not installed and known.get("kubernetes") == kubernetes:
        kubespray = known.get("kubespray", kubespray)
    found = {"kubernetes": kubernetes, "kubespray": kubespray}
    return {name: version for name, version in found.items() if version}


def of_groups(groups: Mapping[str, Sequence[str]], addresses: Mapping[str, str]) -> Deployed:
    """Build the content of deployed.json from the inventory's groups and each host's address."""

    def members(group: str) -> tuple[Member, ...]:
        return tuple(Member(name, addresses[name]) for name in groups.get(group, ()))

    control_plane, etcd = members(CONTROL_PLANE), members(ETCD)
    workers = set(groups.get("kube_node", ()))
    control_names, data = ({member.name for member in each} for each in (control_plane, etcd))
    every = workers | control_names | data
    choices = {
        "all": every,
        "exclude_control_plane": every - control_names,
        "exclude_etcd": every - data,
        "exclude_both": every - control_names - data,
    }
    choice = next((name for name in WORKERS if choices[name] == workers), None)
    # Skip k8s_cluster, which only repeats the hosts of the other groups.
    hosts = tuple(Member(name, addresses[name]) for name in hosts_of(groups, CLUSTER_GROUPS[1:]))
    return Deployed(control_plane, etcd, choice, hosts)


def leaving(
    before: Deployed | None, inventory: Collection[str], nodes: Collection[str]
) -> tuple[Member, ...]:
    """Return the hosts in deployed.json (`before`) that are still Kubernetes nodes but have left the inventory.

    That file is the only remaining source of their addresses.
    """
    known = before.hosts if before else ()
    return tuple(host for host in known if host.name in nodes and host.name not in inventory)


def identity(folder: Path) -> Identity:
    """Return the recorded CAs, or nothing. An unreadable file is reported by the check state_unreadable."""
    with suppress(StateError):
        if record := STATE.read(folder):
            return record.ca
    return {}


def name_of(folder: Path) -> str:
    """Return what the user calls the cluster: the name of its directory. Nearly every cluster_name is the default."""
    name = re.sub(r"[^\w.-]+", "-", os.path.basename(os.path.abspath(folder)))
    return name.strip(".-") or "cluster"


def read(folder: Path, mistakes: Mistakes) -> Deployed | None:
    """Read deployed.json for the inventory plugin. If it is unreadable, add an error to `mistakes`.

    Callers that want an exception instead use STATE.read().
    """
    try:
        return STATE.read(folder)
    except StateError as exc:
        # Do not suggest the adopt playbook here, because it needs a working inventory.
        restore = (
            "Restore it from version control, or set control_plane and etcd to the deployed hosts "
            "and move the file away"
        )
        fix = restore if isinstance(exc, DamagedError) else exc.fix.rstrip(".")
        mistakes.add(str(FILE), f"it cannot be read: {exc.cause}. {fix}")
        return None


def _deployed(data: Mapping[str, object]) -> Deployed:
    def members(key: str) -> tuple[Member, ...]:
        found = data[key]
        if not isinstance(found, list) or not found:
            raise ValueError(f"{key} is {show(found)}, expected a list of hosts")
        return tuple(
            Member(_plain(each["name"], key), _plain(each["address"], key)) for each in found
        )

    def words(key: str) -> dict[str, str]:
        found = data.get(key, {})
        if not isinstance(found, dict):
            raise ValueError(f"{key} is {show(found)}, expected a mapping")
        return {
            name: each if each in (True, False) else _word(each) for name, each in found.items()
        }

    def plain(key: str) -> dict[str, str]:
        return {name: _plain(each, key) for name, each in words(key).items()}

    control_plane, etcd, workers = members("control_plane"), members("etcd"), data["workers"]
    if workers is not None and workers not in WORKERS:
        raise ValueError(f"workers is {show(workers)}, expected one of {', '.join(WORKERS)}")
    return Deployed(
        control_plane,
        etcd,
        workers and str(workers),
        members("hosts") if data.get("hosts", []) != [] else (),
        plain("etcd_member_names"),
        words("settings"),
        words("versions"),
        plain("ansible_host"),
        _identity(data.get("ca", {})),
    )


def _identity(found: object) -> Identity:
    if not isinstance(found, dict) or not all(isinstance(each, list) for each in found.values()):
        raise ValueError(f"ca is {show(found)}, expected a mapping of lists")
    return {kind: [*map(_word, keys)] for kind, keys in found.items()}


def _plain(value: object, key: str) -> str:
    """Accept only a plain name or address: the value may come from a host, and Ansible would render templates."""
    text = _word(value)
    if not is_word(text):
        raise ValueError(f"{key} has {show(text)}, which is not a name or an address")
    return text


def _word(value: object) -> str:
    if not isinstance(value, str):
        raise TypeError(f"{show(value)} is not a string")
    return value


STATE = StateFile(FILE, 1, _deployed, RESTORE_OR_ADOPT)

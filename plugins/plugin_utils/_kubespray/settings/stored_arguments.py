# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Drop from kubeadm's ConfigMaps the feature gates, flags and admission plugins that are no longer configured.

In an upgrade, kubeadm starts the new version with the configuration in those ConfigMaps, and Kubespray updates them
from the inventory only afterwards. So an entry that the new version rejects would stop the API server, even after the
user has removed it from the inventory.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml

from ..contract.declared import File
from .arguments import FLAGS, GATES, VARIABLES
from .values import Values

# A function that returns the value of a Kubespray variable.
Reader = Callable[[str], Any]
# Maps a ConfigMap name to its data key and the component whose feature gates it holds.
CONFIG_MAPS = {
    "kubeadm-config": ("ClusterConfiguration", ""),
    "kube-proxy": ("config.conf", "kube-proxy"),
    "kubelet-config": ("kubelet", "kubelet"),
}
_SECTIONS = {
    "apiServer": "kube-apiserver",
    "controllerManager": "kube-controller-manager",
    "scheduler": "kube-scheduler",
}


def template_flags(root: Path) -> set[str]:
    """Return every word in Kubespray's kubeadm-config templates: a superset of the flags that it sets itself."""
    templates = root.glob(File.KUBEADM_CONFIG)
    return {
        name
        for path in templates
        for name in re.findall(r"[\w-]+", path.read_text(encoding="utf-8"))
    }


def unknown(values: Values) -> list[str]:
    """Return the gate, flag and plugin variables that cannot be evaluated before the run.

    Pruning with one of them would treat all of its entries as removed by the user.
    """
    names = sorted({*VARIABLES, "kubeadm_feature_gates"} - {FLAGS["kubelet"]})
    return [
        name
        for name in names
        if values.raw(name) and not isinstance(values.get(name), (list, Mapping))
    ]


def prune(config_map: dict[str, Any], get: Reader, own_flags: Collection[str]) -> list[str]:
    """Remove unconfigured entries from a ConfigMap in place. Return the removed names, without flag values."""
    key, component = CONFIG_MAPS[config_map["metadata"]["name"]]
    config = yaml.safe_load(config_map["data"][key])
    gates = config.get("featureGates") or {}
    wanted = _entries(_gates(component, get) if component else get("kubeadm_feature_gates"))
    dropped = [name for name, value in gates.items() if f"{name}={value}".lower() not in wanted]
    for name in dropped:
        del gates[name]
    for section, component in _SECTIONS.items():
        if isinstance(flags := config.get(section, {}).get("extraArgs"), list):
            dropped += _prune_flags(flags, component, get, own_flags)
    config_map["data"][key] = yaml.safe_dump(config)
    return [*dict.fromkeys(dropped)]


def _prune_flags(
    flags: list[dict[str, str]], component: str, get: Reader, own: Collection[str]
) -> Iterator[str]:
    extra: Mapping[str, object] = get(FLAGS[component]) or {}
    lists = {
        "feature-gates": _gates(component, get),
        "enable-admission-plugins": get("kube_apiserver_enable_admission_plugins"),
        "disable-admission-plugins": get("kube_apiserver_disable_admission_plugins"),
    }
    for flag in [*flags]:
        name = flag["name"]
        if name in lists:
            wanted, stored = _entries([lists[name], extra.get(name)]), flag["value"].split(",")
            flag["value"] = ",".join(each for each in stored if _entries(each) <= wanted)
            yield from (each for each in stored if not _entries(each) <= wanted)
            if not flag["value"]:
                flags.remove(flag)
        elif own and name not in own and name not in extra:
            flags.remove(flag)
            yield f"--{name}"


def _gates(component: str, get: Reader) -> object:
    return get(GATES[component]) or get("kube_feature_gates")


def _entries(value: object) -> set[str]:
    return {*re.findall(r"[\w=]+", str(value).lower())}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What control plane hosts say of the cluster that runs there: what kubelet is told to start."""

from __future__ import annotations

import posixpath
from collections.abc import Mapping
from typing import Any

from ..._inventory.deployed import Settings, settings
from ..._text.outside import is_word, word
from ..deployed.shape import Maybe, fits

# What module_utils/_host/control_plane.py returns, and the names of the network plugins' files.
_LIVE = {
    "version": Maybe(str), "cluster_name": Maybe(str), "services": [str], "pods": [str], "etcd": [str],
    "runtime": Maybe(str),
}  # fmt: skip
# A part of the name of a network plugin's file, or of kubelet's socket, and Kubespray's word for it.
_PLUGINS = {
    "calico": "calico", "cilium": "cilium", "flannel": "flannel", "kube-ovn": "kube-ovn", "kuberouter": "kube-router",
    "macvlan": "macvlan",
}  # fmt: skip
_ENGINES = {"containerd": "containerd", "crio": "crio", "dockerd": "docker"}


def control_plane(state: Mapping[str, Any]) -> Mapping[str, Any] | None:
    """What a host said of its control plane; None where it has none, or where that is no answer."""
    found = state.get("control_plane")
    if found is None or not fits(found, _LIVE):
        return None
    # A person is told to set them.
    return {**found, **{key: word(found[key]) for key in ("version", "cluster_name") if found[key]}}


def settings_of(state: Mapping[str, Any], plugin: object) -> Settings:
    """The settings of a control plane, by what its host said; none where they cannot be.

    plugin is the wanted one. Where it is not one that is known by its files, or has some there, no other is named:
    custom_cni may install any, and files of one that was tried stay.
    """
    found, networks = control_plane(state) or {}, state.get("networks")
    names = " ".join(map(str, networks)) if isinstance(networks, list) else ""
    plugins = _named(_PLUGINS, names)
    known = plugin in _PLUGINS.values() and plugin not in plugins
    try:
        return settings(
            found.get("cluster_name"),
            next(iter(plugins), None) if known else None,
            next(iter(_named(_ENGINES, found.get("runtime") or "")), None),
            found.get("services", ()),
            found.get("pods", ()),
        )
    except ValueError:
        return {}


def storage(state: object, wanted: Mapping[str, object]) -> dict[str, str]:
    """The host's values of these variables. The same path keeps the wanted spelling."""
    found = state.get("storage") if isinstance(state, Mapping) else None
    return {
        name: str(wanted[name])
        if posixpath.normpath(value) == posixpath.normpath(str(wanted[name]))
        else value
        for name, value in (found.items() if isinstance(found, Mapping) else ())
        if wanted.get(name) and isinstance(value, str) and is_word(value)
    }


def _named(words: Mapping[str, str], text: str) -> list[str]:
    return [word for part, word in words.items() if part in text]

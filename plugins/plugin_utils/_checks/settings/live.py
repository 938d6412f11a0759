# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read the live cluster's settings from the configuration that the control plane hosts report."""

from __future__ import annotations

import posixpath
from collections.abc import Mapping
from typing import Any

from ..._inventory.deployed import Settings, settings
from ..._text.outside import is_word, word
from ..deployed.shape import Maybe, fits

# The schema of the result of module_utils/_host/control_plane.py.
_LIVE = {
    "version": Maybe(str), "cluster_name": Maybe(str), "services": [str], "pods": [str], "etcd": [str],
    "runtime": Maybe(str),
}  # fmt: skip
# Map a substring of a CNI configuration file name, or of the kubelet's CRI socket, to Kubespray's name.
_PLUGINS = {
    "calico": "calico", "cilium": "cilium", "flannel": "flannel", "kube-ovn": "kube-ovn", "kuberouter": "kube-router",
    "macvlan": "macvlan",
}  # fmt: skip
_ENGINES = {"containerd": "containerd", "crio": "crio", "dockerd": "docker"}


def control_plane(state: Mapping[str, Any]) -> Mapping[str, Any] | None:
    """Return the host's control plane configuration, or None if the host has none or the data is invalid."""
    found = state.get("control_plane")
    if found is None or not fits(found, _LIVE):
        return None
    # Sanitize these two values: fixes tell the user to copy them into the inventory.
    return {**found, **{key: word(found[key]) for key in ("version", "cluster_name") if found[key]}}


def settings_of(state: Mapping[str, Any], plugin: object) -> Settings:
    """Return the live cluster settings that a control plane host reported, or {} if they are invalid.

    `plugin` is the CNI plugin in the inventory. The result names a live plugin only if the host has files of another
    one and none of `plugin`, which must be in _PLUGINS. Other files prove nothing: custom_cni can install any plugin,
    and a plugin tried earlier leaves its files behind.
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
    """Return the host's actual storage settings for the variables in `wanted`.

    A path that is equivalent to the expected one is returned as spelled in `wanted`, so that the two compare equal.
    """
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

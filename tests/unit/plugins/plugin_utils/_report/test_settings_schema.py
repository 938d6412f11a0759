# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that the report's schema documents every key of `settings`."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import collect
from ansible_collections.k8n.cluster.tests.unit.plugin_files import ROOT
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._kubespray.settings.host_variables import (
    host_values,
)
from packaging.specifiers import SpecifierSet


def shape(documented: dict[str, Any]) -> dict[str, Any]:
    """Return the documented keys as a nested dictionary."""
    return {
        key: shape(value)
        for key, value in documented.get("items", documented).get("properties", {}).items()
    }


def keys(value: object) -> dict[str, Any]:
    """Return the keys of a module result as a nested dictionary. For a list, use the keys of its first item."""
    if isinstance(value, list):
        value = value[0] if value else {}
    if not isinstance(value, dict):
        return {}
    return {key: keys(part) for key, part in value.items()}


def test_every_key_of_the_settings_is_documented(tmp_path: Path) -> None:
    given = {
        "kube_version": "1.35.0",
        "calico_vxlan_mode": "Always",
        "kube_network_plugin": "calico",
        "ipv4_stack": True,
        "kube_apiserver_port": 6443,
        "downloads": {
            "a": {
                "enabled": True,
                "file": True,
                "url": "https://example.com/a",
                "username": "user",
                "groups": ["etcd"],
            },
            "b": {"enabled": True, "container": True, "repo": "quay.io/b", "groups": ["etcd"]},
        },
    }
    values = host_values(tmp_path, given)
    kubespray = collection.Kubespray(tmp_path, "9.9.9", SpecifierSet(">=2.17"))
    found = collect.settings(kubespray, collect.Cluster(values, values, {}))
    documented = shape(
        json.loads((ROOT / "docs/preflight.schema.json").read_text())["properties"]["settings"]
    )
    # Do not expect the key `optional`: only add-on images have it, and the fake Kubespray has no add-ons.
    del documented["downloads"]["images"]["optional"]
    assert documented == keys(found)

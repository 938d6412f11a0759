# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from types import SimpleNamespace

import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import (
    stored_arguments,
)


def pruned(name, config, own=("profiling",), **variables):
    key = stored_arguments.CONFIG_MAPS[name][0]
    config_map = {"metadata": {"name": name}, "data": {key: yaml.safe_dump(config)}}
    return stored_arguments.prune(config_map, variables.get, own), yaml.safe_load(
        config_map["data"][key]
    )


def api_server(flags):
    return {
        "apiServer": {
            "extraArgs": [{"name": name, "value": value} for name, value in flags.items()]
        }
    }


def test_only_flags_no_longer_in_the_inventory_are_removed_from_the_kubeadm_config_map():
    kept = {"profiling": "False", "mine": "0", "enable-admission-plugins": "NodeRestriction"}
    stored = {
        **kept,
        "feature-gates": "A=true,Gone=true,Locked=false",
        "old": "secret",
        "disable-admission-plugins": "X",
    }
    assert pruned(
        "kubeadm-config",
        api_server(stored),
        kube_feature_gates=["A=True", "Locked=true"],
        kube_kubeadm_apiserver_extra_args={
            "mine": 1,
            "enable-admission-plugins": "NodeRestriction",
        },
    ) == (
        ["Gone=true", "Locked=false", "--old", "X"],
        api_server({**kept, "feature-gates": "A=true"}),
    )


def test_component_feature_gates_override_the_global_ones():
    stored = {"featureGates": {"A": True, "B": False}}
    found = pruned(
        "kube-proxy", stored, kube_feature_gates=["A=true"], kube_proxy_feature_gates=["B=false"]
    )
    assert found == (["A"], {"featureGates": {"B": False}})


def test_no_api_server_flag_is_removed_if_kubesprays_built_in_flags_are_unknown():
    stored = api_server({"encryption-provider-config": "/x"})
    assert pruned("kubeadm-config", stored, own=()) == ([], stored)


def test_variable_that_cannot_be_evaluated_is_not_treated_as_empty():
    raw = {
        "kube_kubeadm_apiserver_extra_args": {"a": "{{ later }}"},
        "kube_feature_gates": "{{ [] }}",
    }
    values = SimpleNamespace(raw=raw.get, get={"kube_feature_gates": []}.get)
    assert stored_arguments.unknown(values) == ["kube_kubeadm_apiserver_extra_args"]

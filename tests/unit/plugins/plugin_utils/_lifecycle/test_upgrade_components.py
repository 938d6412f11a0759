# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An upgrade compares the owner and the version of the running components with the real Kubespray's."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import workloads
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.upgrades import components
from ansible_collections.k8n.cluster.tests.unit import kubespray_defaults, real_kubespray

pytestmark = real_kubespray.needs_kubespray
HELM, CILIUM = (
    {"meta.helm.sh/release-name": "a"},
    {"kube_network_plugin": "cilium", "cilium_version": "1.19.3"},
)


def refusals(name, tag, annotations, variables, confirmed=()):
    pod = {"containers": [{"image": f"registry.example:5000/{name}:{tag}@sha256:0"}]}
    item = {
        "metadata": {"name": name, "annotations": annotations},
        "spec": {"template": {"spec": pod}},
    }
    values = kubespray_defaults.chosen(**variables).values("one")
    return [*components.refusals([workloads.summary(item)], values, confirmed)]


@pytest.mark.parametrize(
    ("running", "variables", "expected", "cure"),
    [
        (("cilium", "v1.15.9", {}), CILIUM, ["no Helm release", "1.15.9", "1.19.3"], None),
        (("cilium", "v1.17.9", HELM), CILIUM, ["cannot skip"], {"cilium_version": "1.18.6"}),
        (("coredns", "v9.1.2", {}), {}, ["downgrade"], {"coredns_version": "9.1.2"}),
        (
            ("metrics-server", "v0.1.0", HELM),
            {"metrics_server_enabled": True},
            ["managed by Helm"],
            {"metrics_server_enabled": False},
        ),
    ],
)
def test_refusal_names_the_component_and_its_advice_works(running, variables, expected, cure):
    ((message, fix),) = refusals(*running, variables)
    assert all(each in message for each in expected)
    assert fix.endswith("-e k8n_confirm=components")
    assert refusals(*running, variables, ["components"]) == []
    if cure:
        assert next(iter(cure)) in fix
        assert refusals(*running, {**variables, **cure}) == []


@pytest.mark.parametrize(
    "running",
    [("coredns", "v1.12.0", {}), ("coredns", "latest", {}), ("metrics-server", "v9", HELM)],
)
def test_older_and_unmanaged_components_pass(running):
    assert refusals(*running, {}) == []

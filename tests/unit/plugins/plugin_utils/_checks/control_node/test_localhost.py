# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node import localhost


def test_localhost_in_a_kubespray_group_blocks() -> None:
    groups = {"all": ["localhost", "n1"], "kube_node": ["localhost", "n1"], "etcd": ["n1"]}
    assert localhost.problem(groups) == block(
        "localhost_in_inventory",
        "localhost is listed in the inventory, in the groups kube_node: Kubespray's run_once checks may use its "
        "variables instead of the cluster's, and miss errors.",
        "Give the machine its own name and address in the inventory.",
    )


def test_localhost_outside_the_kubespray_groups_blocks() -> None:
    assert localhost.problem({"all": ["localhost", "n1"], "kube_node": ["n1"]}) == block(
        "localhost_in_inventory",
        "localhost is listed in the inventory, although not in a Kubespray group: Kubespray's run_once checks may "
        "use its variables instead of the cluster's, and miss errors.",
        "Remove localhost from the inventory; Ansible provides it implicitly.",
    )


def test_implicit_localhost_passes() -> None:
    assert localhost.problem({"all": ["n1"], "kube_node": ["n1"]}) is None

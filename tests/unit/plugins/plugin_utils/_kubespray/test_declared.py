# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that the contract declares every name of Kubespray that the collection's source has."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.contract import check
from ansible_collections.k8n.cluster.tests.unit.isolated_ansible import CHECKOUT
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._kubespray.kubespray_literals import (
    Literals,
)
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import ROOT, needs_kubespray

pytestmark = needs_kubespray
DECLARED = {
    ("variable" if item.kind.endswith(("variable", "default")) else item.kind, item.name)
    for item in check.ITEMS
}


@pytest.fixture(scope="module")
def literals():
    return Literals(ROOT)


def test_every_literal_of_kubespray_is_declared(literals):
    found = set(literals.in_collection(CHECKOUT))
    assert {kind for kind, _name, _file in found} >= {"variable", "tag", "role", "file"}
    undeclared = sorted(each for each in found if each[:2] not in DECLARED)
    assert not undeclared, f"Declare these in _kubespray/contract: {undeclared}"


@pytest.mark.parametrize(
    ("code", "found"),
    [
        ('x = "kubernetes-apps/argocd"', ("role", "kubernetes-apps/argocd")),
        ('x = root / "roles/reset/tasks/main.yml"', ("file", "roles/reset/tasks/main.yml")),
        ('x = root.glob("roles/reset/tasks/*.yml")', ("role", "reset")),
        ('x = ["--skip-tags", "asserts"]', ("tag", "asserts")),
        ('x = "asserts,download"', ("tag", "asserts")),
        ('x = {"Install Kubernetes nodes": 1}', ("name", "Install Kubernetes nodes")),
        ('x = values.flag("argocd_enabled")', ("variable", "argocd_enabled")),
        ('x = "{{ argocd_version }}/a"', ("variable", "argocd_version")),
    ],
)
def test_literal_in_python_is_recognized(literals, code, found):
    assert found in set(literals.in_python(code, "new.py"))


def test_literals_in_a_playbook_are_recognized(literals):
    play = "- {tags: [resolvconf, ours], tasks: [{when: argocd_enabled}]}"
    found = set(literals.in_yaml(play, "new.yml"))
    assert found == {("tag", "resolvconf"), ("variable", "argocd_enabled")}

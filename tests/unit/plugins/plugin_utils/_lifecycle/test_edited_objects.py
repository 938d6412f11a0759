# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the detection of edited API objects, against the real Kubespray's templates.

addons.json is an excerpt from a lab cluster.
"""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import addon_objects
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.risks import manual_edits
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.settings import Settings
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import needs_kubespray
from test_effects import history

# The import of `history` above is needed: it is an autouse fixture, and importing it applies it to these tests.
from test_manual_edits import without_address_filters  # noqa: F401  # pylint: disable=unused-import

pytestmark = needs_kubespray
LIVE = Path(__file__).with_name("addons.json").read_text()
COREDNS = (Settings((), "cluster", tags="coredns"),)


@pytest.fixture(autouse=True)
def without_files(monkeypatch):
    """Skip the file templates, which take seconds to render."""
    monkeypatch.setattr(manual_edits.Templates, "_is_writer", lambda *_given: False)


def edits(old="", new="", manager="kubectl-edit", steps=COREDNS, **variables):
    assert old in LIVE
    listed = json.loads(LIVE.replace(old, new))
    for item in listed["items"]:
        item["metadata"]["managedFields"] = [{"manager": manager}]
    given = {"kube_proxy_mode": "iptables", **variables}
    observed = {"one": {"addons": [*addon_objects.rows(listed)]}}
    return manual_edits.find(
        history(given, given), {"one": {"programs": {}}}, steps, observed=observed
    )


def test_api_defaults_and_fields_that_kubespray_does_not_set_are_not_reported_as_edits():
    assert not edits('"replicas": 2', '"replicas": 5', steps=None).lines


@pytest.mark.parametrize(
    ("old", "new", "variable"),
    [
        ('"300Mi"', '"1Gi"', "dns_memory_limit"),
        ("/etc/resolv.conf", "192.0.2.1 192.0.2.2", "upstream_dns_servers"),
        (
            r"loop\n",
            r"loop\nlog\nhosts {\n192.0.2.1 git\nfallthrough\n}\n",
            "coredns_additional_configs",
        ),
        ("strictARP: false", "strictARP: true", "kube_proxy_strict_arp"),
    ],
)
def test_suggested_inventory_variable_preserves_a_manual_edit_of_an_api_object(old, new, variable):
    steps = None if variable.startswith("kube_proxy") else COREDNS
    found = edits(old, new, steps=steps)
    assert [*found.refusals(())]
    pasted = yaml.safe_load("\n".join(found.lines).partition("k8s_cluster:\n")[2])
    assert [*pasted] == [variable]
    assert not edits(old, new, steps=steps, **pasted).lines


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (r"loop\n", r"\n"),
        ("prefer_udp", r"prefer_udp\npolicy sequential"),
        (r"loop\n", r"loop\nlog {{ 6 * 7 }} x\n"),
    ],
)
def test_manual_edit_that_no_variable_can_reproduce_is_reported_without_a_suggestion(old, new):
    _heading, line = edits(old, new).lines
    assert line.endswith("no variable was found)")


def test_edit_of_a_kube_proxy_field_that_the_template_leaves_empty_needs_confirmation():
    found = edits("localhostNodePorts: null", "localhostNodePorts: true", steps=None)
    assert found.hosts and "localhostNodePorts" in "".join(found.lines)


def test_confirmation_is_needed_only_if_the_plan_would_overwrite_a_manual_kubectl_edit():
    edit = ('"300Mi"', '"1Gi"')
    assert not edits(*edit, steps=[Settings((), "cluster", tags="kubelet")]).lines
    assert edits(*edit).hosts
    applied = edits(*edit, manager="kubectl-client-side-apply")
    assert applied.lines and not applied.hosts


def test_api_objects_that_cannot_be_read_are_reported_as_not_checked_for_edits():
    found = manual_edits.find(
        history({}, {}), {"one": {"programs": {}}}, observed={"one": {"addons": None}}
    )
    assert found.lines == ["\nNot checked for manual edits: the API objects."]


def test_overwriting_fields_that_kubeadm_wrote_needs_no_confirmation():
    found = edits("strictARP: false", "strictARP: true", "kubeadm", None)
    assert found.lines and not found.hosts


def test_quoted_string_in_an_edited_corefile_is_copied_intact_into_the_suggested_variable():
    found = edits(r"loop\n", r"loop\nlog . \"query  #1\" # why\n")
    assert yaml.safe_load(found.lines[-1]) == {"coredns_additional_configs": 'log . "query  #1"'}


def test_oversized_object_is_reported_as_not_checked():
    names = "".join(rf"2001:db8::{number} a\n" for number in range(501))
    found = edits(r"loop\n", rf"loop\nhosts {{\n{names}}}\n")
    assert found.lines == ["\nNot checked for manual edits: ConfigMap/kube-system/coredns."]


def test_object_whose_template_fails_is_reported_as_not_checked():
    (line,) = edits(coredns_external_zones=7).lines
    assert "Not checked" in line and "ConfigMap/kube-system/coredns" in line

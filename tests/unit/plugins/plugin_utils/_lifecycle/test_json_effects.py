# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that a JSON file on a host counts as equal to Kubespray's template if only the formatting differs."""

from __future__ import annotations

import json

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.entries import digests, of_text
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import needs_kubespray
from test_effects import expected


@needs_kubespray
@pytest.mark.parametrize(("hairpin", "indent"), [(True, None), (True, 2), (False, None)])
def test_file_reformatted_by_kube_router_is_compared_by_content(hairpin, indent):
    name, old = "kube_router_support_hairpin_mode", {"kube_network_plugin": "kube-router"}
    checks = expected(old, {**old, name: True})[name]["checks"]
    (check,) = (each for each in checks if each["kind"] == "file")
    live = {"plugins": [{"hairpinMode": hairpin, "mtu": 1500, "name": "kubernetes"}]}
    assert digests(of_text(json.dumps(live, indent=indent))).issuperset(check["added"]) is hairpin


def test_unknown_value_in_a_json_template_does_not_prevent_parsing_the_other_keys():
    assert {*of_text('{"mtu": k8n-unknown,\n"a": "b, c"}')} > {*of_text('{"a":"b, c"}')}

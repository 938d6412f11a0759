# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that the documentation of the `verify` modules matches their code."""

from __future__ import annotations

import dataclasses
import re

import yaml
from ansible_collections.k8n.cluster.plugins.action.__internal.verify.cluster_check import (
    ActionModule,
)
from ansible_collections.k8n.cluster.plugins.doc_fragments import places
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.probe import Wanted
from ansible_collections.k8n.cluster.plugins.modules.__internal.verify import (
    cluster_check,
    cluster_probe,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import (
    certificates,
    etcd,
    shape,
)


def test_cluster_probe_options_are_documented():
    texts = (cluster_probe.DOCUMENTATION, places.ModuleDocFragment.DOCUMENTATION)
    options = [name for text in texts for name in yaml.safe_load(text)["options"]]

    assert options == [field.name for field in dataclasses.fields(Wanted)]


def test_cluster_probe_return_samples_match_the_result_schema():
    returned = yaml.safe_load(cluster_probe.RETURN)
    # Leave out `settings`: it is not in the schema shape.PROBE, because only the host_drift action reads it.
    del returned["settings"]

    assert list(returned) == list(shape.PROBE)
    assert shape.fits({name: each["sample"] for name, each in returned.items()}, shape.PROBE)


def test_cluster_check_options_and_thresholds_are_documented():
    options = yaml.safe_load(cluster_check.DOCUMENTATION)["options"]

    assert list(options) == list(ActionModule.spec)
    told = " ".join(options["thresholds"]["description"])
    assert dict(re.findall(r"C\((\w+)\) is .*?default is (\d+)", told)) == {
        name: f"{value:g}" for name, value in {**etcd.THRESHOLDS, **certificates.THRESHOLDS}.items()
    }

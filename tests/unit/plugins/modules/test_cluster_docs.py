# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that the documentation of cluster_probe matches its code."""

from __future__ import annotations

import dataclasses

import yaml
from ansible_collections.k8n.cluster.plugins.doc_fragments import places
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.probe import Wanted
from ansible_collections.k8n.cluster.plugins.modules.__internal.verify import (
    cluster_probe,
)


def test_cluster_probe_options_are_documented():
    texts = (cluster_probe.DOCUMENTATION, places.ModuleDocFragment.DOCUMENTATION)
    options = [name for text in texts for name in yaml.safe_load(text)["options"]]

    assert sorted(options) == sorted(field.name for field in dataclasses.fields(Wanted))

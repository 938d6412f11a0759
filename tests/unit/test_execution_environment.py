# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check the definition of the execution environment. `nox -s execution-environment` builds the image."""

from __future__ import annotations

import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

DEFINITION = "extensions/execution_environment/execution-environment.yml"


def test_execution_environment_pins_the_default_kubespray_version() -> None:
    text = (isolated_ansible.CHECKOUT / DEFINITION).read_text(encoding="utf-8")
    _ours, kubespray = yaml.safe_load(text)["dependencies"]["galaxy"]["collections"]
    assert (kubespray["name"], kubespray["version"]) == (
        collection.SOURCE,
        collection.revision(collection.DEFAULT_VERSION),
    )

#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: settings_expected
short_description: Predict what each setting changes in the cluster (building block)
version_added: 0.3.0
author:
  - The k8n maintainers (@k8n)
description:
  - Renders the installed Kubespray's templates with the present and the recorded value of each setting.
  - The result has digests of configuration entries, which may be secrets. Use it with C(no_log).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  settings:
    description: The result of C(k8n.cluster.kubespray_settings), or the name of the registered variable.
    type: raw
    required: true
  stage:
    description: V(record) covers the changed settings. The others cover all; V(adopt) ignores the record.
    type: str
    choices: [plan, record, adopt]
    required: true
"""

EXAMPLES = r"""
- name: Predict what each setting changes in the cluster
  k8n.cluster.settings_expected:
    settings: kubespray
    stage: plan
  run_once: true
  no_log: true
  register: expected
"""

RETURN = r"""
settings:
  description: The input of C(k8n.cluster.settings_probe), by variable. Its form is private.
  returned: success
  type: dict
files:
  description: The files that C(k8n.cluster.settings_probe) reads, to find manual edits. Their form is private.
  returned: success
  type: list
  elements: dict
  version_added: 0.5.0
hosts:
  description: The hosts on which there is something to observe.
  returned: success
  type: list
  elements: str
  sample: [node1]
"""

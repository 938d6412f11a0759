# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: change_guard
short_description: Reject unconfirmed changes that affect stored data or access (building block)
version_added: 0.2.0
author:
  - The k8n maintainers (@k8n)
description:
  - Compares Kubespray's variables with the live API servers and with C(.k8n/settings.json). It fails if a run would,
    for example, switch encryption at rest off, remove an authenticator or move a data directory.
  - Outside a step of C(apply), it also fails if any recorded setting has changed, unless C(k8n_unprotected) is set.
  - The extra variable C(k8n_confirm) names the variables whose change is intended.
  - Runs on the control node and contacts no host. Run it once, with C(run_once).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  states:
    description: The result of C(k8n.cluster.kubeadm_state) for each control plane host, or the name of the registered
      variable.
    type: raw
    required: true
"""

EXAMPLES = r"""
- name: Read the settings of the API servers
  k8n.cluster.kubeadm_state:
  become: true
  register: state

- name: Refuse unconfirmed changes
  k8n.cluster.change_guard:
    states: state
  run_once: true
  any_errors_fatal: true
"""

RETURN = r"""
confirmed:
  description: The variables whose changes required confirmation and were confirmed.
  returned: success
  type: list
  elements: str
  sample: [kube_oidc_auth]
"""

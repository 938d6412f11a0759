# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_plan
short_description: Plan the steps that make a cluster match its inventory (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Lists the Kubespray playbooks to run, their order, target hosts and expected disruption, and any refused changes
    with the reason. The plan is saved to C(.k8n/plan.json) beside the inventory, with a digest of its inputs.
  - A plan can add and remove workers and control plane hosts, including the first control plane host. etcd members
    are added or removed one at a time, after a snapshot, and only while etcd has quorum. Certificates that expire
    soon are renewed.
  - Changed Kubespray settings are applied by a full C(cluster.yml) run if the plan already has one, otherwise by the
    parts of that playbook that use them. The previous settings come from C(.k8n/settings.json) beside the inventory.
    If that file is missing, the plan reports that it cannot detect changed settings.
  - If there are no steps, it lists the findings of the read-only checks of C(k8n.cluster.verify). It always lists
    drift.
  - Changes that C(k8n.cluster.change_guard) rejects are refused unless the extra variable C(k8n_confirm) lists them.
    The extra variable C(k8n_repair) requests a step that repairs drift, and C(k8n_accept_budgets) lists
    PodDisruptionBudgets that do not block a drain.
  - All other changes are refused, with a suggested alternative.
  - If the installed Kubespray version differs from the version that deployed the cluster, only the upgrade is
    planned.
  - If an etcd or control plane host is down, the plan is refused with the advice that
    C(k8n.cluster.verify) gives. If etcd data is lost, it plans the recovery.
  - Runs on the control node and contacts no host. Run it once, with C(run_once).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  probes:
    description: Per-host results of C(k8n.cluster.cluster_probe).
    type: dict
    required: true
  settings:
    description: The result of C(k8n.cluster.kubespray_settings), or the name of the registered variable.
    type: raw
    required: true
  differences:
    description: The result of C(k8n.cluster.deployed_check), or the name of the registered variable.
    type: raw
    required: true
  states:
    description: The result of C(k8n.cluster.kubeadm_state) for each control plane host, or the name of the registered
      variable.
    type: raw
    default: {}
    version_added: 0.2.0
  expected:
    description: The result of C(k8n.cluster.settings_expected), or the name of the registered variable.
    type: raw
    default: {}
    version_added: 0.3.0
  observed:
    description: The result of C(k8n.cluster.settings_probe) for each host, or the name of the registered variable.
    type: raw
    default: {}
    version_added: 0.3.0
  runtimes:
    description: The result of C(k8n.cluster.runtime_guard) for each host, or the name of the registered variable.
    type: raw
    default: {}
    version_added: 0.4.0
  apis:
    description: The result of C(k8n.cluster.deprecated_apis) for each host, or the name of the registered variable.
    type: raw
    default: {}
    version_added: 0.3.0
  forecast:
    description:
      - The C(k8n.cluster.drain_forecast) results for nodes that are not in the inventory, or for all nodes before an
        upgrade.
    type: dict
    default: {}
  left_out:
    description: Hosts excluded from this run. The task fails if the list is not empty, because a plan must cover the
      whole cluster.
    type: list
    elements: str
    default: []
  checks:
    description:
      - Severity overrides, in the format of C(k8n_checks).
      - The check C(variable_unread) blocks an upgrade unless you override its severity.
    type: dict
    default: {}
  host_checks:
    description: Per-host severity overrides, which replace O(checks) for the listed hosts.
    type: dict
    default: {}
    version_added: 0.2.0
  started:
    description: The time when probing started, as an ISO 8601 UTC timestamp. It is used to check the hosts' clocks.
    type: str
    default: ""
    version_added: 0.2.0
  thresholds:
    description:
      - Threshold overrides, in the format of C(k8n_thresholds).
      - C(certificate_days) is the minimum remaining validity of a certificate, in days. The default is 30.
    type: dict
    default: {}
  apply:
    description:
      - Whether the plan is about to be applied. If V(true), the task fails unless the new plan matches the remaining
        steps of the saved plan.
      - If there is no saved plan, the module prompts for confirmation.
      - If a step resets a host, the module prompts for the cluster name, unless the extra variable C(k8n_reset)
        provides it.
    type: bool
    default: false
  converge:
    description:
      - Whether to plan the installation of a missing cluster, and to accept C(k8n_auto_approve) instead of a saved
        plan.
      - If a user's playbook runs with a C(--limit) that excludes a cluster host, the task only warns.
    type: bool
    default: false
    version_added: 0.5.0
"""

EXAMPLES = r"""
- name: Plan the changes
  k8n.cluster.cluster_plan:
    probes: "{{ probes }}"
    settings: settings
    differences: deployed
  run_once: true
"""

RETURN = r"""
outcome:
  description:
    - The result of planning. If several choices apply, the first is returned.
    - It is also written to C(.k8n/plan-result.json), with RV(steps), RV(refused) and RV(settings).
  returned: if a plan was made or refused
  type: str
  choices: [refused, changes, unhealthy, drifted, no_changes]
  version_added: 0.2.0
settings:
  description: Each changed setting with its old value, new value and source. Secrets are hidden.
  returned: if a plan was made or refused
  type: list
  elements: str
  sample: ["kubelet_max_pods: 110 -> 200 (set in group_vars/all.yml)"]
  version_added: 0.2.0
steps:
  description: The titles of the steps, in order.
  returned: success
  type: list
  elements: str
  sample: [Add the worker node5]
refused:
  description: The refused changes, with reasons.
  returned: success
  type: list
  elements: str
  sample: []
path:
  description: Path of the plan file.
  returned: success
  type: str
  sample: /home/me/prod/.k8n/plan.json
go:
  description: Whether the plan can be applied now.
  returned: success
  type: bool
"""

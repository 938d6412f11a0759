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
  - Says which playbook of Kubespray does what for which hosts, in which order, what it interrupts, and what is refused
    and why. It writes that to C(.k8n/plan.json) beside the inventory, with a digest of what it was made from.
  - Workers are added and removed, and so are hosts of the control plane, also the first one. Members of etcd come
    and go one at a time, after a snapshot, while a majority of them answers. Certificates that end soon are renewed.
  - Changed settings of Kubespray come with a run of all of its C(cluster.yml) where one is planned anyway. Else the
    part of it that reads them brings them. C(.k8n/settings.json) beside the inventory says what was set before; without
    it none is found, and the plan says so.
  - If there are no steps, it lists the findings of the read-only checks of C(k8n.cluster.verify). It always lists
    drift.
  - It refuses what M(k8n.cluster.change_guard) would, unless the extra variable C(k8n_confirm) names it. The extra
    variable C(k8n_repair) requests a step that repairs drift, and C(k8n_accept_budgets) names PodDisruptionBudgets
    that do not block a drain.
  - Everything else that differs is refused, with what to do instead.
  - Where another Kubespray is installed than the cluster was made with, it plans the upgrade to that, and nothing else.
  - Where members of etcd or hosts of the control plane do not answer, it says what Kubespray's
    C(recover_control_plane.yml) would do to what is left. Where their data is lost, it plans how etcd comes back.
  - Works on the control node and contacts no host. Run it once, with C(run_once).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
seealso:
  - module: k8n.cluster.cluster_probe
  - module: k8n.cluster.deployed_check
  - module: k8n.cluster.drain_forecast
options:
  probes:
    description: For each host the result of its M(k8n.cluster.cluster_probe).
    type: dict
    required: true
  settings:
    description: The result of M(k8n.cluster.kubespray_settings), or the name that a task has registered it by.
    type: raw
    required: true
  differences:
    description: The result of M(k8n.cluster.deployed_check), or the name that a task has registered it by.
    type: raw
    required: true
  states:
    description: For each control plane host the result of M(k8n.cluster.kubeadm_state), or the registered name.
    type: raw
    default: {}
    version_added: 0.2.0
  forecast:
    description:
      - What M(k8n.cluster.drain_forecast) returned of each node that is no host of the inventory, and before an upgrade
        of every node.
    type: dict
    default: {}
  left_out:
    description: Hosts that this run leaves out. A plan is about all of a cluster, so it fails where there are any.
    type: list
    elements: str
    default: []
  checks:
    description:
      - The user's own levels, as the variable C(k8n_checks) has them.
      - In an upgrade C(variable_unread) blocks, unless it has another level here.
    type: dict
    default: {}
  host_checks:
    description: For each host that has its own C(k8n_checks), the levels that replace O(checks).
    type: dict
    default: {}
    version_added: 0.2.0
  started:
    description: When probing began, as ISO 8601 in UTC. Host clocks are compared with the time since then.
    type: str
    default: ""
    version_added: 0.2.0
  thresholds:
    description:
      - The user's own thresholds, as the variable C(k8n_thresholds) has them.
      - C(certificate_days) is how many days a certificate must be good for. The default is 30.
    type: dict
    default: {}
  apply:
    description:
      - Whether the plan is about to be carried out. It must then be what is left of the saved one, or the task fails.
      - Where none was saved, it asks at the terminal.
      - Where a step resets a host, it asks for the name of the cluster, unless the extra variable C(k8n_reset) has it.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Say what is to be done
  k8n.cluster.cluster_plan:
    probes: "{{ probes }}"
    settings: settings
    differences: deployed
  run_once: true
"""

RETURN = r"""
outcome:
  description:
    - The first of the choices that applies.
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
  description: What is refused, and why.
  returned: success
  type: list
  elements: str
  sample: []
path:
  description: The file with the plan.
  returned: success
  type: str
  sample: /home/me/prod/.k8n/plan.json
go:
  description: Whether the steps may follow now.
  returned: success
  type: bool
"""

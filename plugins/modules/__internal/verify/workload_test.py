# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: workload_test
short_description: Run one step of the workload test (building block)
version_added: 0.2.0
author:
  - The k8n maintainers (@k8n)
description:
  - A building block of the playbook C(k8n.cluster.verify). The steps start a pod on every node, send traffic from
    inside the pods' network, and delete the pods again. C(k8n.cluster.cluster_check) evaluates the results.
  - Findings do not fail the task. It reports no change, because the test leaves nothing behind.
  - Requires C(become). In check mode nothing is created.
  - Pass the result of an earlier step either directly or as the name of its registered variable.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    details: The test does not run in check mode.
  diff_mode:
    details: It leaves no change behind.
options:
  step:
    description: The step to run. Run them in the order of this list.
    type: str
    required: true
    choices:
      plan: Select the hosts. Run it once.
      create: Create the workload and wait for its pods. Run it once, delegated to RV(api_host).
      listen: Start a listener in the pod's network. Run it on every host.
      reference: Listen and probe on RV(reference), if there is one. Run it once, delegated to that host.
      probe: Send the traffic. Run it on every host.
      delete: Delete the workload, and any left by killed runs. Run it once, delegated to RV(api_host).
  probes:
    description: The result of C(k8n.cluster.cluster_probe) for each host, for O(step=plan).
    type: raw
    default: {}
  enabled:
    description: If V(false) with O(step=plan), the later steps contact no host and record that nothing was tested.
    type: bool
    default: true
  wait:
    description: For O(step=plan), the number of seconds to keep retrying failed tests. The minimum is 20 seconds.
    type: float
    default: 0.0
  plan:
    description: The result of O(step=plan), for all later steps.
    type: raw
    default: {}
  workload:
    description: The result of O(step=create), for all later steps.
    type: raw
    default: {}
  listener:
    description: The result of O(step=listen), for O(step=probe).
    type: raw
    default: {}
  reference:
    description: The result of O(step=reference), for O(step=probe).
    type: raw
    default: {}
"""

EXAMPLES = r"""
- name: Plan the workload test
  k8n.cluster.workload_test:
    step: plan
    probes: probe
  run_once: true
  register: test_plan
"""

RETURN = r"""
state:
  description: V(running) if the test can continue, otherwise the stage at which it stopped.
  returned: except for O(step=delete)
  type: str
  sample: not_started
reason:
  description: Why the test stopped.
  returned: except for O(step=delete)
  type: str
  sample: the host is not a Ready node
api_host:
  description: The control plane host that creates and deletes the workload, V(null) if the test does not run.
  returned: for O(step=plan)
  type: str
  sample: node1
reference:
  description: The control plane host outside C(--limit) that is used as a test peer, or V(null) if none is.
  returned: for O(step=plan)
  type: str
  sample: node1
timeout:
  description: A time limit for each later task, in seconds.
  returned: for O(step=plan)
  type: int
  sample: 203
probes:
  description: The results of each probe's last attempt.
  returned: for O(step=probe) and O(step=reference)
  type: list
  elements: dict
  sample:
    - {kind: pod, source: node1, target: node2, address: 10.233.65.7, port: 8080, attempts: 1, failed: 0, error: ""}
"""

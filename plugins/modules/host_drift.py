# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: host_drift
short_description: Detect configuration drift on hosts (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Compares the settings that M(k8n.cluster.cluster_probe) found on each host with those in C(.k8n/hosts.json) beside
    the inventory. These are the settings of the kubelet, containerd, the kernel and the static pods, the versions of
    programs, and the names in certificates.
  - Writes that file, too, where there is a folder C(.k8n). A host that is not in it yet is added. One that
    C(.k8n/deployed.json) does not have yet is not finished, and is written down again. Commit the file; it holds no
    secret.
  - Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
seealso:
  - module: k8n.cluster.cluster_probe
options:
  probes:
    description:
      - For each host the registered result of its M(k8n.cluster.cluster_probe).
      - The dictionary, or the name that the results are registered by, for those of all hosts of the play.
    type: raw
    required: true
  installed:
    description: Whether Kubespray has just run. What is on the hosts is then written down, and nothing is found.
    type: bool
    default: false
  adopt:
    description: Likewise for what somebody has changed on purpose, also where there is no folder C(.k8n).
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Ask every host
  k8n.cluster.cluster_probe:
    name: "{{ inventory_hostname }}"
    node: true
  become: true
  register: probe

- name: Find what somebody has changed
  k8n.cluster.host_drift:
    probes: probe
  run_once: true
"""

RETURN = r"""
hosts:
  description:
    - For each host that has answered its C(problems), and which checks have C(passed), are C(unknown) or were
      C(skipped), as M(k8n.cluster.cluster_check) returns them.
  type: dict
  returned: success
  sample:
    node1:
      problems: []
      passed: [host_changed]
      unknown: []
      skipped: []
cluster:
  description: The same keys for the cluster as a whole, of which nothing is said.
  type: dict
  returned: success
  sample: {problems: [], passed: [], unknown: [], skipped: []}
"""

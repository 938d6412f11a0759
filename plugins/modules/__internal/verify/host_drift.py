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
  - Compares the settings that C(k8n.cluster.cluster_probe) found on each host with C(.k8n/hosts.json) beside the
    inventory. The comparison covers the kubelet, containerd, kernel and static pod settings, the versions of
    binaries, and the names in certificates.
  - If the C(.k8n) directory exists, new hosts are added to the file. Hosts that are not yet in C(.k8n/deployed.json)
    count as partly installed and are recorded again. Commit the file; it contains no secrets.
  - Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  checked:
    description: The result of C(k8n.cluster.cluster_check), or the name of the registered variable. Its API objects
      are recorded too.
    type: raw
    default: {}
    version_added: 0.5.0
  probes:
    description:
      - Per-host results of C(k8n.cluster.cluster_probe).
      - Pass a dictionary keyed by host, or the name of the variable registered on the play's hosts.
    type: raw
    required: true
  installed:
    description: Whether Kubespray has just run. If V(true), the current host settings are recorded and no drift is
      reported.
    type: bool
    default: false
  adopt:
    description: Accept intentional changes by recording the current host settings, even if the C(.k8n) directory does
      not exist.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Probe every host
  k8n.cluster.cluster_probe:
    name: "{{ inventory_hostname }}"
    node: true
  become: true
  register: probe

- name: Detect configuration drift
  k8n.cluster.host_drift:
    probes: probe
  run_once: true
"""

RETURN = r"""
hosts:
  description:
    - The C(problems) and the C(passed), C(unknown) and C(skipped) checks of each responding host, in the format of
      C(k8n.cluster.cluster_check).
  type: dict
  returned: success
  sample:
    node1:
      problems: []
      passed: [host_changed]
      unknown: []
      skipped: []
cluster:
  description: Cluster-wide results with the same keys, which are always empty.
  type: dict
  returned: success
  sample: {problems: [], passed: [], unknown: [], skipped: []}
"""

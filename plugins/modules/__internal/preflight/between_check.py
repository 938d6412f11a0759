# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: between_check
short_description: Compare probe results across hosts (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Detects cloned hosts by comparing hostnames, machine IDs, product UUIDs, MAC addresses and SSH host keys.
  - Detects node addresses that are ambiguous, duplicated or in the wrong IP family, and duplicate node and etcd
    member names.
  - Detects pod and service subnets that are too small, overlap each other, or overlap host addresses and routes.
    Addresses and routes created by the running cluster are ignored.
  - Runs on the control node and contacts no host. Run it once, with C(run_once).
  - The module never fails. Severity V(block) means that Kubespray would fail or the cluster would not work.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
seealso:
  - module: k8n.cluster.node_probe
options:
  probes:
    description:
      - Per-host results of M(k8n.cluster.node_probe).
      - Pass a dictionary keyed by host, or the name of the variable registered on the play's hosts. Passing the name
        is much faster with many hosts, because it avoids templating.
    type: raw
    required: true
  settings:
    description:
      - The result of C(k8n.cluster.kubespray_settings).
      - Pass the dictionary or the name of the registered variable.
      - If omitted, the pod and service subnets are not checked.
    type: raw
    default: {}
  batch:
    description:
      - Compare only the hosts in O(probes), because a later merge compares all hosts of the inventory.
    type: bool
    default: false
    version_added: 0.2.0
"""

EXAMPLES = r"""
- name: Probe the hosts
  k8n.cluster.node_probe:
    fail: false
  register: probe

- name: Read Kubespray's host requirements
  k8n.cluster.kubespray_settings:
  register: settings
  run_once: true

- name: Compare the hosts
  k8n.cluster.between_check:
    probes: probe
    settings: settings
  register: between
  run_once: true

- name: Fail if any hosts are clones
  ansible.builtin.assert:
    that: "'machine_id_duplicate' in item.value.passed"
  loop: "{{ between.hosts | dict2items }}"
  run_once: true
"""

RETURN = r"""
hosts:
  description:
    - Check results for each host in O(probes) that returned data, with the same keys as RV(cluster).
    - A problem that involves several hosts is listed for each host, with the same message.
  type: dict
  returned: always
  sample:
    node1:
      problems: []
      passed: [hostname_duplicate, machine_id_duplicate, mac_duplicate, host_key_duplicate, pod_network_overlap]
      unknown:
        - id: product_uuid_duplicate
          reason: "The host did not say the product UUID: it has none of its own, or only root may read it."
      skipped: []
cluster:
  description: Cluster-wide check results.
  type: dict
  returned: always
  contains:
    problems:
      description: The problems found.
      type: list
      elements: dict
      contains:
        id:
          description: The check id.
          type: str
          sample: pod_network_small
        severity:
          description: V(block) if Kubespray would fail or the cluster would not work, otherwise V(warn).
          type: str
          choices: [block, warn]
        message:
          description: What was found and what was expected.
          type: str
        fix:
          description: How to fix the problem.
          type: str
        commands:
          description: The commands at the end of the fix, each with C(line), C(where), C(user) and C(purpose).
          returned: when the fix has commands
          type: list
          elements: dict
          version_added: 0.2.0
    passed:
      description: The ids of the checks that passed.
      type: list
      elements: str
      sample: [pod_service_overlap, service_network_small]
    unknown:
      description: The checks that could not be evaluated.
      type: list
      elements: dict
      contains: &check
        id:
          description: The check id.
          type: str
        reason:
          description: Why.
          type: str
    skipped:
      description: The checks that do not apply.
      type: list
      elements: dict
      contains: *check
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kubespray_assertions
short_description: Evaluate Kubespray's assertions before it runs (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Reads the checks from the installed collection C(kubernetes_sigs.kubespray). These are all tasks that
    C(ignore_assert_errors) disables (assertions, commands and checks in included roles), and all assert and fail
    tasks that cannot be disabled. Each check is evaluated for the hosts it would run on, using Kubespray's defaults,
    your variables and the host's facts.
  - Gather facts first, such as C(network) and C(hardware). Checks on a host without facts are reported as unknown.
  - Command-based checks must run on the hosts. Pass RV(requests) to C(k8n.cluster.kubespray_commands), then call this
    module again with the results in O(measured).
  - A check that cannot be evaluated beforehand is V(unknown), with the reason. It is never counted as passed.
  - Evaluates all hosts in one call and contacts no host. See the playbook C(k8n.cluster.audit) for the full sequence.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  playbook:
    description:
      - The Kubespray playbook that will run, such as V(cluster), V(scale) or V(upgrade_cluster).
      - The default is the extra variable C(k8n_playbook), otherwise V(cluster).
    type: str
  measured:
    description:
      - Per-host results of C(k8n.cluster.kubespray_commands).
      - Pass a dictionary keyed by host, or the name of the variable registered on the play's hosts.
    type: raw
    default: {}
  before:
    description:
      - The name of the variable that holds the first call's result. If that call requested no commands, its result is
        returned without loading Kubespray again.
    type: str
    default: ""
    version_added: 0.2.0
"""

EXAMPLES = r"""
- name: Gather the facts that the checks read
  ansible.builtin.setup:
    gather_subset: ["!all", network, hardware]

- name: Read and evaluate Kubespray's own checks
  k8n.cluster.kubespray_assertions:
  register: audit
  run_once: true

- name: Show the checks that would stop Kubespray
  ansible.builtin.debug:
    var: audit.gates | selectattr('state', 'equalto', 'fails')
  run_once: true
"""

RETURN = r"""
kubespray_version:
  description: The version of the installed Kubespray.
  type: str
  returned: success
  sample: 2.31.0
faults:
  description: The known faults of the installed Kubespray that the playbook meets, with their workarounds, refusals and
    notices.
  type: dict
  returned: success
gates:
  description: All checks of the installed Kubespray, sorted by file and line.
  type: list
  elements: dict
  returned: success
  contains:
    id:
      description: The task name in lower case, with each sequence of non-alphanumeric characters replaced by an
        underscore.
      type: str
      sample: stop_if_even_number_of_etcd_hosts
    alias:
      description: The id of the equivalent check in this collection, or null.
      type: str
      sample: even_etcd
    task:
      description: The name of Kubespray's task.
      type: str
    file:
      description: The task file, relative to the Kubespray directory.
      type: str
      sample: roles/validate_inventory/tasks/main.yml
    line:
      description: The task's line number, starting at 1.
      type: int
    fixed:
      description: Whether the check always runs, even with C(ignore_assert_errors).
      type: bool
    waivable:
      description:
        - Whether the check can be waived. V(false) if the check cannot be disabled, or if an invalid value prevents
          its evaluation.
      type: bool
    once:
      description: Whether Kubespray runs the check once for all hosts.
      type: bool
    state:
      description: The worst result across hosts. V(not_run) if the check's conditions are not met on any host.
      type: str
      choices: [fails, unknown, passes, not_run]
    passes:
      description: Number of hosts that pass the check.
      type: int
    not_run:
      description: Number of hosts on which the check's conditions are not met.
      type: int
    failures:
      description: The failures. Hosts with the same failure are grouped.
      type: list
      elements: dict
      contains:
        hosts:
          description: Names of the hosts.
          type: list
          elements: str
        expression:
          description: The expression that is false, or the command that fails.
          type: str
        variables:
          description: The variables that the check read, with their values as strings.
          type: dict
        values:
          description:
            - Deprecated, and will be removed in version 1.0.0.
            - Use RV(gates[].failures[].variables), which has the same content.
          type: dict
        message:
          description: The error message that Kubespray would print.
          type: str
    unknown:
      description: The hosts on which the check cannot be evaluated in advance.
      type: list
      elements: dict
      contains:
        hosts:
          description: Names of the hosts.
          type: list
          elements: str
        reason:
          description: Why.
          type: str
    meaning:
      description: The purpose of the check.
      type: str
    fix:
      description: How to fix a failure.
      type: str
requests:
  description: Per-host requests for C(k8n.cluster.kubespray_commands) that have no result in O(measured) yet.
  type: dict
  returned: success
  sample:
    node-10-10-1-3:
      - argv: [ping, -c1, 10.10.1.3]
        kind: command
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kubespray_decision
short_description: Derive ignore_assert_errors from an audit and the waivers (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Shows every check that would stop Kubespray, with the affected hosts, the cause, the fix, and whether it is
    waived.
  - RV(ignore_assert_errors) is false if no check fails, and true if every failing check is waived. Otherwise the task
    fails and lists the checks.
  - C(ignore_assert_errors) disables all checks. If you waive one check, you must therefore also waive every check
    that cannot be evaluated in advance.
  - Waivers come from C(k8n_waivers), which must be the same on all hosts of the play. It is a list of ids or
    mappings, or a comma-separated string of ids. A mapping has C(check) (the check id), and optionally C(reason) (a
    string) and C(until) (the last valid day, such as C(2026-12-31)).
  - A check set to V(warn) or V(off) in a host's C(k8n_checks) is waived on that host.
  - V(even_etcd) is also waived if C(k8n_allow_even_etcd) is true for an etcd member. The C(allow_even_etcd) option of
    the C(ip_list) inventory plugin sets this variable.
  - An unknown id and an expired waiver are errors; a waiver of a check that does not fail is a warning.
  - Rejects C(ignore_assert_errors) as an extra variable, and suggests the equivalent waivers.
  - Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  audit:
    description: The registered result of C(k8n.cluster.kubespray_assertions).
    type: dict
    required: true
  even_etcd_allowed:
    description:
      - Deprecated, and will be removed in version 1.0.0. Add V(even_etcd) to C(k8n_waivers) instead.
      - Whether to accept an even number of etcd members.
    type: bool
    default: false
  told:
    description:
      - The C(problems) that C(k8n.cluster.preflight_report) returned earlier in the same run. Findings
        already shown for a host are not repeated.
    type: list
    elements: dict
"""

EXAMPLES = r"""
- name: Temporarily accept an even number of etcd members
  k8n.cluster.kubespray_decision:
    audit: "{{ audit }}"
  vars:
    k8n_waivers:
      - check: even_etcd
        reason: node3 is being replaced
        until: 2026-12-31
  register: decision
  run_once: true
"""

RETURN = r"""
ignore_assert_errors:
  description: The value for Kubespray's C(ignore_assert_errors).
  type: bool
  returned: always
  sample: false
accepted:
  description: The failing checks that are waived.
  type: list
  elements: dict
  returned: always
  contains:
    check:
      description: The id of the check.
      type: str
    source:
      description: The variable that contains the waiver.
      type: str
    reason:
      description: The reason for the waiver, or null.
      type: str
    until:
      description: The last day on which the waiver is valid, or null.
      type: str
blocking:
  description: The checks that would stop Kubespray and are not waived.
  type: list
  elements: str
  returned: always
  sample: [even_etcd]
"""

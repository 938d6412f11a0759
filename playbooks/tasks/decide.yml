---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# What audit makes of what the hosts answered. Who imports it gives _k8n_audited, the playbook of Kubespray, and
# _k8n_measured, what kubespray_commands returned of each host, or the name of that. _k8n_unmeasured names the
# result of an earlier evaluation in this play, or is empty.
- name: Evaluate Kubespray's own checks
  k8n.cluster.kubespray_assertions:
    playbook: "{{ _k8n_audited }}"
    measured: "{{ _k8n_measured }}"
    before: "{{ _k8n_unmeasured }}"
  register: __k8n_audit
  run_once: true

- name: Apply the waivers to the failing checks
  k8n.cluster.kubespray_decision:
    audit: "{{ __k8n_audit }}"
    told: "{{ __k8n_preflight.problems | default(omit) }}"
  register: __k8n_decision
  run_once: true
  ignore_errors: false
  any_errors_fatal: true

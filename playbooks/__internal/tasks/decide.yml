---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Evaluates the host results for audit. The importing play sets:
# _k8n_audited: the Kubespray playbook.
# _k8n_measured: the kubespray_commands result of each host, or the name of the variable that holds it.
# _k8n_unmeasured: the name of an earlier evaluation's result in this play, or empty.
- name: Evaluate Kubespray's own checks
  k8n.cluster.__internal.kubespray.kubespray_assertions:
    playbook: "{{ _k8n_audited }}"
    measured: "{{ _k8n_measured }}"
    before: "{{ _k8n_unmeasured }}"
  register: __k8n_audit
  run_once: true

- name: Apply the waivers to the failing checks
  k8n.cluster.__internal.kubespray.kubespray_decision:
    audit: "{{ __k8n_audit }}"
    told: "{{ __k8n_preflight.problems | default(omit) }}"
  register: __k8n_decision
  run_once: true
  ignore_errors: false
  any_errors_fatal: true

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# What a batch does in place of judging, which takes the answers of all hosts. Who imports it gives _k8n_kept, the names
# of the answers, and _k8n_started, when the hosts began to be asked.
- name: Save the host results of this batch
  k8n.cluster.batch_answers:
    results: "{{ _k8n_kept }}"
    started: "{{ _k8n_started }}"
    # Not of this host, a fact of which would decide what is written.
    dest: "{{ hostvars['localhost'].k8n_report_dir }}"
  run_once: true
  ignore_errors: false
  any_errors_fatal: true

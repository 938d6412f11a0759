---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Saves a batch's results instead of evaluating them, because evaluation needs all hosts. The importing play sets
# _k8n_kept (the names of the result variables) and _k8n_started (when probing started).
- name: Save the host results of this batch
  k8n.cluster.__internal.batches.batch_answers:
    results: "{{ _k8n_kept }}"
    started: "{{ _k8n_started }}"
    # Read the variable from localhost, so that a fact returned by an untrusted host cannot override where the file is
    # written.
    dest: "{{ hostvars['localhost'].k8n_report_dir }}"
  run_once: true
  ignore_errors: false
  any_errors_fatal: true

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the hosts in _k8n_evidence.hosts after a run has failed. That extra variable also names the directory for the
# results.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Collect the evidence of a failure
  hosts: "{{ _k8n_evidence.hosts | default('all:!all', true) }}"
  gather_facts: false
  become: true
  # The parent run names the hosts that could not be read.
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  vars:
    _k8n_evidence: {}
  tasks:
    - name: Read the errors on the host
      k8n.cluster.__internal.evidence.host_evidence:

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Write a support bundle
  hosts: k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr
  gather_facts: false
  become: true
  # The bundle records why a host could not be read.
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tasks:
    - name: Read the operating system
      ansible.builtin.setup:
        gather_subset: ["!all", hardware, virtual]
      timeout: 60
      register: __k8n_system

    - name: Read the errors on the host
      k8n.cluster.__internal.evidence.host_evidence:
      timeout: 60
      register: __k8n_evidence

    - name: Write the archive
      k8n.cluster.__internal.evidence.support_bundle:
        evidence: __k8n_evidence
        facts: __k8n_system
      run_once: true
      ignore_errors: false
      any_errors_fatal: true

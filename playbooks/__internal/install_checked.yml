---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The end of install.yml in check mode. Each of Kubespray's tasks needs the results of the earlier ones.
- name: Evaluate Kubespray's own checks
  ansible.builtin.import_playbook: k8n.cluster.audit

- name: End the check
  hosts: "{{ 'kube_control_plane' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  strategy: linear
  tags: [always]
  tasks:
    - name: Report that Kubespray cannot be simulated
      ansible.builtin.debug:
        msg: The checks have passed. Kubespray cannot run in check mode, so the run ends here.
      run_once: true

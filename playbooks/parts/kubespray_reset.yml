---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Part of kubespray.yml, so that the tasks of other runs do not evaluate this condition. reset.yml explains it.
- name: Run Kubespray's reset.yml or remove_node.yml
  ansible.builtin.import_playbook: "{{ lookup('k8n.cluster.kubespray_playbook', k8n_playbook | default('facts')) }}"
  when: ansible_role_name | default('') is not search('network_plugin/cni$')

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Split from kubespray.yml, so that the tasks of other playbooks do not evaluate this condition. See reset.yml for why.
- name: Run Kubespray's reset.yml or remove_node.yml
  ansible.builtin.import_playbook: "{{ lookup('k8n.cluster.kubespray_playbook', k8n_playbook | default('facts')) }}"
  when: ansible_role_name | default('') is not search('network_plugin/cni$')

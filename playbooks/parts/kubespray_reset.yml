---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The condition skips Kubespray's network_plugin/cni role, which the reset of Flannel and kube-router would otherwise
# run to reinstall the CNI plugins. This import is in its own file, so that the tasks of Kubespray's other playbooks do
# not have to evaluate the condition.
- name: Run Kubespray's reset.yml or remove_node.yml
  ansible.builtin.import_playbook: "{{ lookup('k8n.cluster.kubespray_playbook', k8n_playbook | default('facts')) }}"
  when: ansible_role_name | default('') is not search('network_plugin/cni$')

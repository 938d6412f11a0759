---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Evaluates Kubespray's `downloads` and version variables with the settings of this inventory.
- name: What Kubespray needs
  hosts: k8s_cluster
  gather_facts: true
  become: false
  tasks:
    - name: Kubespray's own variables
      ansible.builtin.import_role:
        name: kubernetes_sigs.kubespray.kubespray_defaults

    - name: Write them down
      ansible.builtin.copy:
        content: "{{ {'versions': versions, 'downloads': wanted} | to_json }}"
        dest: "{{ dest }}"
        mode: "0600"
      vars:
        versions: "{{ dict(names | zip(query('ansible.builtin.vars', *names))) }}"
        wanted: "{{ downloads | dict2items | selectattr('value.enabled') | items2dict }}"

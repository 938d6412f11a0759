---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A step of apply, after an upgrade that has failed. That begins only where no node is cordoned, so that each that is
# now was cordoned by Kubespray, which leaves it so: it opens only what it has cordoned in the same run.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.reach

- name: Uncordon the nodes that the upgrade cordoned
  hosts: kube_control_plane[0]
  gather_facts: false
  become: true
  vars:
    _k8n_kubectl: "{{ bin_dir | default('/usr/local/bin') }}/kubectl"
    _k8n_login: "--kubeconfig={{ kube_config_dir | default('/etc/kubernetes') }}/admin.conf"
  tasks:
    - name: List the cordoned nodes
      ansible.builtin.command:
        argv: ["{{ _k8n_kubectl }}", "{{ _k8n_login }}", get, nodes, --field-selector=spec.unschedulable=true, -o, name]
      register: __k8n_cordoned
      changed_when: false
      # Until it succeeds: its API server may be restarting.
      retries: 24
      delay: 5

    - name: Uncordon the nodes
      ansible.builtin.command:
        argv: ["{{ _k8n_kubectl }}", "{{ _k8n_login }}", uncordon, "{{ item }}"]
      loop: "{{ __k8n_cordoned.stdout_lines }}"
      changed_when: true

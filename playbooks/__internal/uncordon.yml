---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A step of apply. Uncordons the hosts in _k8n_uncordon, which an unfinished upgrade has cordoned. If that list is
# empty, uncordons all nodes.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Uncordon the nodes that the upgrade cordoned
  hosts: kube_control_plane[0]
  gather_facts: false
  become: true
  vars:
    _k8n_uncordon: []
    _k8n_nodes: >-
      {% for host in _k8n_uncordon %}node/{{ hostvars[host].kube_override_hostname | default(host, true) | lower }}
      {% endfor %}
    _k8n_kubectl: "{{ bin_dir | default('/usr/local/bin') }}/kubectl"
    _k8n_login: "--kubeconfig={{ kube_config_dir | default('/etc/kubernetes') }}/admin.conf"
  tasks:
    - name: List the cordoned nodes
      ansible.builtin.command:
        argv: ["{{ _k8n_kubectl }}", "{{ _k8n_login }}", get, nodes, --field-selector=spec.unschedulable=true, -o, name]
      register: __k8n_cordoned
      changed_when: false
      # Retry until it succeeds: the API server may be restarting.
      retries: 24
      delay: 5

    - name: Uncordon the nodes
      ansible.builtin.command:
        argv: ["{{ _k8n_kubectl }}", "{{ _k8n_login }}", uncordon, "{{ item }}"]
      loop: "{{ __k8n_cordoned.stdout_lines }}"
      when: _k8n_uncordon | length == 0 or item in _k8n_nodes.split()
      changed_when: true

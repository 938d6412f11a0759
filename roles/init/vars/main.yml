# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
_init_files:
  ansible.cfg: "{{ lookup('ansible.builtin.template', 'ansible.cfg.j2') }}"
  site.yml: "{{ lookup('ansible.builtin.template', 'site.yml.j2') }}"
  .gitignore: "{{ lookup('ansible.builtin.template', 'gitignore.j2') }}"
  vault.example.yml: "{{ lookup('ansible.builtin.template', 'vault.example.yml.j2') }}"

# The Kubespray options that the user set. init includes them in the command that it prints for running init again.
_init_again: >-
  {{ {'kubespray_version': init_kubespray_version, 'k8n_kubespray_source': init_kubespray_source}
     | dict2items | selectattr('value') | items2dict }}

_init_production: >-
  {{ ({'group_vars/k8s_cluster/production-api-address.yml': lookup('ansible.builtin.template', 'api-address.yml.j2')}
      if __init_inputs.api_address else {})
     | combine({'group_vars/k8s_cluster/production-hardened.yml': lookup('ansible.builtin.template', 'hardened.yml.j2')}
               if __init_inputs.profile else {}) }}
_init_inventory:
  cluster.k8n.yml: "{{ lookup('ansible.builtin.template', 'cluster.k8n.yml.j2') }}"

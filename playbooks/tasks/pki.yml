---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# What cannot be made again of the keys on the control plane hosts _k8n_heads, into the folder _k8n_pki of the control
# node. Not through the member of etcd that this runs for, which is not to have them. With delegate_facts, since facts
# in an answer would otherwise be those of the member.

- name: Fetch the Kubernetes CAs and keys if available
  ignore_errors: true  # noqa: ignore-errors # a snapshot is needed most when the control plane is ill
  ignore_unreachable: true
  block:
    - name: Find the control plane hosts that have the keys
      ansible.builtin.stat:
        path: "{{ hostvars[item].kube_cert_dir | default(_k8n_config ~ '/ssl') }}/sa.key"
        get_checksum: false
      vars:
        _k8n_config: "{{ hostvars[item].kube_config_dir | default('/etc/kubernetes') }}"
      loop: "{{ _k8n_heads }}"
      delegate_to: "{{ item }}"
      delegate_facts: true
      register: __k8n_reached

    - name: Fetch the Kubernetes CAs and keys from the first of them
      ansible.builtin.fetch:
        src: "{{ hostvars[_k8n_head].kube_cert_dir | default(_k8n_config ~ '/ssl') }}/{{ item }}"
        dest: "{{ _k8n_pki }}/{{ item }}"
        flat: true
        # Not each cluster has all of them.
        fail_on_missing: false
      loop: [ca.crt, ca.key, front-proxy-ca.crt, front-proxy-ca.key, sa.key, sa.pub, secrets_encryption.yaml]
      delegate_to: "{{ _k8n_head }}"
      delegate_facts: true
      vars:
        _k8n_answering: >-
          {{ _k8n_heads | zip(__k8n_reached.results | default([])) | selectattr('1.stat.size', 'defined')
             | map('first') | list }}
        _k8n_head: "{{ (_k8n_answering + _k8n_heads) | first }}"
        _k8n_config: "{{ hostvars[_k8n_head].kube_config_dir | default('/etc/kubernetes') }}"
      when: _k8n_answering | length > 0
      no_log: true

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Fetches the irreplaceable keys from the control plane hosts (_k8n_heads) into the directory _k8n_pki on the control
# node. They do not pass through the etcd member that runs this play, which must not have them. delegate_facts keeps any
# facts in the results from being assigned to that member.

- name: Fetch the Kubernetes CAs and keys if available
  ignore_errors: true  # noqa: ignore-errors # a snapshot is needed most when the control plane is unhealthy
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
        # Not every cluster has all of these files.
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

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# What cannot be made again of the keys on the control plane host _k8n_head, into the folder _k8n_pki of the control
# node. Not through the member of etcd that this runs for, which is not to have them.
- name: Reach the first control plane host
  ansible.builtin.ping:
  delegate_to: "{{ _k8n_head }}"
  # Facts in its answer would otherwise be those of the member.
  delegate_facts: true
  # A snapshot is needed most when it is down.
  ignore_unreachable: true
  register: __k8n_reached

- name: Fetch the keys of Kubernetes from the first control plane host
  ansible.builtin.fetch:
    src: "{{ _k8n_its.kube_cert_dir | default(_k8n_config ~ '/ssl') }}/{{ item }}"
    dest: "{{ _k8n_pki }}/{{ item }}"
    flat: true
    # Not each cluster has all of them.
    fail_on_missing: false
  loop: [ca.crt, ca.key, front-proxy-ca.crt, front-proxy-ca.key, sa.key, sa.pub, secrets_encryption.yaml]
  delegate_to: "{{ _k8n_head }}"
  delegate_facts: true
  vars:
    _k8n_its: "{{ hostvars[_k8n_head] }}"
    _k8n_config: "{{ _k8n_its.kube_config_dir | default('/etc/kubernetes') }}"
  when: __k8n_reached is reachable
  no_log: true

- name: Let nobody else read them
  ansible.builtin.file:
    path: "{{ _k8n_pki }}"
    state: directory
    mode: u=rwX,go=
    recurse: true
  delegate_to: localhost
  become: false
  when: __k8n_reached is reachable

- name: Say where they are
  ansible.builtin.debug:
    msg: >-
      {{ 'The keys of Kubernetes are in ' ~ _k8n_pki if (_k8n_pki ~ '/sa.key') is file
         else 'The keys of Kubernetes are NOT kept: they could not be read on the first control plane host' }}.

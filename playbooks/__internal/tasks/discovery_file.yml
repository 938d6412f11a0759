---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Writes the file from which kubeadm join learns the cluster's CA and API endpoint. It contains no credentials.
- name: Read cluster-info
  ansible.builtin.command:
    argv:
      - "{{ hostvars[_k8n_first].bin_dir | default('/usr/local/bin') }}/kubectl"
      - "--kubeconfig={{ hostvars[_k8n_first].kube_config_dir | default('/etc/kubernetes') }}/admin.conf"
      - --namespace=kube-public
      - get
      - configmap/cluster-info
      - --output=jsonpath={.data.kubeconfig}
  environment: {http_proxy: "", https_proxy: "", HTTP_PROXY: "", HTTPS_PROXY: ""}
  vars:
    _k8n_first: "{{ ansible_play_hosts[0] }}"
  delegate_to: "{{ _k8n_first }}"
  changed_when: false
  check_mode: false
  register: __k8n_cluster_info

- name: Create the directory of the discovery file
  ansible.builtin.file:
    path: "{{ kube_config_dir | default('/etc/kubernetes') }}"
    state: directory
    mode: "0755"

- name: Write the discovery file
  ansible.builtin.copy:
    content: "{{ __k8n_cluster_info.stdout }}"
    dest: "{{ kube_config_dir | default('/etc/kubernetes') }}/cluster-info-discovery-kubeconfig.yaml"
    mode: "0644"

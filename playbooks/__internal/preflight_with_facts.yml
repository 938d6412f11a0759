---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the hosts
  ansible.builtin.import_playbook: k8n.cluster.preflight

# Caches the same facts as Kubespray's facts.yml, which a later run with --limit needs for the other hosts. It omits
# that playbook's checks, because the later run performs them anyway.
- name: Cache host facts for later runs with --limit
  hosts: k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr
  gather_facts: false
  any_errors_fatal: true
  strategy: linear
  tasks:
    - name: Gather the facts that Kubespray gathers
      ansible.builtin.setup:
        gather_subset: ["!all", network, hardware]

    - name: Compute the node addresses
      ansible.builtin.include_role:
        name: kubernetes_sigs.kubespray.network_facts

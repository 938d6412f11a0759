---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Facts are not gathered: that needs Python and, with become, a sudo that responds in time.
- name: Prepare the hosts
  hosts: >-
    {{ k8n_hosts | default('k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr')
       if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}
  gather_facts: false
  tasks:
    - name: Run the prepare role
      ansible.builtin.import_role:
        name: k8n.cluster.prepare

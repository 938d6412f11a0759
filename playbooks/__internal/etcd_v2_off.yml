---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A step of apply, before etcd members are upgraded from 3.5 to 3.6 one at a time. With the v2 API enabled, a /health
# request makes a 3.5 member write a log entry that crashes 3.6 members. Kubernetes does not use the v2 API.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Disable the etcd v2 API
  hosts: etcd
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Disable the v2 API in etcd.env
      ansible.builtin.replace:
        path: /etc/etcd.env
        regexp: ^ETCD_ENABLE_V2=.*
        replace: ETCD_ENABLE_V2=false

    # Check the process, not the file: an earlier run may have stopped between the edit and the restart.
    - name: Check whether the running member has the v2 API
      ansible.builtin.shell: |
        pids=$(pidof etcd) || echo unknown
        for pid in $pids; do grep -aizE '^ETCD_ENABLE_V2=[t1]' "/proc/$pid/environ"; done
        true
      changed_when: false
      check_mode: false
      register: __k8n_v2

    # No separate wait is needed: systemd reports the restart as done only once the member serves requests.
    - name: Restart the etcd member
      ansible.builtin.systemd_service:
        name: etcd
        state: restarted
      when: (__k8n_v2.stdout ~ __k8n_v2.stderr) | length > 0

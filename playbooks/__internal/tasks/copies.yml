---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Ignore unreachable hosts, because a snapshot is also taken during a recovery, when hosts may be down. verify warns if
# no copy was made.
- name: Update the copies on the hosts of k8n_snapshot_hosts
  ignore_unreachable: true
  vars:
    # The directory is named after the cluster's ID, not its name: several clusters can use the same backup host, and
    # most are called cluster.local.
    _k8n_copies: "/var/backups/k8n/{{ __k8n_stored.cluster_id }}"
  block:
    - name: Copy the snapshot
      ansible.builtin.copy:
        src: "{{ __k8n_stored.path }}"
        dest: "{{ _k8n_copies }}/"
        mode: "0600"
        directory_mode: "0755"
        decrypt: false
      diff: false
      loop: "{{ __k8n_store.hosts }}"
      delegate_to: "{{ item }}"
      delegate_facts: true
      register: __k8n_copied

    - name: Delete the copies of rotated snapshots
      ansible.builtin.file:
        path: "{{ _k8n_copies }}/{{ item.1 }}"
        state: absent
      loop: "{{ _k8n_holders | product(__k8n_stored.deleted) }}"
      delegate_to: "{{ item.0 }}"
      delegate_facts: true
      vars: &holders
        _k8n_holders: >-
          {{ __k8n_store.hosts | zip(__k8n_copied.results | default([])) | selectattr('1.checksum', 'defined')
             | map('first') | list }}

    - name: Record the copies
      k8n.cluster.__internal.backup.snapshot_store:
        state: copied
        name: "{{ __k8n_stored.path | basename }}"
        hosts: "{{ _k8n_holders }}"
      vars: *holders

    - name: Show the copies
      ansible.builtin.debug:
        msg: "The snapshot was copied to {{ _k8n_copies }} on {{ _k8n_holders | join(', ') or 'no host' }}."
      vars: *holders

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Find the etcd members that have data
  hosts: etcd:kube_control_plane
  gather_facts: false
  become: true
  # Ignore failures, because the snapshot needs only one working etcd member. If there is none, the next play reports
  # why.
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tasks:
    - name: Check the inventory before any host is contacted
      k8n.cluster.__internal.preflight.inventory_check:
        all_hosts: true
        read_only: true
      run_once: true
      ignore_errors: false
      any_errors_fatal: true

    - name: Inspect the host
      ansible.builtin.import_tasks: __internal/tasks/installed.yml
      vars:
        _k8n_read_data: false

    - name: Group the members by their state
      ansible.builtin.group_by:
        key: >-
          _k8n_etcd_{{ 'none' if not __k8n_installed.etcd_data
                       else 'serving' if __k8n_installed.etcd_leader else 'stored' }}
      when: __k8n_installed.etcd_data is defined and not (__k8n_installed.etcd_data and __k8n_installed.etcd_damaged)
      changed_when: false

# Choose one host for the snapshot. Prefer an etcd member that has a leader, because it has the newest data, and among
# those a control plane host, because it has all certificates. --limit can force another host.
# The list ends with fallback groups, since a cluster with kubeadm-managed etcd may have no etcd group. It must never be
# empty: Ansible would skip the play and succeed, and reset would then continue without a snapshot.
# Only for reset, it is empty if every host has reported that it has no data.
# ansible_play_hosts_all is used to apply --limit, because the inventory_hostnames lookup finds no host with --limit
# @FILE.
- name: Take an etcd snapshot
  hosts: >-
    {{ (groups['kube_control_plane'] | default([]) | select('in', groups['_k8n_etcd_serving'] | default([])) | list
        + groups['_k8n_etcd_serving'] | default([]) + groups['_k8n_etcd_stored'] | default([])
        + groups['etcd'] | default([]) | select('in', groups['kube_control_plane'] | default([])) | list
        + groups['etcd'] | default([]) + groups['kube_control_plane'] | default([])
        + (ansible_play_hosts_all if ansible_limit is defined else []))
       | select('in', ansible_play_hosts_all) | first | default('localhost')
       if lookup('k8n.cluster.__internal.selected')
          and not (_k8n_only_with_data | default(false) and groups['_k8n_etcd_none'] | default([]) | length
                   == groups['etcd'] | default([]) | union(groups['kube_control_plane'] | default([])) | length)
       else 'all:!all' }}
  gather_facts: false
  become: true
  vars:
    # The temporary directory on the host. Its name includes a hash of the control node's unique staging path, so that
    # two runs that start in the same second do not collide.
    _k8n_folder: "/var/tmp/k8n-etcd-{{ __k8n_store.name }}-{{ (__k8n_store.staging | hash('sha256'))[:8] }}"
  tasks:
    - name: Check the inventory
      k8n.cluster.__internal.preflight.inventory_check:
        all_hosts: true
        read_only: true

    - name: Check the snapshot directory and the encryption keys
      k8n.cluster.__internal.backup.snapshot_store:
        state: prepared
      register: __k8n_store

    - name: Take the snapshot and store it on the control node
      when: not ansible_check_mode
      block:
        - name: Save the snapshot and verify it with a test restore
          k8n.cluster.__internal.backup.etcd_snapshot:
            path: "{{ _k8n_folder }}"
            cluster: "{{ __k8n_store.cluster }}"
            bin_dir: "{{ bin_dir | default(omit) }}"
            kube_config_dir: "{{ kube_config_dir | default(omit) }}"
            kube_cert_dir: "{{ kube_cert_dir | default(kube_config_dir | default('/etc/kubernetes') ~ '/ssl') }}"
          register: __k8n_snapshot

        # The snapshot is fetched as the SSH user, without become. With become, fetch would use eight times the file's
        # size in memory on the host, and could starve etcd.
        - name: Determine the SSH user
          ansible.builtin.command: id -u
          changed_when: false
          vars:
            ansible_become: false
          register: __k8n_login

        - name: Make the snapshot readable for the SSH user
          ansible.builtin.file:
            path: "{{ _k8n_folder }}"
            owner: "{{ __k8n_login.stdout }}"
            recurse: true

        - name: Fetch the snapshot
          ansible.builtin.fetch:
            src: "{{ _k8n_folder }}/etcd.tar.gz"
            dest: "{{ __k8n_store.staging }}/etcd.tar.gz"
            flat: true
          vars:
            ansible_become: false
          # fetch can fall back to reading the file into its result, and -vvv would then print every secret of the
          # cluster.
          no_log: true

        - name: Back up the Kubernetes CAs and keys from the control plane
          ansible.builtin.import_tasks: __internal/tasks/pki.yml
          when: inventory_hostname not in _k8n_heads
          vars:
            _k8n_heads: "{{ groups['kube_control_plane'] | default([inventory_hostname], true) }}"
            _k8n_pki: "{{ __k8n_store.staging }}/pki"

        - name: Verify and store the snapshot
          k8n.cluster.__internal.backup.snapshot_store:
            state: stored
            name: "{{ __k8n_store.name }}"
          register: __k8n_stored

        - name: Show the snapshot's path
          ansible.builtin.debug:
            msg: >-
              An etcd snapshot with {{ __k8n_snapshot.key_count }} keys, verified by a test restore, and the
              certificates are in {{ __k8n_stored.path }}. It holds every secret of the cluster.

        - name: Copy the snapshot to other hosts
          ansible.builtin.import_tasks: __internal/tasks/copies.yml
          when: __k8n_store.hosts | length > 0

        - name: Upload the snapshot
          k8n.cluster.__internal.backup.snapshot_store:
            state: uploaded
            name: "{{ __k8n_stored.path }}"
          when: __k8n_store.uploads is true

        - name: Record the snapshot on the hosts, and prune Kubespray's own snapshots
          k8n.cluster.__internal.backup.snapshot_record:
            taken: "{{ __k8n_stored.taken }}"
            sha256: "{{ __k8n_stored.sha256 }}"
            kube_config_dir: "{{ hostvars[item].kube_config_dir | default(omit) }}"
            # The data of a member without a leader may be older than those snapshots.
            etcd_backup_prefix: >-
              {{ hostvars[item].etcd_backup_prefix | default('/var/backups')
                 if hostvars[item].etcd_backup_retention_count is undefined
                    and inventory_hostname in groups['_k8n_etcd_serving'] | default([]) else omit }}
          loop: >-
            {{ groups['_k8n_etcd_serving'] | default([]) + groups['_k8n_etcd_stored'] | default([])
               + groups['_k8n_etcd_none'] | default([]) }}
          delegate_to: "{{ item }}"
          delegate_facts: true
          when: __k8n_stored.is_good is true
          ignore_errors: true  # noqa: ignore-errors # the snapshot is stored, and verify warns without a record
          ignore_unreachable: true
      always:
        - name: Delete the temporary files from the host
          ansible.builtin.file:
            path: "{{ _k8n_folder }}"
            state: absent

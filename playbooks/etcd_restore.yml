---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A step of apply, which gives k8n_restore: the hosts of all members, those of which one becomes the new etcd (sources),
# the control plane (heads), and a snapshot where no member has data.
- name: Configure SSH access and lock the cluster
  ansible.builtin.import_playbook: k8n.cluster.lock

- name: Restore etcd from the remaining data or a snapshot
  hosts: "{{ (k8n_restore | default({})).members | default('localhost') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  module_defaults:
    k8n.cluster.etcd_recovery:
      bin_dir: "{{ bin_dir | default('/usr/local/bin') }}"
      kube_config_dir: "{{ kube_config_dir | default('/etc/kubernetes') }}"
      kube_cert_dir: "{{ kube_cert_dir | default(kube_config_dir | default('/etc/kubernetes') ~ '/ssl') }}"
  vars:
    # Where it was left out. Not with default(), since a fact of a host beats that.
    k8n_restore: {}
    _k8n_step: "{{ k8n_restore }}"
    _k8n_source: >-
      {{ (k8n_restore.sources | zip(k8n_restore.sources | map('extract', hostvars, ['__k8n_stopped', 'revision'])
                                    | map('int'))
          | max(attribute='1'))[0] }}
    _k8n_unpacks: "{{ k8n_restore.snapshot | length > 0 and inventory_hostname == k8n_restore.sources[0] }}"
    _k8n_peers: "{{ ansible_play_hosts | map('extract', hostvars, ['__k8n_member', 'peer_url']) | list }}"
    _k8n_archive: /var/lib/k8n-etcd-snapshot.tar.gz
  tasks:
    - name: Check that this step was planned
      ansible.builtin.import_tasks: tasks/step.yml

    - name: Decrypt and verify the snapshot
      k8n.cluster.snapshot_store:
        state: opened
        name: "{{ k8n_restore.snapshot }}"
      when: k8n_restore.snapshot | length > 0
      run_once: true
      register: __k8n_opened

    - name: Check the snapshot's cluster and the free disk space
      k8n.cluster.etcd_recovery:
        state: checked
        fingerprints: "{{ __k8n_opened.fingerprints if _k8n_unpacks | bool else omit }}"
        required_bytes: >-
          {{ 2 * __k8n_opened.database_bytes + __k8n_opened.bytes if _k8n_unpacks | bool
             else __k8n_opened.database_bytes | default(omit) }}
      register: __k8n_member

    - name: Replace the etcd data
      block:
        - name: Upload the snapshot
          ansible.builtin.copy:
            src: "{{ __k8n_opened.path }}"
            dest: "{{ _k8n_archive }}"
            mode: "0600"
            decrypt: false
          diff: false
          when: _k8n_unpacks | bool

        - name: Stop all etcd members
          k8n.cluster.etcd_recovery:
            state: stopped
          register: __k8n_stopped

        # Before the new etcd starts: wherever this is cut off, the next plan finds one host with data.
        - name: Move the data of the other etcd members aside
          k8n.cluster.etcd_recovery:
            state: empty
            peers: "{{ _k8n_peers }}"
          when: inventory_hostname != _k8n_source

        - name: Restore and start the member with the newest data
          k8n.cluster.etcd_recovery:
            state: restored
            archive: "{{ _k8n_archive if k8n_restore.snapshot else omit }}"
            peers: "{{ _k8n_peers }}"
          when: inventory_hostname == _k8n_source
      always:
        - name: Delete the uploaded snapshot from the host
          ansible.builtin.file:
            path: "{{ _k8n_archive }}"
            state: absent

    - name: Join the other etcd members one at a time
      k8n.cluster.etcd_recovery:
        state: joined
        peers: "{{ _k8n_peers }}"
      throttle: 1
      when: inventory_hostname != _k8n_source

# All at once: none of them has worked. The kubelet may wait five minutes before it starts one that has failed often.
- name: Reconnect the control plane to the restored etcd
  hosts: "{{ (k8n_restore | default({})).heads | default('all:!all', true) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Restart the control plane
      k8n.cluster.etcd_recovery:
        state: followed
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"

- name: Unlock the cluster
  ansible.builtin.import_playbook: k8n.cluster.unlock

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A step of apply, which passes _k8n_restore with these keys: `members` (all etcd hosts), `sources` (the candidates to
# restore from), `heads` (the control plane hosts), and `snapshot` (used if no member has data).
- name: Configure SSH access and lock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach_and_lock

- name: Restore etcd from the remaining data or a snapshot
  hosts: "{{ (_k8n_restore | default({})).members | default('localhost') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  module_defaults:
    k8n.cluster.__internal.backup.etcd_recovery:
      bin_dir: "{{ bin_dir | default('/usr/local/bin') }}"
      kube_config_dir: "{{ kube_config_dir | default('/etc/kubernetes') }}"
      kube_cert_dir: "{{ kube_cert_dir | default(kube_config_dir | default('/etc/kubernetes') ~ '/ssl') }}"
  vars:
    # The value if apply did not pass _k8n_restore. It is a play variable rather than a default() filter, because a play
    # variable outranks any fact of the same name that an untrusted host returns.
    _k8n_restore: {}
    _k8n_step: "{{ _k8n_restore }}"
    _k8n_source: >-
      {{ (_k8n_restore.sources | zip(_k8n_restore.sources | map('extract', hostvars, ['__k8n_stopped', 'revision'])
                                    | map('int'))
          | max(attribute='1'))[0] }}
    _k8n_unpacks: "{{ _k8n_restore.snapshot | length > 0 and inventory_hostname == _k8n_restore.sources[0] }}"
    _k8n_peers: "{{ ansible_play_hosts | map('extract', hostvars, ['__k8n_member', 'peer_url']) | list }}"
    _k8n_archive: /var/lib/k8n-etcd-snapshot.tar.gz
  tasks:
    - name: Check that this step was planned
      ansible.builtin.import_tasks: tasks/step.yml

    - name: Decrypt and verify the snapshot
      k8n.cluster.__internal.backup.snapshot_store:
        state: opened
        name: "{{ _k8n_restore.snapshot }}"
        upload: true
      when: _k8n_restore.snapshot | length > 0
      run_once: true
      register: __k8n_opened

    - name: Check the snapshot's cluster and the free disk space
      k8n.cluster.__internal.backup.etcd_recovery:
        state: checked
        fingerprints: "{{ __k8n_opened.ca_keys if _k8n_unpacks | bool else omit }}"
        required_bytes: >-
          {{ 2 * __k8n_opened.database_bytes + __k8n_opened.bytes if _k8n_unpacks | bool
             else __k8n_opened.database_bytes | default(omit) }}
      register: __k8n_member

    - name: Check that the API servers can decrypt the snapshot
      when:
        - __k8n_opened.encryption_keys | default([]) | length > 0
        - not _k8n_restore.install_key | default(false)
      run_once: true
      block:
        - name: Read the digests of the encryption keys
          k8n.cluster.__internal.backup.restore_probe:
            bin_dir: "{{ hostvars[item].bin_dir | default('/usr/local/bin') }}"
            kube_config_dir: "{{ hostvars[item].kube_config_dir | default('/etc/kubernetes') }}"
          loop: "{{ _k8n_restore.heads }}"
          delegate_to: "{{ item }}"
          register: __k8n_servers

        - name: Stop if a key is missing
          k8n.cluster.__internal.guards.fail_with_fix:
            msg: An API server lacks the encryption key of the snapshot, and could not read Secrets. Nothing changed.
            purpose: To restore the key together with the data
            commands:
              - >-
                ansible-playbook k8n.cluster.restore -b
                -e {{ {'k8n_snapshot': _k8n_restore.snapshot} | to_json | quote }}
          when: >-
            __k8n_servers.results | map(attribute='encryption_keys') | map('default', [], true)
            | reject('superset', __k8n_opened.encryption_keys) | list | length > 0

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

        - name: Stop the API servers
          k8n.cluster.__internal.backup.etcd_recovery:
            state: stopped
            component: kube-apiserver
            bin_dir: "{{ hostvars[item].bin_dir | default('/usr/local/bin') }}"
            kube_config_dir: "{{ hostvars[item].kube_config_dir | default('/etc/kubernetes') }}"
          loop: "{{ _k8n_restore.heads | default([]) }}"
          delegate_to: "{{ item }}"
          run_once: true

        - name: Stop all etcd members
          k8n.cluster.__internal.backup.etcd_recovery:
            state: stopped
            read_revision: "{{ not _k8n_restore.snapshot and inventory_hostname in _k8n_restore.sources }}"
          register: __k8n_stopped

        # Do this before the restored etcd starts. If the run is interrupted, the next plan then finds data only on the
        # restore's source host.
        - name: Move the data of the other etcd members aside
          k8n.cluster.__internal.backup.etcd_recovery:
            state: empty
            peers: "{{ _k8n_peers }}"
          when: inventory_hostname != _k8n_source

        - name: Restore and start the member with the newest data
          k8n.cluster.__internal.backup.etcd_recovery:
            state: restored
            archive: "{{ _k8n_archive if _k8n_restore.snapshot else omit }}"
            peers: "{{ _k8n_peers }}"
          when: inventory_hostname == _k8n_source

        - name: Install the encryption keys of the snapshot
          ansible.builtin.copy:
            src: "{{ __k8n_opened.files.kubernetes | select('search', 'secrets_encryption.yaml$') | first }}"
            dest: "{{ hostvars[item].kube_cert_dir | default(_k8n_config ~ '/ssl') }}/"
            mode: "0600"
            backup: true
            decrypt: false
          diff: false
          vars:
            _k8n_config: "{{ hostvars[item].kube_config_dir | default('/etc/kubernetes') }}"
          loop: "{{ _k8n_restore.heads if _k8n_restore.install_key | default(false) else [] }}"
          delegate_to: "{{ item }}"
          delegate_facts: true
          run_once: true
      always:
        - name: Delete the uploaded snapshot from the host
          ansible.builtin.file:
            path: "{{ _k8n_archive }}"
            state: absent

    - name: Join the other etcd members one at a time
      k8n.cluster.__internal.backup.etcd_recovery:
        state: joined
        peers: "{{ _k8n_peers }}"
      throttle: 1
      when: inventory_hostname != _k8n_source

# Restart the control plane on all hosts at once, which is safe because no API server is serving. Without a restart, the
# kubelet may wait up to five minutes before it starts a crash-looping component again.
- name: Reconnect the control plane to the restored etcd
  hosts: "{{ (_k8n_restore | default({})).heads | default('all:!all', true) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Restart the control plane
      k8n.cluster.__internal.backup.etcd_recovery:
        state: followed
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"

- name: Match the pod addresses to the restored records
  hosts: >-
    {{ 'kube_control_plane:kube_node'
       if _k8n_restore.snapshot | default('') and _k8n_restore.heads | default([]) else 'all:!all' }}
  gather_facts: false
  become: true
  # A node that is down can be skipped, because its pods get new addresses when it boots.
  ignore_unreachable: true
  vars:
    _k8n_restore: {}
  tasks:
    - name: Restart the pods that are newer than the snapshot
      k8n.cluster.__internal.backup.etcd_recovery:
        state: readdressed
        taken: "{{ hostvars[_k8n_restore.members[0]].__k8n_opened.cluster.taken | default('') }}"
        bin_dir: "{{ bin_dir | default(omit) }}"
      register: __k8n_readdressed
      # Retry, because the kubelet is concurrently deleting the pods that are not in the snapshot.
      until: __k8n_readdressed is not failed
      retries: 5

- name: Unlock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.unlock

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The per-host work of a disaster recovery. The playbook that runs this one passes _k8n_rebuild, which names the
# snapshot and the hosts for each play. A play without hosts is skipped.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

# Kubespray refuses to run with --limit unless it has facts for the excluded hosts, and the cached facts of a dead
# worker expire. Set the needed facts from the inventory, without connecting to the worker.
- name: Provide facts for dead workers
  hosts: "{{ (_k8n_rebuild | default({})).dead | default('all:!all', true) }}"
  gather_facts: false
  become: false
  strategy: linear
  tasks:
    - name: Cache the addresses
      ansible.builtin.set_fact:
        ansible_default_ipv4: "{{ ansible_default_ipv4 | default({'address': _k8n_address}) }}"
        main_access_ip: "{{ main_access_ip | default(access_ip) | default(_k8n_address) }}"
        main_ip: "{{ main_ip | default(_k8n_address) }}"
        main_ips: "{{ main_ips | default([_k8n_address] + ([ip6] if ip6 is defined else [])) }}"
        cacheable: true
      vars:
        _k8n_address: "{{ ip | default(ansible_host) }}"

# Creates a marker file that shows that the host's recovery is unfinished. It is stored on the host, so that every
# control node sees it, and reinstalling the OS removes it.
- name: Mark the hosts whose recovery starts
  hosts: "{{ (_k8n_rebuild | default({})).begin | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tasks:
    - name: Create the configuration directory
      ansible.builtin.file:
        path: "{{ kube_config_dir | default('/etc/kubernetes') }}"
        state: directory
        mode: "0755"

    - name: Write the marker
      ansible.builtin.copy:
        content: "The recovery of this host is unfinished. k8n.cluster.verify prints the next step.\n"
        dest: "{{ kube_config_dir | default('/etc/kubernetes') }}/k8n-recovering"
        mode: "0644"

- name: Stop the API servers until etcd has data
  hosts: "{{ (_k8n_rebuild | default({})).suspend | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tasks:
    - name: Stop the API server
      k8n.cluster.__internal.backup.etcd_recovery:
        state: stopped
        component: kube-apiserver
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"

# Install the original CAs and keys before Kubespray runs. Kubespray and kubeadm reuse existing ones, and issue all
# other certificates from them.
- name: Install the CAs and keys
  hosts: "{{ (_k8n_rebuild | default({})).seed | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  vars: &directories
    # The value if _k8n_rebuild was not passed. It is a play variable rather than a default() filter, because a play
    # variable outranks any fact of the same name that an untrusted host returns.
    _k8n_rebuild: {}
    _k8n_by_kubeadm: "{{ etcd_deployment_type | default('host') == 'kubeadm' }}"
    _k8n_kubernetes: "{{ kube_cert_dir | default(kube_config_dir | default('/etc/kubernetes') ~ '/ssl') }}"
    _k8n_etcd: >-
      {{ _k8n_kubernetes ~ '/etcd' if _k8n_by_kubeadm | bool
         else etcd_cert_dir | default(etcd_config_dir | default('/etc/ssl/etcd') ~ '/ssl') }}
  tasks:
    - name: Decrypt and verify the snapshot
      k8n.cluster.__internal.backup.snapshot_store:
        state: opened
        name: "{{ _k8n_rebuild.snapshot }}"
      run_once: true
      register: __k8n_opened

    - name: Install the Kubernetes keys
      ansible.builtin.copy:
        src: "{{ item }}"
        dest: "{{ _k8n_kubernetes }}/"
        mode: "{{ '0644' if item is search('[.]crt$') else '0600' }}"
        directory_mode: "0755"
        decrypt: false
        force: "{{ _k8n_rebuild.overwrite | default(true) }}"
      loop: "{{ __k8n_opened.files.kubernetes }}"
      diff: false
      when: "'kube_control_plane' in group_names"

    - name: Install the etcd CA
      ansible.builtin.copy:
        src: "{{ item }}"
        dest: "{{ _k8n_etcd }}/"
        mode: "{{ '0600' if 'key' in item | basename else '0644' }}"
        directory_mode: "0755"
        decrypt: false
        force: "{{ _k8n_rebuild.overwrite | default(true) }}"
      loop: "{{ __k8n_opened.etcd_certificates if _k8n_rebuild.reload | default([]) else __k8n_opened.files.etcd }}"
      diff: false
      when: _k8n_by_kubeadm | bool or 'etcd' in group_names

# Stops etcd, so that the surviving members load the restored certificates when a later play starts them again.
- name: Load the restored etcd certificates
  hosts: "{{ (_k8n_rebuild | default({})).reload | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tasks:
    - name: Stop etcd on all members
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

- name: Copy the keys from the remaining hosts
  hosts: "{{ (_k8n_rebuild | default({})).receive | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  vars:
    <<: *directories
    _k8n_keys_source: >-
      {{ hostvars[_k8n_rebuild.keys_from].kube_cert_dir
         | default(hostvars[_k8n_rebuild.keys_from].kube_config_dir | default('/etc/kubernetes') ~ '/ssl') }}
    _k8n_etcd_source: >-
      {{ hostvars[_k8n_rebuild.etcd_from].etcd_cert_dir
         | default(hostvars[_k8n_rebuild.etcd_from].etcd_config_dir | default('/etc/ssl/etcd') ~ '/ssl') }}
  tasks:
    - name: Read the Kubernetes keys
      k8n.cluster.__internal.backup.key_files:
        path: "{{ _k8n_keys_source }}"
        patterns: &keys ["ca.*", "front-proxy-ca.*", "sa.*", secrets_encryption.yaml]
      delegate_to: "{{ _k8n_rebuild.keys_from or inventory_hostname }}"
      when: &needs_keys _k8n_rebuild.keys_from | length > 0 and 'kube_control_plane' in group_names
      no_log: true
      register: __k8n_keys

    - name: Write the Kubernetes keys
      k8n.cluster.__internal.backup.key_files:
        path: "{{ _k8n_kubernetes }}"
        patterns: *keys
        files: "{{ __k8n_keys.files }}"
      when: *needs_keys
      no_log: true

    - name: Read the etcd certificates
      k8n.cluster.__internal.backup.key_files:
        path: "{{ _k8n_etcd_source }}"
        patterns: &etcd ["*.pem"]
      delegate_to: "{{ _k8n_rebuild.etcd_from or inventory_hostname }}"
      when: &needs_etcd _k8n_rebuild.etcd_from | length > 0 and 'etcd' in group_names
      no_log: true
      register: __k8n_keys

    - name: Write the etcd certificates
      k8n.cluster.__internal.backup.key_files:
        path: "{{ _k8n_etcd }}"
        patterns: *etcd
        files: "{{ __k8n_keys.files }}"
      when: *needs_etcd
      no_log: true

- name: Start the etcd members that have data
  hosts: "{{ (_k8n_rebuild | default({})).start | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tasks:
    - name: Start etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: started
        # Do not wait for the start: etcd reports to systemd that it has started only once it has quorum.
        no_block: true

- name: Remove the members with unusable data
  hosts: "{{ (_k8n_rebuild | default({})).leave | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tasks:
    - name: Remove the member and move its data aside
      k8n.cluster.__internal.backup.etcd_recovery:
        state: left
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"
      throttle: 1

- name: Remove the lost members from etcd
  hosts: "{{ (_k8n_rebuild | default({})).survivors | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  vars: *directories
  tasks:
    - name: Read the peer URLs
      k8n.cluster.__internal.backup.etcd_recovery:
        state: checked
        required_bytes: 0
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"
      register: __k8n_member

    - name: Update the member list
      k8n.cluster.__internal.backup.etcd_recovery:
        state: "{{ 'readmitted' if _k8n_rebuild.readmit else 'pruned' }}"
        peers: "{{ ansible_play_hosts | map('extract', hostvars, ['__k8n_member', 'peer_url']) | list }}"
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"
      when: inventory_hostname == ansible_play_hosts | first

# Kubespray cannot start an etcd member on a reinstalled host while the surviving members still list the old one, so
# stop them and set their data aside.
- name: Stop the remaining etcd members and move their data aside
  hosts: "{{ (_k8n_rebuild | default({})).empty | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tasks:
    - name: Stop the etcd members
      k8n.cluster.__internal.backup.etcd_recovery:
        state: stopped
        read_revision: false
        bin_dir: "{{ bin_dir | default(omit) }}"

    - name: Move the etcd data aside
      k8n.cluster.__internal.backup.etcd_recovery:
        state: empty
        bin_dir: "{{ bin_dir | default(omit) }}"

- name: Keep the workers from connecting until etcd is restored
  hosts: "{{ (_k8n_rebuild | default({})).stop | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tasks:
    # Use systemctl, because the systemd module would fail on a reinstalled host that has no kubelet unit.
    - name: Stop the kubelet if it is installed
      ansible.builtin.command:
        argv: [systemctl, stop, kubelet]  # noqa: command-instead-of-module
        removes: /etc/systemd/system/kubelet.service

- name: Prepare the kubelets for a new CA
  hosts: "{{ (_k8n_rebuild | default({})).unjoin | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  vars: *directories
  tasks:
    - name: Move the old credentials aside
      ansible.builtin.command:
        argv: [mv, --backup=numbered, "{{ item }}", "{{ item }}.old"]
        removes: "{{ item }}"
      loop:
        - "{{ kube_config_dir | default('/etc/kubernetes') }}/kubelet.conf"
        - "{{ _k8n_kubernetes }}/ca.crt"
        - /var/lib/kubelet/pki/kubelet-client-current.pem
        - /var/lib/kubelet/pki/kubelet-server-current.pem

- name: Connect the kubelets to the restored API
  hosts: "{{ (_k8n_rebuild | default({})).restart | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tasks:
    # Use systemctl, because the systemd module would fail on a reinstalled host that has no kubelet unit.
    - name: Restart the kubelet if it is installed
      ansible.builtin.command:
        argv: [systemctl, restart, kubelet]  # noqa: command-instead-of-module
        removes: /etc/systemd/system/kubelet.service

# The restored snapshot still shows the old Nodes as Ready, and kubeadm join refuses a host whose Node is Ready. Wait
# until they are NotReady.
- name: Let the other hosts join again
  hosts: "{{ (_k8n_rebuild | default({})).wait | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  vars:
    _k8n_rebuild: {}
    _k8n_hosts: "{{ _k8n_rebuild.joining | default(groups['kube_control_plane'][1:]) }}"
    _k8n_joining: >-
      {{ _k8n_hosts + _k8n_hosts | map('extract', hostvars) | selectattr('kube_override_hostname', 'defined')
                      | map(attribute='kube_override_hostname') | list }}
  tasks:
    - name: Wait until the old nodes are NotReady
      ansible.builtin.command:
        argv:
          - "{{ bin_dir | default('/usr/local/bin') }}/kubectl"
          - "--kubeconfig={{ kube_config_dir | default('/etc/kubernetes') }}/admin.conf"
          - --request-timeout=20s
          - get
          - nodes
          - --no-headers
      environment: {https_proxy: "", HTTPS_PROXY: ""}
      changed_when: false
      register: __k8n_nodes
      until:
        - __k8n_nodes.rc == 0
        - __k8n_nodes.stdout | regex_findall('(?m)^([^ ]+) +Ready') | intersect(_k8n_joining) | length == 0
      retries: 60
      delay: 10

- name: Load the new CA and tokens in all containers
  hosts: "{{ (_k8n_rebuild | default({})).refresh | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tasks:
    - name: List the containers
      ansible.builtin.command:
        argv: ["{{ bin_dir | default('/usr/local/bin') }}/crictl", ps, --quiet]
      changed_when: false
      register: __k8n_containers

    - name: Stop the containers, which the kubelet starts again
      ansible.builtin.command:
        argv: [xargs, -r, -n1, -P16, "{{ bin_dir | default('/usr/local/bin') }}/crictl", stop, --timeout=30]
        stdin: "{{ __k8n_containers.stdout }}"
      changed_when: true

- name: Match the pod addresses to the restored records
  hosts: "{{ (_k8n_rebuild | default({})).readdress | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  vars: *directories
  tasks:
    - name: Restart the pods that are newer than the snapshot
      k8n.cluster.__internal.backup.etcd_recovery:
        state: readdressed
        taken: "{{ _k8n_rebuild.taken }}"
        bin_dir: "{{ bin_dir | default(omit) }}"
      register: __k8n_readdressed
      # Retry, because the kubelet is concurrently deleting the pods that are not in the snapshot.
      until: __k8n_readdressed is not failed
      retries: 5

- name: Mark the recovery as finished
  hosts: "{{ (_k8n_rebuild | default({})).finish | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tasks:
    - name: Delete the marker
      ansible.builtin.file:
        path: "{{ kube_config_dir | default('/etc/kubernetes') }}/k8n-recovering"
        state: absent

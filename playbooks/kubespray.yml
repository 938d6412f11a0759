---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs any Kubespray playbook (k8n_playbook), after auditing Kubespray's own checks and applying the user's waivers.
# No play before Kubespray ignores an unreachable host: if that host came back, Kubespray would change it unguarded.
- name: Evaluate Kubespray's own checks
  ansible.builtin.import_playbook: k8n.cluster.audit
  vars:
    _k8n_read_only: false

- name: Lock the cluster
  ansible.builtin.import_playbook: __internal/lock.yml
  tags: [always]

- name: Keep the firewall of the hosts that are reset
  ansible.builtin.import_playbook: __internal/keep_firewall.yml

- name: Guard the keys and the etcd of an existing cluster
  hosts: >-
    {{ 'all:!all' if k8n_playbook | default('cluster') in ['facts', 'remove_node', 'reset']
       or not lookup('k8n.cluster.__internal.selected')
       else 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr' }}
  gather_facts: false
  become: true
  # Continue if a host cannot be inspected: the identity_guard task below decides whether that must stop the run.
  ignore_errors: true
  strategy: linear
  tags: [always]
  vars:
    _k8n_core: "{{ (groups['kube_control_plane'] + groups['etcd'] | default([])) | unique }}"
    # Up to three workers to inspect as well. If all control plane and etcd hosts were reinstalled, only the workers
    # still show that a cluster exists.
    _k8n_witnesses: >-
      {{ (groups['kube_node'] | default([]) | reject('in', _k8n_core) | list)[:3]
         if _k8n_core | intersect(ansible_play_hosts) else [] }}
    _k8n_others: "{{ (_k8n_core + _k8n_witnesses) | reject('in', ansible_play_hosts) | list }}"
  tasks:
    # The callback compiled_modules fills it; see module_utils/_bytecode.py.
    - name: Create the directory for the bytecode of modules
      ansible.builtin.file:
        path: /run/k8n-bytecode
        state: directory
        mode: "0700"
      when: "'k8n.cluster.compiled_modules' in query('ansible.builtin.config', 'CALLBACKS_ENABLED') | flatten"
      changed_when: false
      # Without it, modules are only slower.
      failed_when: false

    - name: Inspect the hosts of this run
      ansible.builtin.import_tasks: __internal/tasks/installed.yml
      vars:
        _k8n_read_data: false

    - name: Inspect the hosts outside --limit
      k8n.cluster.__internal.backup.restore_probe:
        bin_dir: "{{ hostvars[item].bin_dir | default(omit) }}"
        kube_config_dir: "{{ _k8n_config }}"
        kube_cert_dir: "{{ hostvars[item].kube_cert_dir | default(_k8n_config ~ '/ssl') }}"
        etcd_cert_dir: "{{ hostvars[item].etcd_cert_dir | default(_k8n_etcd ~ '/ssl') }}"
      vars:
        _k8n_config: "{{ hostvars[item].kube_config_dir | default('/etc/kubernetes') }}"
        _k8n_etcd: "{{ hostvars[item].etcd_config_dir | default('/etc/ssl/etcd') }}"
      loop: "{{ _k8n_others }}"
      delegate_to: "{{ item }}"
      delegate_facts: true
      run_once: true
      ignore_unreachable: true
      register: __k8n_outside

    - name: Refuse to replace the keys or etcd
      k8n.cluster.__internal.guards.identity_guard:
        probes: __k8n_installed
        others: "{{ dict(_k8n_others | zip(__k8n_outside.results | default([]))) }}"
      run_once: true
      ignore_errors: false
      any_errors_fatal: true

- name: Guard against settings that break stored data or API access
  hosts: >-
    {{ 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr'
       if k8n_playbook | default('cluster') in ['cluster', 'upgrade_cluster', 'recover_control_plane']
       and lookup('k8n.cluster.__internal.selected') else 'all:!all' }}
  gather_facts: false
  become: true
  # If the settings cannot be read, change_guard compares with those recorded in .k8n/settings.json instead.
  ignore_errors: true
  strategy: linear
  tags: [always]
  tasks:
    - name: Read the settings of the live API servers
      k8n.cluster.__internal.kubespray.kubeadm_state:
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"
        kube_cert_dir: "{{ kube_cert_dir | default(kube_config_dir | default('/etc/kubernetes') ~ '/ssl') }}"
      when: "'kube_control_plane' in group_names"
      register: __k8n_kubeadm

    - name: Refuse unconfirmed changes
      k8n.cluster.__internal.guards.change_guard:
        states: __k8n_kubeadm
      run_once: true
      ignore_errors: false
      any_errors_fatal: true

- name: Check that all hosts were inspected
  ansible.builtin.import_playbook: __internal/all_hosts.yml

# Uses the same host and tags as the Kubespray task that deletes cert-manager's namespace, so that with any --limit or
# --tags this guard runs whenever that task does.
- name: Guard the namespace of cert-manager
  hosts: >-
    {{ 'kube_control_plane[0]'
       if k8n_playbook | default('cluster') in ['cluster', 'upgrade_cluster', 'recover_control_plane']
       else 'all:!all' }}
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [apps, cert-manager, ingress-controller, upgrade]
  tasks:
    - name: Refuse to delete the namespace
      k8n.cluster.__internal.guards.namespace_guard:
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"

- name: Guard the containers of a second container runtime
  hosts: >-
    {{ 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr'
       if k8n_playbook | default('cluster') in ['cluster', 'scale', 'upgrade_cluster', 'recover_control_plane']
       else 'all:!all' }}
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [container-engine, validate-container-engine]
  tasks:
    - name: Refuse to uninstall it
      k8n.cluster.__internal.guards.runtime_guard:
        container_manager: "{{ container_manager | default(omit) }}"
        runc_package_name: "{{ runc_package_name | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"
      when: >-
        deploy_container_engine
        | default('k8s_cluster' in group_names or etcd_deployment_type | default('host') == 'docker') is truthy
      register: __k8n_runtime

    - name: Test the drain that precedes the uninstallation
      ansible.builtin.include_tasks: __internal/tasks/try_drain.yml
      when: __k8n_runtime.drains | default(false) is truthy and groups.kube_control_plane | default([]) | length > 0

# If kubelet.env exists, Kubespray assumes that the kubelet is installed, and restarts it when resolv.conf changes. The
# systemd unit is written later, so after a run that was interrupted between the two, that restart would fail.
- name: Recover from an interrupted kubelet installation
  hosts: >-
    {{ 'k8s_cluster:kube_control_plane:kube_node'
       if k8n_playbook | default('cluster') in ['cluster', 'scale', 'upgrade_cluster']
       and lookup('k8n.cluster.__internal.selected') else 'all:!all' }}
  gather_facts: false
  become: true
  # A blank host may lack Python until Kubespray installs it.
  ignore_errors: true
  strategy: linear
  tags: [always]
  tasks:
    - name: Remove a leftover kubelet.env so that Kubespray writes it again
      ansible.builtin.command:
        argv: [rm, "{{ kube_config_dir | default('/etc/kubernetes') }}/kubelet.env"]
        creates: /etc/systemd/system/kubelet.service
        removes: "{{ kube_config_dir | default('/etc/kubernetes') }}/kubelet.env"

# If kubeadm ran in an earlier, interrupted run, Kubespray waits for the nodes to be Ready before it installs the
# network plugin. They cannot become Ready without that plugin, so skip the wait by setting its retry count to 0.
- name: Recover from an interrupted control plane installation
  hosts: >-
    {{ 'kube_control_plane'
       if k8n_playbook | default('cluster') in ['cluster', 'upgrade_cluster']
       and lookup('k8n.cluster.__internal.selected') else 'all:!all' }}
  gather_facts: false
  become: true
  strategy: linear
  tags: [always]
  vars:
    # An empty default. An earlier play of this file registers the kubeadm_state result under this name.
    __k8n_kubeadm: {}
    _k8n_without_network: >-
      {{ ansible_play_hosts | map('extract', hostvars) | selectattr('__k8n_kubeadm.without_network', 'defined')
         | selectattr('__k8n_kubeadm.without_network') | map(attribute='inventory_hostname') | list }}
  tasks:
    # After an interrupted kubeadm init or join, Kubespray would skip that command, and fail later. The suggested
    # kubeadm reset has --skip-phases if Kubespray manages etcd, because it would otherwise empty /var/lib/etcd of a
    # running member.
    - name: Stop if kubeadm was interrupted
      k8n.cluster.__internal.guards.fail_with_fix:
        msg: >-
          kubeadm {{ 'join' if 'half_joined' in __k8n_kubeadm else 'init' }} was interrupted on {{ inventory_hostname }}
          in an earlier run, and Kubespray does not run it again. Reset the host, then run the playbook again.
        host: "{{ inventory_hostname }}"
        commands:
          - >-
            {{ bin_dir | default('/usr/local/bin') | quote }}/kubeadm reset -f
            {{ '' if etcd_deployment_type | default('host') == 'kubeadm' else '--skip-phases=remove-etcd-member ' -}}
            --cert-dir {{ kube_cert_dir | default(kube_config_dir | default('/etc/kubernetes') ~ '/ssl') | quote }}
      when: __k8n_kubeadm.initialized | default(none) is false or __k8n_kubeadm.half_joined is defined
      any_errors_fatal: true

    - name: Skip the wait for Ready nodes if the network plugin is missing
      ansible.builtin.set_fact:
        control_plane_node_become_ready_tries: 0
      when: _k8n_without_network | length > 0

    - name: Report that the interrupted installation resumes
      ansible.builtin.debug:
        msg: >-
          An earlier run stopped after kubeadm init and before the network plugin on
          {{ _k8n_without_network | join(', ') }}. Kubespray now resumes without waiting for Ready nodes first, and
          installs the plugin.
      when: _k8n_without_network | length > 0
      run_once: true

# With kubeadm-managed etcd, a new worker may download etcd's client certificate from a Secret that expires after two
# hours. Kubespray's scale.yml renews the Secret from the first control plane host, but not if --limit excludes that
# host, so this play does it.
- name: Provide the certificates that new workers download
  hosts: "{{ 'kube_node:kube_control_plane' if k8n_playbook | default('cluster') == 'scale' else 'all:!all' }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [kubeadm]
  vars:
    _k8n_first: "{{ groups['kube_control_plane'] | first }}"
  tasks:
    - name: Upload the control plane certificates
      ansible.builtin.command:
        argv:
          - "{{ hostvars[_k8n_first].bin_dir | default('/usr/local/bin') }}/kubeadm"
          - init
          - phase
          - upload-certs
          - --upload-certs
          - "--config={{ hostvars[_k8n_first].kube_config_dir | default('/etc/kubernetes') }}/kubeadm-config.yaml"
      environment: {http_proxy: "", https_proxy: "", HTTP_PROXY: "", HTTPS_PROXY: ""}
      when:
        - hostvars[_k8n_first].etcd_deployment_type | default('host') == 'kubeadm'
        - _k8n_first not in ansible_play_hosts_all
      delegate_to: "{{ _k8n_first }}"
      delegate_facts: true
      run_once: true
      changed_when: true
      # The output contains the certificate key, so this task needs no_log, which would also hide an error. It therefore
      # never fails, and the next task reports its stderr instead.
      failed_when: false
      no_log: true
      register: __k8n_uploaded

    - name: Stop if the upload failed
      ansible.builtin.fail:
        msg: >-
          kubeadm could not upload the certificates on {{ _k8n_first }}:
          {{ __k8n_uploaded.stderr | default(__k8n_uploaded.msg, true) }}
      when: __k8n_uploaded.rc | default(0) != 0
      run_once: true

    - name: Pass the certificate key to Kubespray
      ansible.builtin.set_fact:
        kubeadm_certificate_key: "{{ __k8n_uploaded.stdout_lines | select('match', '[0-9a-fA-F]{64}$') | last }}"
      when: __k8n_uploaded is not skipped
      run_once: true
      no_log: true

# Works around discovery_file_not_read in plugin_utils/_kubespray/faults.yml.
- name: Provide the discovery file of new control plane hosts
  hosts: >-
    {{ 'kube_control_plane'
       if k8n_playbook | default('cluster') in ['cluster', 'upgrade_cluster', 'recover_control_plane']
       else 'all:!all' }}
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [control-plane]
  vars:
    # Empty defaults. Earlier plays register their results under these names.
    __k8n_audit: {faults: {ids: []}}
    __k8n_installed: {}
  tasks:
    - name: Copy it from the cluster
      ansible.builtin.include_tasks: __internal/tasks/discovery_file.yml
      when:
        - "'discovery_file_not_read' in __k8n_audit.faults.ids"
        - inventory_hostname != ansible_play_hosts[0]
        - hostvars[ansible_play_hosts[0]].__k8n_installed.kubeadm_ran | default(false) is truthy
        - __k8n_installed.kubeadm_ran | default(false) is falsy

# Kubespray signs etcd certificates on the first etcd host, using a script and an OpenSSL configuration that it writes
# only if that host is part of the run. A host that was restored, or has only recently become the first, may lack them.
- name: Provide the files that sign etcd certificates
  hosts: >-
    {{ 'etcd:kube_control_plane:kube_node'
       if k8n_playbook | default('cluster') in ['cluster', 'scale', 'upgrade_cluster'] and ansible_limit is defined
       else 'all:!all' }}
  gather_facts: false
  become: true
  # Ignore failures: if Kubespray needs one of these files and it is missing, Kubespray reports that.
  ignore_errors: true
  strategy: linear
  tags: [etcd, etcd-secrets]
  vars:
    # An empty default. An earlier play of this file registers its results for the hosts outside --limit under this
    # name.
    __k8n_outside: {}
    _k8n_first: "{{ groups['etcd'] | default([]) | first | default('') }}"
    _k8n_has_ca: >-
      {{ __k8n_outside.results | default([]) | selectattr('item', 'eq', _k8n_first) | selectattr('key_files', 'defined')
         | selectattr('key_files', 'contains', 'ca-key.pem') | list | length > 0 }}
  tasks:
    - name: Render them if --limit excludes the first etcd host
      k8n.cluster.__internal.kubespray.etcd_signing_files:
      when: _k8n_has_ca | bool
      run_once: true
      register: __k8n_signing

    - name: Create the directory of the script
      ansible.builtin.file:
        path: "{{ __k8n_signing.files[-1].path | dirname }}"
        state: directory
        mode: "0700"
      when: __k8n_signing.files | default([]) | length > 0
      delegate_to: "{{ _k8n_first }}"
      delegate_facts: true
      run_once: true

    - name: Write those that are missing
      ansible.builtin.copy:
        content: "{{ item.content }}"
        dest: "{{ item.path }}"
        mode: "{{ item.mode }}"
        force: false
      loop: "{{ __k8n_signing.files | default([]) }}"
      loop_control:
        label: "{{ item.path }}"
      delegate_to: "{{ _k8n_first }}"
      delegate_facts: true
      run_once: true

# Skip Kubespray's download role on all hosts or on none. Workers cannot run it alone, because it gets their list of
# images from a control plane host.
- name: Skip the downloads if all hosts have them
  hosts: >-
    {{ 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr'
       if k8n_playbook | default('cluster') in ['cluster', 'scale', 'upgrade_cluster'] else 'all:!all' }}
  gather_facts: false
  become: true
  # If a host cannot be checked, Kubespray downloads as usual.
  ignore_errors: true
  strategy: linear
  tags: [download]
  vars:
    # The default, so that a host's fact cannot set it. An import's variable or an extra variable takes precedence.
    k8n_playbook: cluster
  tasks:
    - name: Check and fetch the files and images
      k8n.cluster.__internal.kubespray.download_probe:
        fetch: true
      register: __k8n_downloads

    # Provide kubeadm_images for scale.yml. Kubespray's download role computes that list on a control plane host, but
    # scale.yml runs the role only on workers.
    - name: List the images of kubeadm that new workers get from the download cache
      ansible.builtin.set_fact:
        kubeadm_images: "{{ __k8n_downloads.cached_images }}"
      when:
        - k8n_playbook == 'scale'
        - __k8n_downloads.cached_images | default({}) | length > 0

    - name: Set skip_downloads
      ansible.builtin.set_fact:
        skip_downloads: true
        __k8n_downloads_skipped: true
      when: >-
        ansible_play_hosts_all | map('extract', hostvars) | selectattr('__k8n_downloads.complete', 'defined')
        | selectattr('__k8n_downloads.complete') | list | length == ansible_play_hosts_all | length
      run_once: true

- name: Guard against feature gates and flags that Kubernetes rejects
  hosts: >-
    {{ 'k8s_cluster:kube_control_plane:kube_node'
       if k8n_playbook | default('cluster') in ['cluster', 'scale', 'upgrade_cluster'] else 'all:!all' }}
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [argument-guard, control-plane, kubelet, node]
  tasks:
    - name: Try them on the downloaded binaries
      k8n.cluster.__internal.guards.argument_guard:
        bin_dir: "{{ bin_dir | default(omit) }}"

# Remove from kubeadm's ConfigMaps the component arguments that the inventory no longer sets. Otherwise kubeadm upgrade
# would start the new version with them.
- name: Drop stored arguments that are no longer configured
  hosts: "{{ 'kube_control_plane[0]' if k8n_playbook | default('cluster') == 'upgrade_cluster' else 'all:!all' }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [control-plane]
  tasks:
    - name: Update kubeadm's ConfigMaps
      k8n.cluster.__internal.upgrade.stored_arguments:

- name: Protect the workloads during an upgrade
  hosts: >-
    {{ 'kube_control_plane:kube_node:calico_rr'
       if k8n_playbook | default('cluster') == 'upgrade_cluster' else 'all:!all' }}
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [pre-upgrade]
  vars:
    _k8n_nodes: "{{ __k8n_roll.nodes.values() | list }}"
    _k8n_gate: "{{ __k8n_roll.gate }}"
  tasks:
    - name: Read the options of the roll
      k8n.cluster.__internal.upgrade.roll_settings:
      run_once: true
      register: __k8n_roll

    - name: Wait for the workloads that an interrupted run has evicted
      ansible.builtin.import_tasks: __internal/tasks/await_workloads.yml

    - name: Note the workloads
      ansible.builtin.import_tasks: __internal/tasks/record_workloads.yml

    - name: Give pods their own grace period, and wait after each node
      ansible.builtin.set_fact:
        drain_grace_period: "{{ drain_grace_period | default(-1) }}"
        drain_fallback_grace_period: "{{ drain_fallback_grace_period | default(-1) }}"
        post_upgrade_hooks: "{{ (post_upgrade_hooks | default([]) + [__k8n_roll.hook]) | unique }}"
        __k8n_upgraded: false

- name: Check that all hosts have passed the guards
  ansible.builtin.import_playbook: __internal/all_hosts.yml

# The playbook name is resolved at parse time. If Kubespray is missing or unusable, the lookup returns check_kubespray
# as a placeholder, and an earlier play stops the run with the real error. If --tags or --limit may be meant for the
# user's other plays, kubespray_if_selected.yml decides at run time.
- name: Run Kubespray
  ansible.builtin.import_playbook: >-
    {{ '__internal/kubespray_if_selected.yml' if not lookup('k8n.cluster.__internal.selected', import_tags=false)
       else lookup('k8n.cluster.__internal.kubespray_playbook', k8n_playbook | default('cluster')) }}
  when: __k8n_skip | length == 0 or not lookup('k8n.cluster.__internal.skipped', __k8n_skip)
  vars:
    ignore_assert_errors: "{{ __k8n_ignore_assert_errors }}"
    __k8n_ignore_assert_errors: false
    __k8n_skip: {}
    # From v2.32 on, Kubespray would otherwise continue without a host that fails in its first play.
    kubespray_any_errors_fatal: true

# Some plays of Kubespray continue without a host in any case. No later play may record that host as deployed.
- name: Check that Kubespray has run on all hosts
  ansible.builtin.import_playbook: __internal/all_hosts.yml

- name: Enable the downloads again for later plays
  hosts: >-
    {{ 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr'
       if k8n_playbook | default('cluster') in ['cluster', 'scale', 'upgrade_cluster'] else 'all:!all' }}
  gather_facts: false
  become: false
  strategy: linear
  tags: [download]
  vars:
    __k8n_downloads_skipped: false
  tasks:
    - name: Reset skip_downloads
      ansible.builtin.set_fact:
        skip_downloads: false
        __k8n_downloads_skipped: false
      when: __k8n_downloads_skipped | bool
      run_once: true

- name: Remove the cluster's DNS address from the hosts that were reset
  hosts: >-
    {{ {'reset': 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr',
        'remove_node': node | default('') if reset_nodes | default(true) | bool else ''
       }.get(k8n_playbook | default('cluster')) or 'all:!all'
       if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}
  gather_facts: false
  become: true
  # The reset has already succeeded, so a failed cleanup is not an error.
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tags: [reset, dns]
  tasks:
    - name: Clean up the resolver
      ansible.builtin.import_tasks: __internal/tasks/reset_dns.yml

    - name: Clean up kube-proxy's rules
      ansible.builtin.import_tasks: __internal/tasks/reset_proxy.yml

- name: Unlock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.unlock
  tags: [always]

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the command line and the installed Kubespray
  ansible.builtin.import_playbook: k8n.cluster.__internal.check_kubespray
  vars:
    _k8n_read_only: true

- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: __internal/bastion.yml

- name: Collect the cluster state from the hosts
  hosts: k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr
  gather_facts: false
  become: true
  # A host that cannot be probed does not stop the play. The plan reports which changes are impossible without that
  # host.
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  vars:
    _k8n_wait: 0
    k8n_apply: false  # As in the next play.
  tasks:
    - name: Query each host
      ansible.builtin.import_tasks: __internal/tasks/ask.yml

    - name: Look for a second container runtime
      k8n.cluster.__internal.guards.runtime_guard:
        inspect_only: true
        container_manager: "{{ container_manager | default(omit) }}"
        runc_package_name: "{{ runc_package_name | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"
      when:
        - not k8n_apply | bool
        - __k8n_cluster_probe.clock is defined
        - >-
          deploy_container_engine
          | default('kube_node' in group_names or 'kube_control_plane' in group_names) is truthy
      timeout: 300
      register: __k8n_runtimes

- name: Plan the changes
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  strategy: linear
  vars:
    # True if apply imports this playbook. The default is a play variable rather than a default() filter, because a play
    # variable outranks any fact of the same name that an untrusted host returns.
    k8n_apply: false
    _k8n_converge: false
    _k8n_cluster: >-
      {{ query('ansible.builtin.inventory_hostnames', 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr') }}
    _k8n_asked: >-
      {{ groups['all'] | select('in', ansible_play_hosts_all) | select('in', _k8n_cluster) | map('extract', hostvars)
         | selectattr('__k8n_cluster_probe', 'defined') | map(attribute='inventory_hostname') | list }}
    _k8n_left_out: "{{ groups['all'] | difference(ansible_play_hosts_all) }}"
    _k8n_probes: "{{ dict(_k8n_asked | zip(_k8n_asked | map('extract', hostvars, '__k8n_cluster_probe'))) }}"
    _k8n_wanted: "{{ hostvars[_k8n_asked | first | default(inventory_hostname)].__k8n_wanted | default({}) }}"
    # The nodes to drain: all of them in an upgrade, otherwise those that are no longer in a cluster group (they may
    # still be in the group all).
    _k8n_drained: >-
      {{ __k8n_cluster.nodes | map(attribute='name')
         | difference([] if __k8n_deployed.upgrade | default(false) else _k8n_cluster) }}
  tasks:
    - name: Read the current cluster state
      k8n.cluster.__internal.verify.cluster_check:
        probes: "{{ _k8n_probes }}"
        left_out: "{{ _k8n_left_out }}"
      run_once: true
      register: __k8n_cluster

    - name: Read the versions and settings that Kubespray would install
      k8n.cluster.__internal.kubespray.kubespray_settings:
      run_once: true
      register: __k8n_settings

    - name: Compare the inventory with the running cluster
      k8n.cluster.__internal.verify.deployed_check:
        probes: "{{ dict(_k8n_asked | zip(_k8n_asked | map('extract', hostvars, '__k8n_kubeadm'))) }}"
        installed: "{{ '__k8n_cluster_probe' if _k8n_asked else {} }}"
        settings: __k8n_settings
        # Do not report a change of etcd members as a conflict: the plan handles it.
        planned: "{{ {'etcd': groups['etcd'] | default([])} }}"
      run_once: true
      register: __k8n_deployed

    - name: Predict the effects of draining the nodes
      k8n.cluster.__internal.maintenance.drain_forecast:
        nodes: "{{ _k8n_drained }}"
        # Pass the pod selectors only for an upgrade, because Kubespray ignores drain_pod_selector when it removes a
        # node.
        pod_selectors: >-
          {{ dict(_k8n_selective | zip(_k8n_selective | map('extract', hostvars, 'drain_pod_selector')))
             if __k8n_deployed.upgrade | default(false) else {} }}
        bin_dir: "{{ hostvars[_k8n_server].bin_dir | default(omit) }}"
        kube_config_dir: "{{ hostvars[_k8n_server].kube_config_dir | default(omit) }}"
      vars:
        _k8n_selective: >-
          {{ _k8n_asked | map('extract', hostvars) | selectattr('drain_pod_selector', 'defined')
             | map(attribute='inventory_hostname') | list }}
        _k8n_server: "{{ (__k8n_cluster.api_server or {}).host | default(inventory_hostname) }}"
      delegate_to: "{{ _k8n_server }}"
      become: true
      when:
        - __k8n_cluster.api_server is not none
        - _k8n_drained | length > 0
      run_once: true
      register: __k8n_forecast

    - name: List the deprecated APIs in use
      k8n.cluster.__internal.upgrade.deprecated_apis:
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"
      become: true
      when:
        - __k8n_deployed.upgrade | default(false) is truthy
        - "'kube_control_plane' in group_names"
      # Ignore an unreachable host: the plan reports the hosts whose API server metrics could not be read.
      ignore_unreachable: true
      register: __k8n_apis

    - name: Compare the settings with the running components
      ansible.builtin.import_tasks: __internal/tasks/observe.yml
      vars:
        _k8n_stage: plan

    - name: Compute and show the plan
      k8n.cluster.__internal.changes.cluster_plan:
        expected: __k8n_expected
        observed: __k8n_observed
        apis: __k8n_apis
        runtimes: "{{ '__k8n_runtimes' if _k8n_asked else {} }}"
        probes: "{{ _k8n_probes }}"
        left_out: "{{ _k8n_left_out }}"
        settings: __k8n_settings
        states: "{{ '__k8n_kubeadm' if _k8n_asked else {} }}"
        differences: __k8n_deployed
        forecast: "{{ __k8n_forecast.nodes | default({}, true) }}"
        checks: "{{ (_k8n_wanted.run | default({})).levels | default({}) }}"
        host_checks: "{{ _k8n_wanted.levels | default({}) }}"
        started: "{{ _k8n_wanted.started | default('') }}"
        thresholds: "{{ (_k8n_wanted.run | default({})).thresholds | default({}) }}"
        apply: "{{ k8n_apply | bool }}"
        converge: "{{ _k8n_converge }}"
      run_once: true
      any_errors_fatal: true
      register: __k8n_plan

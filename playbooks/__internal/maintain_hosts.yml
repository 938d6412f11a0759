---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The per-host work of maintain and of upgrades, which run this playbook in a separate ansible-playbook process. They
# pass the extra variable _k8n_maintain, which lists the hosts for each play. A play without hosts is skipped.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Predict the effects of draining the nodes
  hosts: "{{ _k8n_maintain.forecast | default('all:!all', true) }}"
  gather_facts: false
  become: true
  strategy: linear
  vars: &variables
    _k8n_maintain: {}
    _k8n_host: "{{ _k8n_maintain.hosts[inventory_hostname] }}"
    _k8n_nodes: "{{ _k8n_maintain.hosts.values() | map(attribute='node') | select | list }}"
    _k8n_gate: "{{ _k8n_maintain.gate }}"
  tasks:
    - name: Read the pods and disruption budgets
      k8n.cluster.__internal.maintenance.drain_forecast:
        nodes: "{{ _k8n_maintain.selectors | list }}"
        pod_selectors: "{{ _k8n_maintain.selectors }}"
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"
      register: __k8n_forecast

    - &report
      name: Return the results
      k8n.cluster.__internal.maintenance.cluster_maintain:
        report_to: "{{ _k8n_maintain.reports }}"
      run_once: true

- name: Find out whether kubeadm's health check was only late
  hosts: "{{ _k8n_maintain.health_check | default('all:!all', true) }}"
  gather_facts: false
  become: true
  strategy: linear
  vars: *variables
  tasks:
    - name: Read the events of its Job
      k8n.cluster.__internal.upgrade.kubeadm_health_check:
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"
      register: __k8n_health_check

    - *report

- name: Drain the node and run the maintenance tasks
  hosts: "{{ _k8n_maintain.work | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  vars: *variables
  tasks:
    - name: Confirm the drain
      ansible.builtin.pause:
        prompt: Ready to drain {{ ansible_play_hosts | join(', ') }}? Press Enter to continue
      when: _k8n_host.confirms[0] is truthy

    - name: Pause before the drain
      ansible.builtin.pause:
        seconds: "{{ _k8n_host.pauses[0] }}"
      when: _k8n_host.pauses[0] > 0 and not _k8n_host.confirms[0]

    - name: Note the workloads
      ansible.builtin.import_tasks: tasks/record_workloads.yml

    - name: Cordon and drain the node
      k8n.cluster.__internal.maintenance.node_drain:
        node: "{{ _k8n_host.node }}"
        state: drained
        progress: true
        pod_selector: "{{ _k8n_host.pod_selector }}"
        attempts: "{{ _k8n_host.attempts }}"
        force: "{{ _k8n_host.force }}"
        bin_dir: "{{ hostvars[_k8n_maintain.api_host].bin_dir | default(omit) }}"
        kube_config_dir: "{{ hostvars[_k8n_maintain.api_host].kube_config_dir | default(omit) }}"
      delegate_to: "{{ _k8n_maintain.api_host }}"
      when: _k8n_host.node | length > 0

    # This does not upgrade the container runtime: maintain has already checked that its packages are on hold (apt-mark
    # hold).
    - name: Update the packages with apt
      ansible.builtin.apt:
        update_cache: true
        upgrade: dist
        lock_timeout: 300
      when: _k8n_host.apt is truthy

    - name: Update the packages with dnf
      ansible.builtin.dnf:
        name: "*"
        state: latest
        update_only: true
        update_cache: true
        exclude: "{{ _k8n_maintain.exclude }}"
        lock_timeout: 300
      when: _k8n_host.dnf is truthy

    - name: Gather facts for the task file
      ansible.builtin.setup:
        gather_subset: [min]
      when: _k8n_host.tasks | length > 0

    - name: Run the task file
      ansible.builtin.include_tasks: "{{ _k8n_host.tasks }}"
      when: _k8n_host.tasks | length > 0

# A separate play, so that it runs after the handlers of included roles, and even if a task file uses end_host.
- name: Determine whether to reboot
  hosts: "{{ _k8n_maintain.work | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  vars: *variables
  tasks:
    - &system
      name: Check whether a reboot is required
      k8n.cluster.__internal.maintenance.maintenance_probe:
        lists_packages: "{{ _k8n_maintain.lists_packages | default(false) }}"
      timeout: 300
      register: __k8n_system

    - *report

- name: Reboot
  hosts: "{{ _k8n_maintain.reboot | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  vars: *variables
  tasks:
    - name: Reboot the host
      ansible.builtin.reboot:
        msg: Reboot by k8n.cluster.maintain
        reboot_timeout: "{{ _k8n_host.reboot_timeout }}"
        connect_timeout: 10
        # If the host is a container, a restart does not change the kernel's boot ID, so also compare the start time of
        # PID 1.
        boot_time_command: cat /proc/sys/kernel/random/boot_id && cut -d ' ' -f 22 /proc/1/stat
      # A task timeout, in case the connection hangs. It allows twice reboot_timeout, because the reboot module waits
      # that long for the reboot and again for its test command.
      timeout: "{{ 2 * _k8n_host.reboot_timeout + 120 }}"

- name: Uncordon
  hosts: "{{ _k8n_maintain.uncordon | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  vars: *variables
  tasks:
    - name: Confirm the uncordon
      ansible.builtin.pause:
        prompt: Ready to uncordon {{ ansible_play_hosts | join(', ') }}? Press Enter to continue
      when: _k8n_host.confirms[1] is truthy

    - name: Pause before the uncordon
      ansible.builtin.pause:
        seconds: "{{ _k8n_host.pauses[1] }}"
      when: _k8n_host.pauses[1] > 0 and not _k8n_host.confirms[1]

    - name: Run the post_upgrade_hooks
      ansible.builtin.include_tasks: "{{ item }}"
      loop: "{{ _k8n_host.hooks }}"

    - name: Uncordon the node
      k8n.cluster.__internal.maintenance.node_drain:
        node: "{{ _k8n_host.node }}"
        state: uncordoned
        bin_dir: "{{ hostvars[_k8n_maintain.api_host].bin_dir | default(omit) }}"
        kube_config_dir: "{{ hostvars[_k8n_maintain.api_host].kube_config_dir | default(omit) }}"
      delegate_to: "{{ _k8n_maintain.api_host }}"

    - *report

- name: Wait for the workloads
  hosts: "{{ _k8n_maintain.recover | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  vars: *variables
  tasks:
    - name: Wait for the evicted workloads and the operator's gate
      ansible.builtin.import_tasks: tasks/await_workloads.yml

    - *report

# Wait here, or the health check in the next play would report failures for services that are only still starting.
- name: Wait for the services to start
  hosts: "{{ _k8n_maintain.settle | default('all:!all', true) }}"
  gather_facts: false
  become: true
  # Ignore errors, because this play only waits. The next play probes the hosts again, and those results are evaluated.
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  vars:
    _k8n_maintain: {}
    _k8n_wait: "{{ __k8n_wanted.run.verify_wait_seconds | default(120, true) }}"
  tasks:
    - name: Wait for the hosts to become healthy
      ansible.builtin.import_tasks: tasks/ask.yml

- name: Inspect the cluster
  hosts: "{{ _k8n_maintain.inspect | default('all:!all', true) }}"
  gather_facts: false
  become: true
  # Ignore errors, because the run that started this playbook (maintain or an upgrade) evaluates the results, including
  # failures.
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  vars:
    _k8n_maintain: {}
    _k8n_wait: "{{ __k8n_wanted.run.verify_wait_seconds | default(_k8n_maintain.wait | default(0), true) }}"
  tasks:
    - name: Probe the hosts
      ansible.builtin.import_tasks: tasks/ask.yml

    - *system

    - name: Run the workload test
      ansible.builtin.import_tasks: tasks/workload.yml
      when: _k8n_maintain.test | default(false) is truthy

    - *report

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the playbook _k8n_change.playbook as part of a step that apply can roll back. The other keys of that extra
# variable name the hosts of each play.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Watch for components that keep exiting
  hosts: "{{ _k8n_change.watched | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [always]
  vars: &variables
    _k8n_change: {}
    _k8n_first: "{{ groups['kube_control_plane'] | first }}"
    _k8n_nodes: ["{{ __k8n_drain.node }}"]
    _k8n_gate: "{{ __k8n_drain.gate }}"
  tasks:
    - name: Start watching
      k8n.cluster.__internal.rollback.change_step:
        step: watch

- name: Drain the node for a new policy of the kubelet
  hosts: "{{ _k8n_change.drained | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [always]
  vars: *variables
  tasks:
    - name: Have the kubelet delete its checkpoints when it restarts
      k8n.cluster.__internal.rollback.change_step:
        step: start_drain
      register: __k8n_drain

    - name: Note the workloads
      ansible.builtin.import_tasks: tasks/record_workloads.yml

    - name: Cordon and drain the node
      k8n.cluster.__internal.maintenance.node_drain:
        node: "{{ __k8n_drain.node }}"
        state: drained
        progress: true
        pod_selector: "{{ __k8n_drain.pod_selector }}"
        attempts: "{{ __k8n_drain.attempts }}"
        bin_dir: "{{ hostvars[_k8n_first].bin_dir | default(omit) }}"
        kube_config_dir: "{{ hostvars[_k8n_first].kube_config_dir | default(omit) }}"
      delegate_to: "{{ _k8n_first }}"

- name: Make each rollout stop at a pod that exits
  hosts: "{{ _k8n_change.paced | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [always]
  vars: *variables
  tasks:
    - name: Have the DaemonSets wait for each new pod
      k8n.cluster.__internal.rollback.change_step:
        step: start_pacing

- name: Finish the rollouts before the check
  hosts: "{{ _k8n_change.unpaced_before | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [always]
  vars: *variables
  tasks:
    - &unpace
      name: Wait for the DaemonSets, and restore their own pace
      k8n.cluster.__internal.rollback.change_step:
        step: end_pacing

- name: Run the playbook
  ansible.builtin.import_playbook: >-
    {{ (_k8n_change | default({})).playbook | default('k8n.cluster.__internal.reach') }}

- name: Finish the rollouts
  hosts: "{{ _k8n_change.unpaced_after | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [always]
  vars: *variables
  tasks:
    - *unpace

- name: Show the difference on the first host
  hosts: "{{ _k8n_change.shown | default('all:!all', true) }}"
  gather_facts: false
  become: true
  strategy: linear
  tags: [always]
  vars: *variables
  tasks:
    - name: Compare the files with their copies
      k8n.cluster.__internal.rollback.change_step:
        step: difference

- name: Load the new configuration
  hosts: "{{ _k8n_change.activated | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [always]
  vars: *variables
  tasks:
    - name: Restart the components that have not loaded their configuration
      k8n.cluster.__internal.changes.settings_activate:
        restart: components
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"
        containerd_cfg_dir: "{{ containerd_cfg_dir | default(omit) }}"

    - name: Wait until the components stay up
      k8n.cluster.__internal.rollback.change_step:
        step: stable
      when: _k8n_change.stable | length > 0

- name: Return the node to service
  hosts: "{{ _k8n_change.drained | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [always]
  vars: *variables
  tasks:
    - name: Let the kubelet keep its checkpoints again
      k8n.cluster.__internal.rollback.change_step:
        step: end_drain
      register: __k8n_drain

    - name: Uncordon the node, unless it was cordoned before
      k8n.cluster.__internal.rollback.change_step:
        step: uncordon
      delegate_to: "{{ _k8n_first }}"

    - name: Wait for the evicted workloads
      ansible.builtin.import_tasks: tasks/await_workloads.yml

- name: Check the wave
  ansible.builtin.import_playbook: gate.yml

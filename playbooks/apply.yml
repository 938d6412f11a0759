---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the command line before any host is contacted
  ansible.builtin.import_playbook: k8n.cluster.check_kubespray

# Before the plan, which another run would invalidate. If no host is reachable, the plan explains why.
- name: Lock the cluster if it is reachable
  ansible.builtin.import_playbook: k8n.cluster.lock
  vars:
    _k8n_lock_required: false

# Always from where things are now: what is left of a plan that was interrupted is a plan of its own.
- name: Plan the remaining steps and compare them with the saved plan
  ansible.builtin.import_playbook: k8n.cluster.plan
  vars:
    k8n_apply: true

- name: Require the cluster lock
  ansible.builtin.import_playbook: k8n.cluster.lock

# The hosts of the plan's play: all get the result, and after a failure none is left for later plays.
- name: Apply the plan
  hosts: all:localhost
  gather_facts: false
  become: false
  any_errors_fatal: true
  strategy: linear
  vars:
    # If the plan was skipped. A fact of a host would override default().
    __k8n_plan: {}
  tasks:
    - name: Run the planned steps
      k8n.cluster.cluster_apply:
        path: "{{ __k8n_plan.path if __k8n_plan.go | default(false) else '' }}"
      run_once: true
      register: k8n_apply_result

    - name: Take a snapshot of the changed cluster
      k8n.cluster.closing_snapshot:
        operation: apply
        force: "{{ k8n_apply_result is changed }}"
        # The snapshots from before the change must outlive it.
        rotate: "{{ k8n_apply_result is changed and not k8n_apply_result.took_snapshot | default(false) }}"
      run_once: true

- name: Unlock the cluster
  ansible.builtin.import_playbook: k8n.cluster.unlock

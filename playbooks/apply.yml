---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the command line before any host is contacted
  ansible.builtin.import_playbook: k8n.cluster.__internal.check_kubespray

- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: __internal/bastion.yml

# Lock before planning, because another run could invalidate the plan. If no host can be reached for the lock, continue
# without it, so that the planning can diagnose the hosts.
- name: Lock the cluster if it is reachable
  ansible.builtin.import_playbook: __internal/lock.yml
  vars:
    _k8n_lock_required: false
    _k8n_mixed_hosts: true

# Always plan from the live state, so that resuming an interrupted plan needs no special case.
- name: Plan the remaining steps and compare them with the saved plan
  ansible.builtin.import_playbook: k8n.cluster.plan
  vars:
    k8n_apply: true

- name: Require the cluster lock
  ansible.builtin.import_playbook: __internal/lock.yml
  vars:
    _k8n_lock_retry: true
    # An installation diagnoses unreachable hosts before it requires the lock.
    _k8n_lock_required: "{{ lookup('k8n.cluster.__internal.recorded') }}"

# This play targets the same hosts as the planning play in plan.yml, so each of them has the registered plan. With
# localhost included, a failure here leaves no host to run the later plays.
- name: Apply the plan
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  strategy: linear
  vars:
    # The value of __k8n_plan if the planning was skipped. It is a play variable rather than a default() filter, because
    # a play variable outranks any fact of the same name that an untrusted host returns.
    __k8n_plan: {}
  tasks:
    - name: Run the planned steps
      k8n.cluster.__internal.changes.cluster_apply:
        path: "{{ __k8n_plan.path if __k8n_plan.go | default(false) else '' }}"
      run_once: true
      register: k8n_apply_result

    - name: Take a snapshot of the changed cluster
      k8n.cluster.__internal.backup.closing_snapshot:
        operation: apply
        force: "{{ k8n_apply_result is changed }}"
        # Delete old snapshots only if no step of the plan took one. Otherwise the rotation could delete a snapshot from
        # before the change.
        rotate: "{{ k8n_apply_result is changed and not k8n_apply_result.took_snapshot | default(false) }}"
      run_once: true

- name: Unlock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.unlock

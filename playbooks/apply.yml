---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the command line before any host is contacted
  ansible.builtin.import_playbook: k8n.cluster.check_kubespray

# Lock before planning, because another run could invalidate the plan. If no host is reachable, the plan explains why.
- name: Lock the cluster if it is reachable
  ansible.builtin.import_playbook: k8n.cluster.lock
  vars:
    _k8n_lock_required: false

# Always plan from the live state, so that resuming an interrupted plan needs no special case.
- name: Plan the remaining steps and compare them with the saved plan
  ansible.builtin.import_playbook: k8n.cluster.plan
  vars:
    k8n_apply: true

- name: Require the cluster lock
  ansible.builtin.import_playbook: k8n.cluster.lock

# Same hosts as the play that plans: all of them get the result, and a failure leaves no host for later plays.
- name: Apply the plan
  hosts: all:localhost
  gather_facts: false
  become: false
  any_errors_fatal: true
  strategy: linear
  vars:
    # The default if planning was skipped. A play variable, because a host fact would override default().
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
        # Rotate only if no step took a snapshot: the snapshots from before the change must be kept.
        rotate: "{{ k8n_apply_result is changed and not k8n_apply_result.took_snapshot | default(false) }}"
      run_once: true

- name: Unlock the cluster
  ansible.builtin.import_playbook: k8n.cluster.unlock

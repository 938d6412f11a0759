---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs Kubespray if --tags or --limit may be meant for the other plays of the user's playbook. Kubespray's tasks with
# the tag always, and its plays for all hosts, would otherwise run without our guards. This import is in its own file,
# so that other runs do not evaluate the condition for each task.
- name: Leave Kubespray out by default
  hosts: all:localhost
  gather_facts: false
  become: false
  strategy: linear
  tags: [always]
  tasks:
    - name: Deselect Kubespray
      ansible.builtin.set_fact:
        __k8n_selected: false
      run_once: true

# Has the same condition as the guards, so Kubespray never runs without them.
- name: Include Kubespray if the command line selects the import
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  strategy: linear
  tags: [always]
  tasks:
    - name: Select Kubespray
      ansible.builtin.set_fact:
        __k8n_selected: true
      run_once: true

- name: Run Kubespray
  ansible.builtin.import_playbook: >-
    {{ lookup('k8n.cluster.__internal.kubespray_playbook', k8n_playbook | default('cluster')) }}
  when: __k8n_selected
  vars:
    # The value if --start-at-task or --skip-tags skips the plays above. It outranks any fact of this name.
    __k8n_selected: true

# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Get a tag or a branch of Kubespray
  k8n.cluster.through_proxy:
    module: ansible.builtin.git
    args:
      repo: "{{ __controller_plan.repository }}"
      dest: "{{ _controller_kubespray }}"
      version: "{{ __controller_plan.origin.version }}"
      depth: 1
    proxy: "{{ controller_proxy }}"
  register: __controller_git
  when: __controller_plan.origin.kind in ['tag', 'branch']

# Kubespray was fetched by tag or branch name, which may have moved since controller_plan resolved it.
- name: Verify the fetched Kubespray commit
  ansible.builtin.assert:
    that: __controller_git.after == __controller_plan.origin.identity
    fail_msg: >-
      {{ __controller_plan.repository }} returned the commit {{ __controller_git.after }} for
      {{ __controller_plan.origin.version }}, but earlier it returned {{ __controller_plan.origin.identity }}. If this
      is a branch, run the playbook again. If it is a tag, find out who moved it.
    quiet: true
  when: __controller_plan.origin.kind in ['tag', 'branch']

- name: Copy the Kubespray directory
  ansible.builtin.copy:
    src: "{{ __controller_plan.origin.place }}/"
    dest: "{{ _controller_kubespray }}"
    remote_src: true
    mode: preserve
  when: __controller_plan.origin.kind == 'path'

# Remove .git to save disk space: the history may be larger than the rest of the checkout.
- name: Remove the git history from the copy
  ansible.builtin.file:
    path: "{{ _controller_kubespray }}/.git"
    state: absent
  when: __controller_plan.origin.kind == 'path'

# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Fetch by commit, because a branch may have moved on since it was pinned.
- name: Get a commit of Kubespray
  k8n.cluster.__internal.setup.through_proxy:
    module: ansible.builtin.git
    args:
      repo: "{{ __controller_plan.repository }}"
      dest: "{{ _controller_kubespray }}"
      version: "{{ __controller_plan.origin.identity }}"
      refspec: "{{ __controller_plan.origin.identity }}"
      depth: 1
    proxy: "{{ controller_proxy }}"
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

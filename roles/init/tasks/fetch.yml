# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Create a temporary download directory
  ansible.builtin.tempfile:
    state: directory
    prefix: k8n-kubespray-
  check_mode: false
  changed_when: false
  register: __init_scratch

- name: Fetch Kubespray
  environment:
    # Make git fail instead of prompting for credentials: the task has no terminal input, so it would hang.
    GIT_TERMINAL_PROMPT: "0"
  block:
    # Check first that the version exists. If it does not, the next task would fetch the whole git history before it
    # fails.
    - name: Look up Kubespray {{ __init_inputs.kubespray_version }}
      ansible.builtin.command:
        argv:
          - git
          - ls-remote
          - --exit-code
          - "{{ __init_inputs.kubespray_repository }}"
          - refs/tags/{{ __init_inputs.kubespray_version }}
          - refs/heads/{{ __init_inputs.kubespray_version }}
      timeout: 120
      check_mode: false
      changed_when: false

    - name: Fetch Kubespray {{ __init_inputs.kubespray_version }}
      ansible.builtin.git:
        repo: "{{ __init_inputs.kubespray_repository }}"
        dest: "{{ __init_scratch.path }}"
        version: "{{ __init_inputs.kubespray_version }}"
        depth: 1
        single_branch: true
      timeout: 900
      check_mode: false
      diff: false
      changed_when: false
      register: __init_git
  rescue:
    - name: Report that Kubespray could not be fetched
      ansible.builtin.fail:
        msg: >-
          Kubespray {{ __init_inputs.kubespray_version }} could not be fetched from
          {{ __init_inputs.kubespray_repository }}. Nothing was written. Set kubespray_version to the path of a
          checkout, or k8n_kubespray_source to a repository that has this tag or branch.

- name: Verify the fetched Kubespray commit
  ansible.builtin.assert:
    that: __init_git.after == __init_inputs.kubespray_commit
    fail_msg: >-
      kubespray_version: {{ __init_inputs.kubespray_version }} of {{ __init_inputs.kubespray_repository }} is the commit
      {{ __init_git.after }}, and not {{ __init_inputs.kubespray_commit }}. Nothing was written. The tag or branch was
      moved, or this is the wrong repository.
    quiet: true
  when: __init_inputs.kubespray_commit | length > 0

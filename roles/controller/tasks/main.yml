# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Plan the Kubespray installation
  k8n.cluster.__internal.setup.controller_plan:
    directory: "{{ controller_dir }}"
    version: "{{ controller_kubespray_version }}"
    source: "{{ controller_kubespray_source }}"
    python: "{{ controller_python }}"
    lock_file: "{{ controller_lock_file }}"
    wheelhouse: "{{ controller_wheelhouse }}"
    proxy: "{{ controller_proxy }}"
    ara: "{{ controller_ara }}"
    download_python: "{{ controller_download_python }}"
  register: __controller_plan

- name: Remove the leftovers of interrupted runs
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ __controller_plan.half_made }}"
  # With --diff, the controller_plan task has already shown a summary. The file module would list every deleted file.
  diff: false

- name: Install Kubespray
  ansible.builtin.include_tasks: install.yml
  when:
    - not __controller_plan.ready
    - not ansible_check_mode

- name: Activate the installation
  ansible.builtin.include_tasks: use.yml
  when: __controller_plan.ready is truthy or not ansible_check_mode

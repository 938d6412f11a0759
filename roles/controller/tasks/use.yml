# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Write the activate script
  ansible.builtin.template:
    src: activate.j2
    dest: "{{ __controller_plan.directory }}/activate"
    mode: "0644"

- name: Point the current link to this installation
  ansible.builtin.file:
    src: "{{ _controller_release | basename }}"
    dest: "{{ _controller_home }}/current"
    state: link

- name: Record the release in kubespray.cfg
  k8n.cluster.__internal.setup.controller_pin:
    directory: "{{ __controller_plan.directory }}"
    release: "{{ _controller_release }}"
    origin: "{{ __controller_plan.origin }}"

- name: Remove older installations
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ __controller_plan.obsolete }}"
  diff: false

- name: Show how to activate the installation
  k8n.cluster.__internal.setup.controller_verify:
    path: "{{ _controller_release }}"
    ara: "{{ controller_ara }}"
    activate: "{{ __controller_plan.directory }}/activate"

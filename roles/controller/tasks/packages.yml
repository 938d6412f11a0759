# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Create the virtual environment
  ansible.builtin.command:
    argv:
      - "{{ __controller_python.python }}"
      - -m
      - venv
      - --prompt
      - "{{ __controller_plan.directory | basename }}"
      - "{{ _controller_venv }}"
    creates: "{{ _controller_venv }}/bin/pip"

- name: Write the Python requirements file
  ansible.builtin.copy:
    content: |
      -r {{ (_controller_kubespray ~ '/requirements.txt') | quote }}
      {% for requirement in __controller_plan.requirements %}
      {{ requirement }}
      {% endfor %}
    dest: "{{ _controller_release }}/requirements.txt"
    mode: "0644"

- name: Install the packages
  k8n.cluster.through_proxy:
    module: ansible.builtin.pip
    args:
      virtualenv: "{{ _controller_venv }}"
      requirements: "{{ __controller_plan.lock_file or _controller_release ~ '/requirements.txt' }}"
      # A user's PIP_USER or pip.conf may want them in HOME, which pip refuses in a venv.
      extra_args: --no-user --no-compile {{ (_controller_hashes + _controller_wheels) | map('quote') | join(' ') }}
    proxy: "{{ controller_proxy }}"
  # What pip finds there it would not install.
  environment:
    PYTHONPATH: ""
  vars:
    _controller_hashes: "{{ ['--require-hashes'] if __controller_plan.lock_file else [] }}"
    _controller_wheels: >-
      {{ ['--no-index', '--find-links', __controller_plan.wheelhouse] if __controller_plan.wheelhouse else [] }}

# Ansible never reads the byte code of collections, which would take most of pip's time.
- name: Compile the packages
  ansible.builtin.command:
    argv:
      - "{{ _controller_venv }}/bin/python"
      - -I
      - -m
      - compileall
      - -q
      - -x
      - site-packages/ansible_collections/
      - "{{ _controller_venv }}/lib"
  changed_when: true
  # As with pip: a package may hold a file that is for another Python.
  failed_when: false

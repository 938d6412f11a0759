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
      {% for requirement in __controller_plan.requirements + __controller_python.requirements %}
      {{ requirement }}
      {% endfor %}
    dest: "{{ _controller_release }}/requirements.txt"
    mode: "0644"

- name: Install the packages
  k8n.cluster.__internal.setup.through_proxy:
    module: ansible.builtin.pip
    args:
      virtualenv: "{{ _controller_venv }}"
      requirements: "{{ __controller_plan.lock_file or _controller_release ~ '/requirements.txt' }}"
      # --no-user overrides a user's PIP_USER or pip.conf, because pip refuses a user install in a venv.
      extra_args: --no-user --no-compile {{ (_controller_hashes + _controller_wheels) | map('quote') | join(' ') }}
    proxy: "{{ controller_proxy }}"
  # Clear PYTHONPATH, or pip would not install the packages that it finds there into the virtual environment.
  environment:
    PYTHONPATH: ""
  vars:
    _controller_hashes: "{{ ['--require-hashes'] if __controller_plan.lock_file else [] }}"
    _controller_wheels: >-
      {{ ['--no-index', '--find-links', __controller_plan.wheelhouse] if __controller_plan.wheelhouse else [] }}

# Compile the Python packages to bytecode here instead of letting pip do it, so that the bundled collections can be
# excluded. Ansible never reads their bytecode, and compiling them would take most of pip's time.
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
  # Ignore failures, as pip does: a package may contain files for another Python version.
  failed_when: false

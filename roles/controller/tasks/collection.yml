# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A checkout must be built first. ansible-galaxy builds and installs it, and omits files that are not part of the
# collection.
- name: Install a checkout as a collection
  ansible.builtin.command:
    argv:
      - "{{ _controller_venv }}/bin/ansible-galaxy"
      - collection
      - install
      - --no-deps
      - --offline
      - --force
      - --collections-path
      - "{{ _controller_collections }}"
      - "{{ _controller_collection.path }}"
    creates: "{{ _controller_collections }}/ansible_collections/{{ _controller_collection.name }}/MANIFEST.json"
  # Limit the search path to the new installation. Otherwise ansible-galaxy also reads the user's other collections, and
  # fails if one of them is broken.
  environment:
    ANSIBLE_COLLECTIONS_PATH: "{{ _controller_collections }}"
    PYTHONPATH: ""
  when: (_controller_collection.path ~ '/MANIFEST.json') is not exists

- name: Create the collection namespace directory
  ansible.builtin.file:
    path: "{{ _controller_collections }}/ansible_collections/{{ _controller_collection.name | dirname }}"
    state: directory
    mode: "0755"
  when: (_controller_collection.path ~ '/MANIFEST.json') is exists

- name: Copy an installed collection
  ansible.builtin.copy:
    src: "{{ _controller_collection.path }}/"
    dest: "{{ _controller_collections }}/ansible_collections/{{ _controller_collection.name }}"
    remote_src: true
    mode: preserve
  when: (_controller_collection.path ~ '/MANIFEST.json') is exists

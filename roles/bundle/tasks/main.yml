# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check what was given
  ansible.builtin.assert:
    that: bundle_dir | length > 0
    fail_msg: "Say where the bundle is to be: -e k8n_bundle=FOLDER."
    quiet: true

# Git writes the address into the folder, and that goes wherever the stick goes.
- name: Check that no login gets into it
  k8n.cluster.fail_with_fix:
    msg: >-
      k8n_kubespray_source holds a login, which would be on the stick. Leave out what stands before its @, and give it
      to git's own store.
    commands:
      - git config --global credential.helper store
  when: bundle_kubespray_source is match('https?://[^/]*@')

- name: Ask which Kubespray this is
  k8n.cluster.kubespray_settings:
  register: __bundle_settings

- name: Check that there is one
  k8n.cluster.fail_with_fix:
    msg: >-
      No Kubespray is in use here, and its version says what belongs into the bundle. Install and activate one. If your
      cluster directory already has one, skip the first command.
    purpose: With your cluster directory as NAME
    commands:
      - ansible-playbook k8n.cluster.controller -e k8n_dir=NAME
      - . NAME/activate
  when: __bundle_settings.kubespray is not mapping

- name: Check the tools and the pinned versions
  k8n.cluster.bundle:
    path: "{{ _bundle_dir }}"
    validate_only: true

- name: Make the folder
  ansible.builtin.file:
    path: "{{ _bundle_dir }}/{{ item }}"
    state: directory
    mode: "0755"
  loop: [wheels, collections/ansible_collections]

- name: Get Kubespray
  ansible.builtin.git:
    repo: "{{ bundle_kubespray_source or 'https://github.com/kubernetes-sigs/kubespray.git' }}"
    dest: "{{ _bundle_dir }}/kubespray"
    version: "v{{ __bundle_settings.kubespray.version }}"
    depth: 1

- name: Get the Python packages that it runs with
  ansible.builtin.command:
    argv:
      - "{{ ansible_playbook_python }}"
      - -m
      - pip
      - download
      - --dest={{ _bundle_dir }}/wheels
      - --requirement={{ _bundle_dir }}/kubespray/requirements.txt
      - distlib
  register: __bundle_pip
  changed_when: "'Saved ' in __bundle_pip.stdout"

# Of a checkout, from which a collection has to be built, an older one would stay.
- name: Remove this collection of an earlier time
  ansible.builtin.file:
    path: "{{ _bundle_dir }}/collections/ansible_collections/k8n/cluster"
    state: absent
  when: (_bundle_own ~ '/MANIFEST.json') is not exists

- name: Put this collection beside it
  ansible.builtin.include_role:
    name: k8n.cluster.controller
    tasks_from: collection.yml
  vars:
    _controller_venv: "{{ ansible_playbook_python | dirname | dirname }}"
    _controller_collections: "{{ _bundle_dir }}/collections"
    _controller_collection:
      name: k8n/cluster
      path: "{{ _bundle_own }}"

- name: Fetch the files and images
  k8n.cluster.bundle:
    path: "{{ _bundle_dir }}"
    machines: "{{ bundle_machines }}"
  register: __bundle

- name: List the packages of the system
  ansible.builtin.copy:
    content: "{{ __bundle.manifest.packages | join('\n') }}\n"
    dest: "{{ _bundle_dir }}/packages.txt"
    mode: "0644"
  when: __bundle is not skipped

# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Validate the options
  ansible.builtin.assert:
    that: bundle_dir | length > 0
    fail_msg: "No bundle directory was given. Add: -e k8n_bundle=DIRECTORY"
    quiet: true

# Git stores the URL in the checkout, so credentials in it would travel with the bundle.
- name: Check that the Kubespray URL has no credentials
  k8n.cluster.__internal.guards.fail_with_fix:
    msg: >-
      k8n_kubespray_source contains credentials, which would be copied into the bundle. Remove them from the URL and
      use git's credential store.
    commands:
      - git config --global credential.helper store
  when: bundle_kubespray_source is match('https?://[^/]*@')

- name: Read the active Kubespray version
  k8n.cluster.__internal.kubespray.kubespray_settings:
  register: __bundle_settings

- name: Check that Kubespray is installed
  k8n.cluster.__internal.guards.fail_with_fix:
    msg: >-
      No Kubespray is active, and the bundle's contents depend on its version. Install and activate one. If your
      cluster directory already has one, skip the first command.
    purpose: With your cluster directory as NAME
    commands:
      - ansible-playbook k8n.cluster.controller -e k8n_dir=NAME
      - . NAME/activate
  when: __bundle_settings.kubespray is not mapping

- name: Check the tools and the pinned versions
  k8n.cluster.__internal.kubespray.bundle:
    path: "{{ _bundle_dir }}"
    validate_only: true
  register: __bundle_origin

- name: Create the bundle directory
  ansible.builtin.file:
    path: "{{ _bundle_dir }}/{{ item }}"
    state: directory
    mode: "0755"
  loop: [wheels, collections/ansible_collections]

- name: Get Kubespray
  ansible.builtin.git:
    repo: "{{ bundle_kubespray_source or __bundle_origin.source }}"
    dest: "{{ _bundle_dir }}/kubespray"
    version: "{{ __bundle_origin.commit or __bundle_origin.name }}"
    refspec: "{{ __bundle_origin.commit or omit }}"
    depth: 1

- name: Download Kubespray's Python packages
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

# If this collection is run from a source checkout, the next task builds it into the bundle only if no copy is there
# yet. Remove the old copy, so that the bundle gets the current code.
- name: Remove the previous copy of k8n.cluster from the bundle
  ansible.builtin.file:
    path: "{{ _bundle_dir }}/collections/ansible_collections/k8n/cluster"
    state: absent
  when: (_bundle_own ~ '/MANIFEST.json') is not exists

- name: Add k8n.cluster to the bundle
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
  k8n.cluster.__internal.kubespray.bundle:
    path: "{{ _bundle_dir }}"
    machines: "{{ bundle_machines }}"
  register: __bundle

- name: List the required OS packages
  ansible.builtin.copy:
    content: "{{ __bundle.manifest.packages | join('\n') }}\n"
    dest: "{{ _bundle_dir }}/packages.txt"
    mode: "0644"
  when: __bundle is not skipped

# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Look for the bundle
  ansible.builtin.stat:
    path: "{{ bundle_serve_dir }}/manifest.json"
  register: __bundle_serve_found

- name: Validate the options
  k8n.cluster.__internal.guards.fail_with_fix:
    msg: "{{ _bundle_serve_mistakes | join(' ') }}"
    purpose: To create a bundle while you have internet access
    commands: >-
      {{ [] if __bundle_serve_found.stat.exists else
         ['ansible-playbook k8n.cluster.bundle -e '
          ~ ({'k8n_bundle': bundle_serve_dir or 'bundle'} | to_json | quote)] }}
  when: _bundle_serve_mistakes | length > 0

- name: Read the bundle manifest
  ansible.builtin.slurp:
    src: "{{ bundle_serve_dir }}/manifest.json"
  register: __bundle_serve_manifest

- name: Refuse a bundle of a newer release
  ansible.builtin.assert:
    that: _bundle_serve_manifest.version | default(0) | int <= 1
    fail_msg: >-
      {{ bundle_serve_dir }}/manifest.json has format version {{ _bundle_serve_manifest.version | default(0) }}, and
      this release reads up to version 1. Install the release of k8n.cluster that wrote it, or a newer one.
    quiet: true

- name: Check whether nginx is already installed
  ansible.builtin.stat:
    path: /etc/nginx
  register: __bundle_serve_nginx

- name: Install a web server, a registry and skopeo
  ansible.builtin.apt:
    name: [nginx, docker-registry, skopeo]
    install_recommends: false
    # Do not start the services until they are configured.
    policy_rc_d: 101
  register: __bundle_serve_packages

- name: Disable the default nginx site, which uses port 80
  ansible.builtin.file:
    path: /etc/nginx/sites-enabled/default
    state: absent
  when: not __bundle_serve_nginx.stat.exists

# In check mode, the services cannot be configured if their packages are not installed yet.
- name: Serve the bundle
  ansible.builtin.include_tasks: serve.yml
  when: not (ansible_check_mode and __bundle_serve_packages is changed)

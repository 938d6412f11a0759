# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the version of skopeo
  ansible.builtin.command: skopeo --version
  register: __bundle_serve_skopeo
  changed_when: false
  check_mode: false

- name: Check that skopeo can preserve digests
  ansible.builtin.assert:
    that: __bundle_serve_skopeo.stdout is not search('version (0|1[.][0-5])[.]')
    fail_msg: >-
      {{ __bundle_serve_skopeo.stdout }} is too old: a bundle needs --preserve-digests. Install skopeo 1.6 or later,
      which Debian 12 and Ubuntu 24.04 include.
    quiet: true

- name: Serve the files
  ansible.builtin.template:
    src: nginx.conf.j2
    dest: /etc/nginx/conf.d/k8n-bundle.conf
    mode: "0644"
  notify: Restart nginx

- name: Serve the images
  ansible.builtin.template:
    src: registry.yml.j2
    dest: /etc/docker/registry/config.yml
    mode: "0644"
    # Keep the previous file, which came from the package or from the user.
    backup: true
  notify: Restart docker-registry

- name: Restart the services whose configuration changed
  ansible.builtin.meta: flush_handlers

- name: Start the web server and the registry
  ansible.builtin.service:
    name: "{{ item }}"
    state: started
    enabled: true
  loop: [nginx, docker-registry]

- name: Push the images to the registry
  ansible.builtin.include_tasks: images.yml

- name: Request a test file from the web server
  ansible.builtin.uri:
    url: "http://127.0.0.1:{{ bundle_serve_files_port }}/{{ _bundle_serve_manifest.files | first }}"
    method: HEAD
    use_proxy: false
    status_code: [200, 403, 404]
  register: __bundle_serve_file
  until: __bundle_serve_file is succeeded
  retries: 10
  delay: 1

- name: Check that nginx can read the files
  k8n.cluster.__internal.guards.fail_with_fix:
    msg: >-
      nginx cannot read {{ bundle_serve_dir }}/files (status {{ __bundle_serve_file.status }}): it runs as another
      user. Keep the bundle in a directory that all users can enter, such as /srv/bundle, and make it readable.
    host: "{{ inventory_hostname }}"
    commands:
      - chmod -R a+rX {{ bundle_serve_dir | quote }}
  when:
    - __bundle_serve_file is not skipped
    - __bundle_serve_file.status != 200

- name: Write the mirror addresses to Kubespray's variables
  ansible.builtin.copy:
    content: |
      # Made by k8n.cluster.bundle_serve, which writes it again: put your own variables into another file.
      {{ _bundle_serve_variables | to_nice_yaml(width=1000) }}
    dest: "{{ bundle_serve_group_vars }}"
    mode: "0644"
    # Keep the previous file, which the user may have written.
    backup: true
  delegate_to: localhost
  vars:
    ansible_become: false
  when: bundle_serve_group_vars | length > 0

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create the containers
  hosts: containers
  gather_facts: false
  tasks:
    # prepare installs Python if the image lacks it.
    - name: Start a container with an /etc/hosts of its own
      containers.podman.podman_container:
        name: "{{ inventory_hostname }}"
        hostname: "{{ inventory_hostname }}"
        image: "{{ lookup('ansible.builtin.env', 'TEST_IMAGE', default='docker.io/library/debian:13') }}"
        command: sleep infinity
        network: host
        no_hosts: true
        stop_signal: 9
      delegate_to: localhost

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Destroy the containers
  hosts: containers
  gather_facts: false
  tasks:
    - name: Remove the container
      containers.podman.podman_container:
        name: "{{ inventory_hostname }}"
        state: absent
      delegate_to: localhost

# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Insert at the top, to take precedence over the OS installer's "127.0.1.1 NAME" line.
- name: Write this host's own line to /etc/hosts
  become: true
  ansible.builtin.blockinfile:
    path: /etc/hosts
    marker: "# {mark} k8n.cluster.prepare: this host"
    insertbefore: BOF
    block: |
      {% for address in _prepare_addresses %}
      {{ address }} {{ _prepare_own_names }}
      {% endfor %}
    create: true
    owner: root
    group: root
    mode: "0644"
  vars:
    # If the host keeps a different hostname, list that name too, because sudo looks it up. If Kubespray also keeps it,
    # list it first: the first name on the line is the host's canonical name.
    _prepare_inventory_names: "{{ [inventory_hostname, inventory_hostname.split('.') | first] }}"
    _prepare_present_names: "{{ [] if prepare_hostname | bool else [__prepare_host.hostname] }}"
    _prepare_own_names: >-
      {{ (_prepare_inventory_names + _prepare_present_names if override_system_hostname | default(true) | bool
          else _prepare_present_names + _prepare_inventory_names) | unique | join(' ') }}

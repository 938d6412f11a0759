---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# What a preflight is to look for.
# A wrong name of a check would else be found out after minutes, or never. From here on it is the inventory's word that
# counts, in __k8n_wanted, since a fact of a host is a variable of any name that the host likes.
- name: Determine which checks are enabled
  k8n.cluster.preflight_settings:
    hosts: "{{ ansible_play_hosts_all }}"
  register: __k8n_wanted
  run_once: true
  ignore_errors: false
  any_errors_fatal: true

- name: Read Kubespray's host requirements
  k8n.cluster.kubespray_settings:
  register: __k8n_settings
  run_once: true

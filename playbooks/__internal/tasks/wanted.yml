---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Loads the settings of the preflight checks.
# This runs first, so that a misspelled check name is reported at once. Later tasks read the settings only from
# __k8n_wanted, because a host can return a fact with any variable name.
- name: Determine which checks are enabled
  k8n.cluster.__internal.preflight.preflight_settings:
    hosts: "{{ ansible_play_hosts_all }}"
  register: __k8n_wanted
  run_once: true
  ignore_errors: false
  any_errors_fatal: true

- name: Read Kubespray's host requirements
  k8n.cluster.__internal.kubespray.kubespray_settings:
    rehearse: true
  register: __k8n_settings
  run_once: true

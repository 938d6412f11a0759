---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# What preflight does on each host.
- name: Load the check settings
  ansible.builtin.import_tasks: wanted.yml

- name: Inspect the host
  k8n.cluster.node_probe:
    fail: false
    settings: __k8n_settings
    checks: "{{ __k8n_wanted.levels[inventory_hostname] | default(__k8n_wanted.run.levels) }}"
    thresholds: "{{ __k8n_wanted.thresholds[inventory_hostname] | default(__k8n_wanted.run.thresholds) }}"
    proxies:
      http_proxy: "{{ http_proxy | default('') }}"
      https_proxy: "{{ https_proxy | default('') }}"
      no_proxy: "{{ no_proxy | default(__k8n_settings.no_proxy | default('', true)) }}"
      ssl_cert_file: "{{ https_proxy_cert_file | default('') }}"
  # More than all waits together that have a bound of their own. A host that lets the login in and then hangs, or
  # dies, would hold up all others for ever.
  timeout: "{{ __k8n_wanted.run.probe_timeout }}"
  register: __k8n_probe

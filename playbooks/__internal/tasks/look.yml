---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The preflight tasks that run on each host.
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
  # A task timeout that exceeds all of the probe's own timeouts combined. Without it, a host that accepts the SSH login
  # and then hangs or dies would block the play forever.
  timeout: "{{ __k8n_wanted.run.probe_timeout }}"
  register: __k8n_probe

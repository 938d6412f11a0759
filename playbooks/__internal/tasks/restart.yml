---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Restart the components that have not loaded their configuration
  k8n.cluster.__internal.changes.settings_activate:
    restart: components
    bin_dir: "{{ bin_dir | default(omit) }}"
    kube_config_dir: "{{ kube_config_dir | default(omit) }}"
    containerd_cfg_dir: "{{ containerd_cfg_dir | default(omit) }}"

# Wait 30 s, because Kubespray's haproxy on the nodes uses a restarted API server again only after two successful health
# checks, 15 s apart.
- name: Wait for the nodes to reconnect before the next API server restarts
  ansible.builtin.wait_for:
    timeout: 30
  when:
    - "'kube-apiserver' in __k8n_stale.stale"
    - groups['kube_control_plane'] | length > 1

# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Kubespray drains every host that has a kubelet unit before it uninstalls a container runtime. Its first step lists the
# nodes on the first control plane host, and fails if that cluster is gone.
- name: List the nodes, as Kubespray would
  ansible.builtin.raw: >-
    {{ (bin_dir | default('/usr/local/bin') ~ '/kubectl') | quote }}
    --kubeconfig {{ (kube_config_dir | default('/etc/kubernetes') ~ '/admin.conf') | quote }}
    get nodes -o name --request-timeout=30s
  delegate_to: "{{ groups.kube_control_plane[0] }}"
  register: __k8n_drain
  check_mode: false
  changed_when: false
  # A later task evaluates the result.
  failed_when: false

- name: Refuse a drain that would fail
  k8n.cluster.__internal.guards.fail_with_fix:
    msg: >-
      Kubespray was not started. {{ inventory_hostname }} has /etc/systemd/system/kubelet.service, so Kubespray would
      drain it before it uninstalls {{ __k8n_runtime.others | join(' and ') }}, but kubectl on
      {{ groups.kube_control_plane[0] }} cannot list the nodes. If the cluster still exists, restore its API server.
    host: "{{ inventory_hostname }}"
    purpose: If the cluster is gone
    commands:
      - systemctl disable --now kubelet.service
      - mv /etc/systemd/system/kubelet.service /etc/systemd/system/kubelet.service.disabled
      - systemctl daemon-reload
  when: __k8n_drain.rc | default(0) != 0

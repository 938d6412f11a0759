---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# How the cluster of test_plain_kubespray.py differs from group_vars.yml.
kube_network_plugin: kube-router
# The hosts share one subnet, and the lab's kernel may lack IPIP.
kube_router_extra_args: [--enable-overlay=false]
# Otherwise a pod cannot reach itself through a Service, which verify and the tests expect.
kube_router_support_hairpin_mode: true
# kube-proxy runs in nftables mode. The role kubernetes/node would only load nf_tables for it, which fails in a
# container without /proc/modules or /lib/modules.
kube_proxy_mode: "{{ 'iptables' if (role_path | default('')).endswith('kubernetes/node') else 'nftables' }}"
etcd_deployment_type: kubeadm
kube_encrypt_secret_data: true
metrics_server_enabled: true
# The default of 100m slows its start and its probes on a busy machine.
metrics_server_limits_cpu: 1000m
# kubelet pulls the images, which saves 26 tasks for each.
download_container: false

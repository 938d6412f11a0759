---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# How the cluster of test_plain_kubespray.py differs from group_vars.yml.
kube_network_plugin: kube-router
# Turn off the IPIP overlay: the lab's kernel may lack IPIP, and hosts in one subnet do not need it.
kube_router_extra_args: [--enable-overlay=false]
# Without hairpin mode a pod cannot reach itself through a Service, and both verify and the tests expect that it can.
kube_router_support_hairpin_mode: true
# kube-proxy runs in nftables mode, but the role kubernetes/node is told "iptables". That role uses the value only to
# load the module nf_tables, which fails in a container without /proc/modules or /lib/modules.
kube_proxy_mode: "{{ 'iptables' if (role_path | default('')).endswith('kubernetes/node') else 'nftables' }}"
etcd_deployment_type: kubeadm
kube_encrypt_secret_data: true
metrics_server_enabled: true
# Raise the CPU limit: with the default of 100m, metrics-server is slow to start and to answer probes on a busy machine.
metrics_server_limits_cpu: 1000m
# Let the kubelet pull the images, which saves 26 Kubespray tasks per image.
download_container: false

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# How the cluster of test_plain_kubespray.py differs from group_vars.yml.
kube_network_plugin: kube-router
# The hosts share one subnet, and the lab's kernel may lack IPIP.
kube_router_extra_args: [--enable-overlay=false]
# Otherwise a pod cannot reach itself through a Service, which verify and the tests expect.
kube_router_support_hairpin_mode: true
kube_proxy_mode: nftables
etcd_deployment_type: kubeadm
kube_encrypt_secret_data: true
metrics_server_enabled: true
# kubelet pulls the images, which saves 26 tasks for each.
download_container: false

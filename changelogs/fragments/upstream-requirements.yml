---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - preflight - check the API load balancer and kube-vip, DNS as the kubelet and CoreDNS will have it, the
    interfaces and
    addresses in the settings, and what network plugins, runtimes and add-ons require but Kubespray does not assert.
bugfixes:
  - preflight - ``port_taken`` no longer blocks on a load balancer that listens beside ``kube_apiserver_bind_address``,
    if the host is installed or ``kubeadm_ignore_preflight_errors`` lists the port.

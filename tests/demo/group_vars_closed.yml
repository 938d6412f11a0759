---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Kubespray settings for the variant of the demo that stops at Kubespray's first download. They turn off networking and
# DNS add-ons, because containers cannot load kernel modules and these hosts cannot pull images.
kube_network_plugin: cni
kube_proxy_mode: iptables
dns_mode: none
enable_nodelocaldns: false
k8n_checks:
  name_server_missing: "off"
  name_server_silent: "off"
  download_unreachable: "off"
  registry_unreachable: "off"

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Used only if the demo stops at the first download.
# Containers have no kernel modules of their own, and these hosts have no internet access to pull images.
kube_network_plugin: cni
kube_proxy_mode: iptables
dns_mode: none
enable_nodelocaldns: false
k8n_checks:
  name_server_missing: "off"
  name_server_silent: "off"
  download_unreachable: "off"
  registry_unreachable: "off"

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Kubespray's settings. Keep them beside the inventory: an imported playbook does not read group_vars beside site.yml.
kubelet_max_pods: 110
# Kubespray's default, ipvs, is deprecated.
kube_proxy_mode: iptables

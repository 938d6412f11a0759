---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The demo's inventory. The ip_list plugin derives the host names and Kubespray's groups from the addresses.
plugin: k8n.cluster.ip_list
nodes: 10.77.1.11-13 10.77.2.11 10.77.3.11
etcd_placement: spread

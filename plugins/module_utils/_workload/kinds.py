# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The kinds of network probe in the workload test."""

from __future__ import annotations

# Probes from the test pod to another one, in order: a TCP connection, a burst of UDP packets, one full-size packet, and
# a TCP stream.
POD, LOSS, MTU, STREAM = "pod", "loss", "mtu", "stream"
# Probes from the test pod to Services. HAIRPIN is used instead of SERVICE if the pod is the Service's only endpoint.
SERVICE, HAIRPIN, API, NODE_PORT = "service", "hairpin", "api", "node_port"
DNS_UDP, DNS_TCP = "dns_udp", "dns_tcp"

HOST_TO_POD, HOST_TO_SERVICE, OWN_NODE_PORT = "host_to_pod", "host_to_service", "own_node_port"
KUBELET = "kubelet"
# The probes that are sent from the host's network namespace instead of the pod's.
ON_HOST = (HOST_TO_POD, HOST_TO_SERVICE, OWN_NODE_PORT, KUBELET)

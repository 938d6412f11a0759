#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A second network interface is in the same subnet.
# finds:
# - id: network_on_two_interfaces
#   severity: warn
#   message: >-
#     10.106.1.0/24 is on ... and second: replies can leave through the wrong interface and be dropped,
#     and the network plugin may choose a different node address than Kubespray.
#   fix: Keep the address on only one of these interfaces, or combine them in a bond or bridge.
#   cure: {run: ip address del 10.106.1.240/24 dev second}
set -eu
ip link add second type bridge
ip address add 10.106.1.240/24 dev second
ip link set second up

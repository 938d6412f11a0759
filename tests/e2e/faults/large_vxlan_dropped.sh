#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: worker
# finds: pod_mtu_wrong
# at: worker
set -eu
TABLE=large_vxlan_dropped HOOK=input RULE="udp dport 8472 meta length > 1200 drop"
# then: shared/firewall.sh

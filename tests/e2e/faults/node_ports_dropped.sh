#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: worker
# finds: node_port_unreachable
# at: worker
set -eu
TABLE=node_ports_dropped HOOK=prerouting RULE="tcp dport 30000-32767 ct state new drop"
# then: shared/firewall.sh

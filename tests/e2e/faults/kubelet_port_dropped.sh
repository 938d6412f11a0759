#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: worker
# finds: kubelet_unreachable
# at: worker
set -eu
TABLE=kubelet_port_dropped HOOK=input RULE="tcp dport 10250 drop"
# then: shared/firewall.sh

#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: worker
# finds: pod_to_api_blocked
# at: worker
set -eu
TABLE=api_dropped_for_pods HOOK=prerouting RULE="iifname cni0 tcp dport 443 drop"
# then: shared/firewall.sh

#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: worker
# finds: pod_network_broken
# at: worker
set -eu
TABLE=forwarding_dropped HOOK=forward RULE="drop"
# then: shared/firewall.sh

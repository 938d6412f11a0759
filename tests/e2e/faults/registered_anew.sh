#!/usr/bin/env bash
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Kubernetes gives a re-registered node the next pod CIDR, not the one that was just freed.
#
# on: control_plane
# finds: pod_range_differs
# at: worker
set -eu
EDIT='s,[0-9]*\.0/24,99.0/24,'
# then: shared/node_anew.sh

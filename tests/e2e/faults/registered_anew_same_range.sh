#!/usr/bin/env bash
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# A controller manager that has restarted gives a node that comes anew the first range that is free.
#
# on: control_plane
# finds: node_not_in_flannel
# at: worker
set -eu
EDIT=''
# then: shared/node_anew.sh

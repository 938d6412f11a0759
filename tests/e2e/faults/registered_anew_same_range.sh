#!/usr/bin/env bash
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# After a restart, the controller manager gives a re-registered node the first free pod CIDR.
#
# on: control_plane
# finds: node_not_in_flannel
# at: worker
set -eu
EDIT=''
# then: shared/node_anew.sh

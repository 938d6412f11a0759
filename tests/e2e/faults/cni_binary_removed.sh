#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: worker
# finds: pod_not_started
# at: worker
set -eu
case $1 in
  inject)
    mv /opt/cni/bin/bridge /root/bridge
    ;;
  cure)
    mv /root/bridge /opt/cni/bin/bridge
    ;;
  heal)
    [ ! -e /root/bridge ] || mv /root/bridge /opt/cni/bin/bridge
    ;;
esac

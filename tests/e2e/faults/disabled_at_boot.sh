#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: worker
# finds: service_not_enabled
# at: worker
set -eu
case $1 in
  inject)
    systemctl disable --quiet kubelet etcd
    ;;
  heal)
    systemctl enable --quiet kubelet etcd
    ;;
esac

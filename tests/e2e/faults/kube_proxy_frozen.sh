#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The kube-proxy pod stays Running, and existing Services still work.
#
# on: worker
# finds: service_unreachable
# at: worker
set -eu
case $1 in
  inject)
    pkill -STOP -x kube-proxy
    ;;
  cure)
    ;&
  heal)
    pkill -CONT -x kube-proxy
    ;;
esac

#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: control_plane
# finds: node_uninitialized
# at: worker
set -eu
export KUBECONFIG=/etc/kubernetes/admin.conf PATH=$PATH:/usr/local/bin
TAINT=node.cloudprovider.kubernetes.io/uninitialized=true:NoSchedule
case $1 in
  inject)
    kubectl taint node "$2" $TAINT
    ;;
  cure)
    kubectl taint node "$2" $TAINT-
    ;;
  heal)
    kubectl taint node "$2" $TAINT --overwrite && kubectl taint node "$2" $TAINT-
    ;;
esac

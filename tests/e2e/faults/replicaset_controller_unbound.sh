#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# An RBAC cleanup removes the ReplicaSet controller's permissions, so Deployments cannot roll out, scale or replace lost pods.
#
# on: control_plane
# finds: workload_not_created
# at: cluster
set -eu
export KUBECONFIG=/etc/kubernetes/admin.conf PATH=$PATH:/usr/local/bin
binding=clusterrolebinding/system:controller:replicaset-controller
case $1 in
  inject)
    kubectl patch $binding --type=merge -p '{"subjects":[]}'
    ;;
  cure)
    ;&
  heal)
    kubectl patch $binding --type=merge -p '{"subjects":[{"kind":"ServiceAccount","name":"replicaset-controller","namespace":"kube-system"}]}'
    ;;
esac

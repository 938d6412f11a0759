#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: control_plane
# finds: control_plane_component_missing
# at: control_plane
set -eu
export KUBECONFIG=/etc/kubernetes/admin.conf PATH=$PATH:/usr/local/bin
case $1 in
  inject)
    mv /etc/kubernetes/manifests/kube-scheduler.yaml /root/
    timeout 60 sh -c 'while pgrep -x kube-scheduler; do sleep 1; done' > /dev/null
    ;;
  heal)
    [ ! -e /root/kube-scheduler.yaml ] || mv /root/kube-scheduler.yaml /etc/kubernetes/manifests/
    ;;
esac

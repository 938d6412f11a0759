#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: worker
# finds: node_not_tested
# at: worker
set -eu
export KUBECONFIG=/etc/kubernetes/admin.conf PATH=$PATH:/usr/local/bin
CONFIG=/etc/kubernetes/kubelet-config.yaml
restore() {
  if [ -e /root/kubelet-config.full ]; then
    mv /root/kubelet-config.full $CONFIG
    systemctl restart kubelet
  fi
}
case $1 in
  inject)
    cp -p $CONFIG /root/kubelet-config.full
    sed -i "s/^maxPods:.*/maxPods: $(crictl pods --state ready | tail -n +2 | grep -vc k8n-verify)/" $CONFIG
    systemctl restart kubelet
    ;;
  cure)
    restore
    ;;
  heal)
    restore
    ;;
esac

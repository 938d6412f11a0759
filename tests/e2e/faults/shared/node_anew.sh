# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Deletes the Node and recreates it as its kubelet would. The pod CIDR that Kubernetes would assign is unpredictable, so
# this script sets it to the old CIDR, modified by the sed script EDIT.
export KUBECONFIG=/etc/kubernetes/admin.conf PATH=$PATH:/usr/local/bin
case $1 in
  inject)
    labels=$(kubectl get node "$2" -o 'jsonpath={.metadata.labels}')
    range=$(kubectl get node "$2" -o 'jsonpath={.spec.podCIDR}' | sed "$EDIT")
    # Keep the status, because a kubelet that starts and sees no capacity on its Node rejects all its pods.
    status=$(kubectl get node "$2" -o 'jsonpath={.status}')
    kubectl delete node "$2"
    printf '{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "%s", "labels": %s},
      "spec": {"podCIDR": "%s"}, "status": %s}' "$2" "$labels" "$range" "$status" | kubectl create -f -
    ;;
  on_worker)
    systemctl restart kubelet
    sleep 15
    ;;
esac

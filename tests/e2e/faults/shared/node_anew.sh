# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# The node is deleted, and comes anew as its kubelet would make it. Which range Kubernetes would give it is chance:
# here it has the one that it had, after the sed script EDIT.
export KUBECONFIG=/etc/kubernetes/admin.conf PATH=$PATH:/usr/local/bin
case $1 in
  inject)
    labels=$(kubectl get node "$2" -o 'jsonpath={.metadata.labels}')
    range=$(kubectl get node "$2" -o 'jsonpath={.spec.podCIDR}' | sed "$EDIT")
    # A kubelet that starts and finds no room in it refuses all its pods.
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

#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: control_plane
# finds: api_service_unavailable
# at: cluster
set -eu
export KUBECONFIG=/etc/kubernetes/admin.conf PATH=$PATH:/usr/local/bin
case $1 in
  inject)
    kubectl create -f - << END
    apiVersion: apiregistration.k8s.io/v1
    kind: APIService
    metadata: {name: v1.gone.example.org}
    spec:
      group: gone.example.org
      version: v1
      groupPriorityMinimum: 100
      versionPriority: 100
      insecureSkipTLSVerify: true
      service: {namespace: default, name: gone}
END
    ;;
  heal)
    kubectl delete apiservice v1.gone.example.org --ignore-not-found
    ;;
esac

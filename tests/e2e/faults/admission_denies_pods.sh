#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: control_plane
# finds: workload_not_tested
# at: cluster
set -eu
export KUBECONFIG=/etc/kubernetes/admin.conf PATH=$PATH:/usr/local/bin
remove() {
  kubectl delete validatingadmissionpolicybinding,validatingadmissionpolicy team-label --ignore-not-found
}
case $1 in
  inject)
    kubectl create -f - << END
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: team-label}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  validations:
    - expression: "request.namespace == 'kube-system' || 'team' in object.metadata.labels"
      message: every pod needs a team label
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: team-label}
spec: {policyName: team-label, validationActions: [Deny]}
END
    ;;
  cure)
    remove
    ;;
  heal)
    remove
    ;;
esac

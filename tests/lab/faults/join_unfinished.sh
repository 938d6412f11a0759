#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A Kubespray run was interrupted during kubeadm join.
set -eu
mkdir -p /etc/kubernetes
echo 'kind: Config' > /etc/kubernetes/bootstrap-kubelet.conf

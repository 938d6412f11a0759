---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
collections:
  - name: https://github.com/k8n/cluster.git
    type: git
    version: main
  - name: https://github.com/kubernetes-sigs/kubespray.git
    type: git
    version: v2.31.0

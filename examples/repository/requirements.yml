---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
collections:
  - name: https://github.com/k8n/cluster.git
    type: git
    version: main
  - name: https://github.com/kubernetes-sigs/kubespray.git
    type: git
    # A commit of the branch release-2.32, which fixes faults of v2.32.0.
    version: dbaabc563a8eedea4d88e6715f0616592c2d41a7

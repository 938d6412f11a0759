---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
edit_on_github:
  repository: k8n/cluster
  branch: main
  path_prefix: ""
extra_links:
  - description: Manual
    url: https://github.com/k8n/cluster/blob/main/README.md#documentation

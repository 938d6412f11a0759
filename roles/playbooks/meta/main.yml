# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
galaxy_info:
  author: k8n contributors
  description: The options of the playbooks
  license: GPL-3.0-or-later
  min_ansible_version: "2.17"
  platforms:
    - name: GenericLinux
      versions:
        - all
  galaxy_tags:
    - kubernetes
    - kubespray
dependencies: []

# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Collect everything for an air-gapped installation in one directory
    version_added: 0.1.0
    description:
      - Collects the files and images that Kubespray downloads for this inventory (C(k8n.cluster.bundle)), Kubespray
        itself, wheels of its Python requirements, this collection, and a list of the required OS packages.
      - Runs on C(localhost), which needs internet access, C(curl), C(git) and C(skopeo). Its OS and Python version
        must match those of the air-gapped control node.
      - A second run downloads only what is missing or corrupt.
    author:
      - k8n contributors
    options:
      bundle_dir:
        description:
          - Bundle directory. It is created if missing.
        type: str
        required: true
        version_added: 0.1.0
      bundle_machines:
        description:
          - CPU architectures of the hosts, as printed by C(uname -m). Include the control node's architecture.
        type: list
        elements: str
        default: [x86_64]
        version_added: 0.1.0
      bundle_kubespray_source:
        description:
          - URL or path of Kubespray's git repository. If empty, that of the installed Kubespray, or GitHub.
        type: str
        default: ""
        version_added: 0.1.0

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - Kubespray deletes the namespace of cert-manager and its Secrets in every run. ``apply`` skips that task. ``deploy``,
    ``up`` and ``kubespray`` refuse to run it on an existing namespace, unless ``k8n_confirm`` lists
    ``cert_manager_namespace``.

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - preflight, verify, plan - a program beside the inventory, such as ``kubectl``, is no longer searched for variables,
    which took seconds in each run.
  - preflight - for a cluster that is written down, ``kubernetes_version_differs`` names ``k8n.cluster.plan`` as the way
    to upgrade, which takes a snapshot first.
  - audit - ``K8N_COMPILED_TEMPLATES=false`` and ``K8N_CLEANED_FACTS=false`` switch these speed-ups off there, too.
  - progress callback - with ansible-core 2.21 the live line counts a task's tries from 1, as with earlier ones.

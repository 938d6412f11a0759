---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - apply, maintain - a wave no longer takes more pods than a PodDisruptionBudget allows if they cannot start on another
    node. Its drains waited for each other until they timed out. DaemonSets and pods that are not evicted count too.
  - maintain - a resume splits a wave whose drains block each other, or that exceeds ``k8n_maintain_max_unavailable``.

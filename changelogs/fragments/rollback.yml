---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
major_changes:
  - apply - a changed setting reaches one host first, then the others in waves, with a health check and a workload test
    after each. If a check or Kubespray fails, the files and API objects are rolled back, and the last screen has the
    component's own error. ``-e k8n_rollback=false`` keeps the failed state.
minor_changes:
  - apply - a new policy of the kubelet's CPU or memory manager drains each node and deletes its checkpoint file.
  - apply - an upgrade stops at the first host whose kubelet or static pods do not stay up.
  - deploy - warns that changed settings have no rollback there.
  - plan - says which steps cannot be rolled back.
bugfixes:
  - apply - fails if an earlier apply is unfinished and the cluster is unhealthy, even if no step is left.
  - plan - removing a setting whose apply has failed plans its reversal.

# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - plan - each changed setting shows its old value, new value and source; secrets show as changed.
    ``.k8n/settings.json`` is migrated to version 2, which earlier releases cannot read.
  - plan, apply, deploy, kubespray - a change on which stored data or access depends, such as switching encryption at
    rest off, is refused until ``k8n_confirm`` names it (module ``change_guard``).
  - plan, apply - ``k8n_repair`` requests a step that repairs drift, and ``k8n_accept_budgets`` accepts named
    PodDisruptionBudgets.
  - plan - the outcome is written to ``.k8n/plan-result.json`` for CI jobs.
bugfixes:
  - plan - an unhealthy or drifted cluster is reported with its findings instead of "nothing to do".
  - plan - the drain forecast follows the eviction API and Kubespray's drain variables.

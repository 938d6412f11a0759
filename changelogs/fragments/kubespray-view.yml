---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - all playbooks - ``group_vars/k8s_cluster`` now applies if the inventory has no ``k8s_cluster`` group, as in Kubespray's sample.
    If you recorded a cluster with such an inventory, run ``adopt`` again, or ``plan`` reports these variables as changed.

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - A playbook that does not read ``k8n_dir``, ``k8n_nodes`` or ``k8n_hosts`` refuses them as extra variables, unless
    they name the whole active cluster. ``reset -e k8n_dir=staging`` used to reset the activated cluster.

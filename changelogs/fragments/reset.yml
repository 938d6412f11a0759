---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - reset - new playbook that takes a whole cluster off its hosts once somebody has typed its name, and forgets what it
    was made with (module ``cluster_reset``, variable ``k8n_reset``).
  - apply - asks for the name of the cluster too, before it carries out a plan that resets a host.

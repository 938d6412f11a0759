---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - preflight - ``boolean_as_text`` names a variable that Kubespray takes as a condition and that is given as a text, as
    by ``-e drain_nodes=false``. That counts as true, and ends the task from ansible-core 2.19 on.

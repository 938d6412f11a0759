---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - verify - if a system pod has just started, for example after a reboot or an interrupted restore,
    ``system_pod_not_running`` says so and prints the command that waits for it.

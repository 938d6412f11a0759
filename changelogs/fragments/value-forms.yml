---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - preflight - do not require the ``ipip`` kernel module if kube-router's overlay is off.
  - preflight - read inline ``!vault`` strings in Kubespray's settings with ansible-core 2.18 and older.

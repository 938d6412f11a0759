---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
web:
  hosts:
    web1:
      ansible_host: 10.10.1.21

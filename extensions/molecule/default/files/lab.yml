# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Freshly installed container hosts for the molecule scenario with default variables. One has an outdated hostname.
name: molecule
hosts:
  - {name: d1, address: 10.91.1.11}
  - {name: d2, address: 10.91.1.12, faults: [wrong_hostname]}

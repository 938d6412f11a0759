# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The container hosts for the molecule scenario with non-default variables. Two faults are built in: an SSH user without
# sudo, and a sudo that takes 20 s.
name: molecule
hosts:
  - {name: a1, address: 10.91.2.11, faults: [no_sudo, wrong_hostname]}
  - {name: a2.molecule.test, address: 10.91.2.12, faults: [slow_sudo]}

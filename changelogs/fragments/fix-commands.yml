---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    preflight, verify, plan - the commands of a fix are printed unwrapped on lines of their own, with where and as
    whom to run them. Problems and JSON reports also list them in the new key ``commands``. ``fix`` still contains the
    complete fix, and can now span several lines.
  - >-
    Input and installation errors print their commands on separate lines too (in roles, with the module
    ``fail_with_fix``). Playbook commands on the terminal repeat the inventory, vault and user options of the run.

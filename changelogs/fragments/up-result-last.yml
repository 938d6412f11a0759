---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - up - the result, the cause of a failure and the next command are printed after Ansible's recap.
    An imported ``up``, or one with another stdout callback, still prints them from its tasks.

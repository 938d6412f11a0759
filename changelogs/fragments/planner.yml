# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - plan, upgrade_path - say that a snapshot restores only data and does not undo an etcd upgrade.
  - batches, merge - report why ``batches.json`` cannot be read, and never replace an unreadable one. A newer
    ``answers.json`` stops the run. Repeating a single batch keeps a copy of a damaged one.

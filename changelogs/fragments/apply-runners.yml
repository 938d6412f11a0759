---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - apply - with ``-e k8n_batch_runners=...``, other machines add and upgrade the workers, over SSH or Receptor.
    ``serial`` holds across them, and the batch of a lost runner is fenced before it runs again.

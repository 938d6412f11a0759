---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - run_batches - new playbook that runs the batches on other machines with ``ansible-runner`` and merges their reports.
    A machine that is lost gives its batch back, and a second run does what is missing (module ``batch_runs``).
    The batches of an audit share their facts by redis or by a folder on a share.

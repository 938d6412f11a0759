---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - init and up - ``k8n_workers`` gives a dedicated control plane.
  - plan - writes ``reports/plan.md`` for a pull request.
  - snapshot - ``k8n_snapshot_upload`` hands an encrypted snapshot to your upload command. With
    ``k8n_snapshot_identity``, the run fails if that key cannot decrypt the new snapshot.

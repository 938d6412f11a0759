# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - snapshot - new playbook that takes a snapshot of etcd, restores it into a second etcd to count its keys, and keeps
    it with the certificates on the control node (module ``etcd_snapshot``).
  - snapshot - ``k8n_snapshots_kept`` says how many stay. An upgrade deletes none.
  - snapshot - keeps the keys of Kubernetes also where etcd has hosts of its own.

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - snapshot - an archive has a manifest with checksums. With dedicated etcd hosts it also holds the Kubernetes keys,
    which were stored in ``TIME.pki``.
  - snapshot - ``k8n_snapshot_dir`` selects the directory, and ``k8n_snapshot_recipients`` encrypts with age.
  - verify - warns if the newest snapshot is older than ``k8n_snapshot_max_age_hours``.
  - plan, apply - support snapshots, restores, upgrades and setting changes with kubeadm-managed etcd.
  - restore - new playbook that restores a named snapshot, on installed or blank control plane hosts.
bugfixes:
  - apply - restoring a snapshot twice no longer repeats etcd revisions, which could make watches miss changes.
  - snapshot, verify, renew - find the certificates if only ``etcd_config_dir`` or ``kube_config_dir`` is set.
  - apply - checks a snapshot and the free disk space before a restore stops etcd.
  - apply - uploads the certificates that a new worker downloads if kubeadm manages etcd.

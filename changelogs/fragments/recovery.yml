---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - "``verify``, ``preflight``, ``deploy``, ``plan``, ``maintain`` and ``restore`` share one diagnosis of lost hosts,
    with one next action. It replaces the findings that it explains (check ``cluster_needs_recovery``)."
  - "``plan`` and ``apply`` bring back a host that was reinstalled under the same name, and an etcd member with a
    damaged database."
  - "``restore`` accepts ``k8n_snapshot=latest``. With ``k8n_restore_data=false`` it restores only keys. It can put
    back a replaced etcd CA, rebuild blank etcd hosts, and create new Kubernetes keys if no snapshot has them."
  - Snapshots include the inventory, settings and state files, which the new playbook ``unpack`` writes on a new control
    node. ``up`` ends with a snapshot, and ``k8n_snapshot_hosts`` keeps copies on other hosts.
  - "``verify`` has the new checks ``referenced_file_missing``, ``snapshot_missing`` and ``snapshot_single_copy``."
bugfixes:
  - No playbook starts Kubespray if it would replace a CA, a key or the etcd cluster of existing hosts.
  - A rebuild of the control plane keeps the data of surviving etcd members. To return to the snapshot's data, restore
    it again afterwards.
  - Automatic snapshots are named ``TIME.auto.tar.gz`` and no longer rotate out scheduled ones, or the one from before
    an unfinished change. Snapshots without Kubernetes keys are named ``TIME.nokeys.tar.gz``.
  - A snapshot no longer needs etcd quorum.
  - A restore stops the API servers first, replaces a damaged database, checks the encryption key, clears stored alarms,
    and restarts pods whose address records it lost. With piped output, its warning comes first.
  - A run that is ended by a signal leaves no keys of a snapshot in ``local_tmp``.
  - An obsolete record of a rebuild or of maintenance no longer blocks or shortens a later run.

# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
release_summary: |
  What you must do:

  - In each cluster directory, run ``controller``, ``init`` and ``verify`` as ``docs/upgrade.md`` describes, and commit
    the result with the new ``kubespray.cfg``. The directory keeps its Kubespray release, and its snapshots still
    restore. With a bastion, ``init`` needs ``k8n_trust_host_keys`` or ``k8n_known_hosts``.
  - Before that commit, encrypt each variable file that has ``vault`` in its name, because git now takes it.
  - If an earlier release has adopted manual edits, run ``adopt`` again before you upgrade Kubespray.
  - Give every clone and CI job the same ``.k8n/key.json``.
  - In scripts, replace ``cluster.local`` with the name of the cluster directory in ``k8n_reset``,
    ``k8n_restore_cluster`` and the kubeconfig's context.
  - A job that runs ``deploy``, ``up`` or ``site.yml`` on an existing cluster now needs a saved plan or
    ``k8n_auto_approve``.
  - Delete the logs of first deployments, which have kubeadm's bootstrap token and certificate key.
  - Read "Breaking Changes" and "Removed Features" below if you call modules or lookups, or set ``k8n_checks``.

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
breaking_changes:
  - >-
    A first installation encrypts Secrets, and writes that choice to ``group_vars/all/00-encryption.yml``. If that file
    cannot be written, or to opt out, set ``kube_encrypt_secret_data`` yourself. Existing clusters do not change.
  - >-
    Certificates are due 120 days before they expire, and ``maintain`` renews them too. If they are valid for less than
    a year, lower ``certificate_days`` in ``k8n_thresholds``.
  - >-
    snapshot - deletes the unencrypted snapshots that Kubespray leaves in ``/var/backups/etcd-*``, except for a recent
    one. To keep them, set ``etcd_backup_retention_count: -1``.
  - >-
    snapshot - does not create ``k8n_snapshot_dir`` in an empty directory, or use it below a mount point of
    ``/etc/fstab`` that is not mounted. Mount the share, or create the directory yourself.
  - >-
    init - ``ansible.cfg`` is the same on every machine, with at most 20 forks. Run ``init`` once and commit the result.
    A clone then needs only ``controller``. Raise ``forks`` if preflight advises it.
minor_changes:
  - init and up - ``k8n_workers`` gives a dedicated control plane, ``k8n_api_address`` one address for all API servers,
    and ``k8n_profile=hardened`` hardening settings. See ``docs/production.md``.
  - The playbook ``kubeconfig`` issues and revokes personal kubeconfigs.
  - plan - writes ``reports/plan.md`` for a pull request. ``examples/pull-requests`` has a workflow that uses it.
  - plan - enabling encryption is a step of its own, so that the other settings keep their rollback.
  - snapshot - ``k8n_snapshot_upload`` hands an encrypted snapshot to your upload command. With
    ``k8n_snapshot_identity``, the run fails if that key cannot decrypt the new snapshot.
  - verify - ends with six lines of status, checks kube-vip's address and the security settings of the running
    components, and warns if the last snapshot is more than 26 hours old. The hosts record that snapshot for all clones.
  - preflight - warns if several API servers have no shared address.
  - maintain - the plan lists the pending packages.
bugfixes:
  - preflight - blocks if kubelet-csr-approver cannot resolve a node's name, or if a new cluster's kube-vip address is
    in use. It no longer asks for ``loadbalancer_apiserver`` beside kube-vip, or reports one unreachable load balancer
    twice.
  - A clone that lacks a colleague's node is told to pull, not to delete the node.
  - plan - the lines of Kubespray's sample are not listed under "Secrets not compared".
  - The summary of a run does not count localhost as a host, or advise repeating a refused plan.

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    apply, deploy, restore - end with a snapshot of the changed cluster. ``k8n_snapshot_after_change: false`` skips it.
  - verify - ``snapshot_cannot_rebuild`` warns if the newest snapshot lacks the live keys, hosts, versions or settings.
  - snapshot - include variable files, inventory directories, playbooks and roles, and name what is left out.
bugfixes:
  - >-
    apply - encrypting existing Secrets no longer copies their data into ``last-applied-configuration``. If you enabled
    encryption with 0.3.0, run ``kubectl apply set-last-applied -f MANIFEST`` for each Secret that an application fills
    in, before you or Kubespray apply that manifest again.
  - apply - keep add-ons, files, lines and labels that another tool manages or that were edited, and record the change.
  - plan - switching off kube-vip needs ``k8n_confirm`` while it serves the API address or Services.
  - plan - never recommend Kubespray's ``recover_control_plane.yml``.
  - deploy, apply - require ``k8n_confirm`` before Kubespray deletes the data of a container runtime on a new host, or
    removes packages that depend on runc.
  - restore - refuse an encryption key or a Kubernetes version that does not match the etcd data that is kept.
  - restore - a rebuild fetches ``artifacts/admin.conf``, which a new control node lacks.
  - A CA file with a chain, a bundle or a renewed certificate no longer counts as another cluster's.
  - The options of ``up`` no longer stop other playbooks, unless ignoring them could change the wrong hosts.
  - ip_list - read the lists again that 0.2.0 read correctly. A doubtful column or output is a warning.

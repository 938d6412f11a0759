---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - verify - in a cluster directory it writes down what a cluster was made with, in ``.k8n/deployed.json``, once nothing
    blocks (module ``cluster_record``). The inventory ``ip_list`` keeps to the control plane and the etcd members when
    addresses come, go or are sorted.
  - adopt - new playbook that writes that file for a cluster that was made, changed or upgraded by hand, with any
    inventory. It writes nothing while anything blocks.
  - preflight, deploy, verify - they block where the inventory disagrees with the live cluster or with that file
    (``cluster_member_moved``, ``control_plane_left``, ``cluster_setting_changed``, ``kubernetes_version_differs``,
    ``kubespray_changed``, module ``deployed_check``). So does a new ``etcd_data_dir``, with which Kubespray would start
    etcd without its data.

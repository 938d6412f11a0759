---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - plan - where members of etcd or control plane hosts do not answer, it says whether Kubespray's
    ``recover_control_plane.yml`` would help or delete the data that is left.
  - plan, apply - they bring back members of etcd that have lost their data, from the others, from the last one that is
    left or from a snapshot (playbooks ``etcd_rejoin`` and ``etcd_restore``, module ``etcd_recovery``).
  - plan, apply - the first control plane host can leave (playbook and module ``api_endpoint``).
  - plan, apply - of three or more members of etcd one at a time gets a new minor release, so that the API goes on.
  - renew - it lets kubelets in again whose certificates have ended while their hosts were off (module
    ``kubelet_login``), and ``plan`` has a step for such a cluster.

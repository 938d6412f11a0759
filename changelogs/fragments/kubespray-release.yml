---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
major_changes:
  - New clusters get Kubespray's branch ``release-2.32`` at commit ``dbaabc563``, with Kubernetes 1.36 and
    ansible-core 2.19. Existing cluster directories keep their release.
  - The new file ``kubespray.cfg`` in the cluster directory holds the release, its commit, its source and the version
    of ansible-core. ``controller`` and ``init`` write and read it, so an upgrade is a one-line change in git.
breaking_changes:
  - Run ``controller`` and ``init`` in each cluster directory, and commit the ``kubespray.cfg`` that they write. From
    then on ``plan``, ``apply``, ``converge`` and the other playbooks that run Kubespray refuse another installed
    release. If you install Kubespray yourself, change ``release`` in that file when you upgrade.
  - controller and init - without ``kubespray_version``, they keep the release of the directory. To upgrade, edit
    ``kubespray.cfg`` or pass ``kubespray_version``. To create a cluster with the former default, pass
    ``kubespray_version=v2.31.0``.
  - controller and init - ``kubespray_version=BRANCH@COMMIT`` installs that commit even if the branch has moved on. To
    be stopped when a name moves, pin a tag.
  - Kubespray v2.29 is no longer tested. Upgrade such a cluster to v2.30.0.
minor_changes:
  - up - installs the default release without a prompt if there is no Kubespray, so it needs no ``kubespray_version``.
bugfixes:
  - up - chooses the kube-proxy mode for the real version of a Kubespray directory or branch, and a retry no longer
    switches from iptables to nftables.
  - Kubespray's ``kubeadm reset`` after a failed or interrupted control plane join no longer runs on a member of a
    standalone etcd, whose data it deleted. If the join cannot be retried, preflight prints a reset that keeps etcd.

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""How many tasks Kubespray's plays include while they run, on top of those that are known before.

Most are loops over what there is to download, which depend on variables and facts: only a run tells. These are the
numbers of Kubespray v2.31.0 with containerd and flannel, for users who have no run of their own.
"""

from __future__ import annotations

# In its source: 79 for the container engine, 12 for each file and 26 for each image that is downloaded.
INCLUDED = {
    # As seen in a first installation of three hosts.
    "Bootstrap hosts for Ansible": 6,
    "Prepare for etcd install": 439,
    "Install etcd": 74,
    "Install the control plane": 11,
    "Invoke kubeadm and install a CNI": 8,
    # scale: 7 files and 5 images, and the certificates of etcd's clients.
    "Target only workers to get kubelet installed and checking in on any new nodes(engine)": 321,
    "Target only workers to get kubelet installed and checking in on any new nodes(network)": 8,
    # upgrade_cluster, for one batch of hosts: 10 files and 9 images; the engine, and kubeadm's upgrade.
    "Prepare nodes for upgrade": 360,
    "Handle upgrades to control plane components first to maintain backwards compat.": 90,
    "Finally handle worker upgrades, based on given batch size": 79,
}
# With skip_downloads, only the container engine's tasks remain.
WITHOUT_DOWNLOADS = {
    "Prepare for etcd install": 79,
    "Target only workers to get kubelet installed and checking in on any new nodes(engine)": 107,
    "Prepare nodes for upgrade": 0,
}

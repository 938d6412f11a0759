# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Estimates of how many tasks Kubespray's plays include dynamically.

Most come from loops over the downloads, which depend on variables and facts. These numbers are for Kubespray v2.31.0
with containerd and flannel, and are used until the user has a recorded run.
"""

from __future__ import annotations

# Counted in Kubespray's source: 79 tasks for the container engine, 12 per downloaded file and 26 per image.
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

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

# By play name, how many tasks the play includes dynamically. Most figures are counted in Kubespray's source: 79 tasks
# for the container engine, 12 per downloaded file and 26 per image.
INCLUDED = {
    # Plays of Kubespray's cluster playbook, counted in a first installation of three hosts.
    "Bootstrap hosts for Ansible": 6,
    "Prepare for etcd install": 439,
    "Install etcd": 74,
    "Install the control plane": 11,
    "Invoke kubeadm and install a CNI": 8,
    # Plays of Kubespray's scale playbook. They download 7 files and 5 images, and handle etcd client certificates.
    "Target only workers to get kubelet installed and checking in on any new nodes(engine)": 321,
    "Target only workers to get kubelet installed and checking in on any new nodes(network)": 8,
    # Plays of Kubespray's upgrade_cluster playbook, for one batch of hosts. They download 10 files and 9 images, and
    # include the tasks for the container engine and for kubeadm upgrade.
    "Prepare nodes for upgrade": 360,
    "Handle upgrades to control plane components first to maintain backwards compat.": 90,
    "Finally handle worker upgrades, based on given batch size": 79,
}
# Lower task counts that replace those in INCLUDED if skip_downloads is set: only the container engine's tasks remain.
WITHOUT_DOWNLOADS = {
    "Prepare for etcd install": 79,
    "Target only workers to get kubelet installed and checking in on any new nodes(engine)": 107,
    "Prepare nodes for upgrade": 0,
}

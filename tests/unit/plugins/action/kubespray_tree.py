# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A fake Kubespray collection with two kubelet settings."""

from __future__ import annotations

from pathlib import Path

_FILES = {
    "playbooks/cluster.yml": "- {hosts: all, roles: [{role: kubernetes/node, tags: node}]}",
    "roles/kubespray_defaults/defaults/main/main.yml": "kubelet_max_pods: 110\nkubelet_password: x\n",
    "roles/kubernetes/node/templates/kubelet.j2": "{{ kubelet_max_pods }} {{ kubelet_password }}",
}


def install(folder: Path) -> None:
    """Install the fake Kubespray under `folder`, where isolated_ansible.py looks for collections first."""
    for name, text in _FILES.items():
        path = folder / "collections/ansible_collections/kubernetes_sigs/kubespray" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)

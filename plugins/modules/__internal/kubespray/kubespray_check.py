# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kubespray_check
short_description: Check that the installed Kubespray can run with this command line (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Finds the installed collection C(kubernetes_sigs.kubespray) and reads its version, supported ansible-core
    versions, and required collections and Python libraries.
  - Warns if that version is newer than the newest tested release.
  - Checks that the waivers of Kubespray's own checks, in the variable C(k8n_waivers), are well-formed and have not
    expired.
  - Checks that C(k8n_playbook), if set, is an extra variable, because it has no effect otherwise.
  - Checks that localhost is not in the inventory, because Kubespray's run-once checks would then run on localhost.
  - Runs the checks of C(k8n.cluster.inventory_check). Also checks that C(--limit) matches a cluster host and that
    become is enabled for every cluster host.
  - Reports all errors together, with the commands that fix them. Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  read_only:
    description: Whether the playbook changes no host. Extra variables that name other hosts then cause only a warning.
    type: bool
    default: false
    version_added: 0.4.0
  converge:
    description: Whether the playbook is C(converge), which needs no C(-b) and cannot run in part.
    type: bool
    default: false
    version_added: 0.5.0
  operation:
    description: Also check that Kubespray has the roles, files, tags and variables that this operation needs.
    type: str
    default: ""
    choices: ["", deploy, restore]
    version_added: 0.5.0
"""

EXAMPLES = r"""
- name: Stop before any host is changed if Kubespray cannot run
  k8n.cluster.kubespray_check:
  run_once: true
"""

RETURN = r"""
kubespray_version:
  description: The version of the installed Kubespray.
  type: str
  returned: success
  sample: 2.31.0
kubespray_path:
  description: The installation directory.
  type: str
  returned: success
  sample: /home/me/.ansible/collections/ansible_collections/kubernetes_sigs/kubespray
ansible_core_window:
  description: The supported ansible-core versions, as a version specifier.
  type: str
  returned: success
  sample: ">=2.18.0,<2.19.0"
"""

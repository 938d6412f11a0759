# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_up
short_description: Select the cluster directory and Kubespray version for up (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - The first step of the playbook C(k8n.cluster.up). It checks the command line and prompts for missing input. If
    there is no terminal or E(CI) is set, it fails instead and names the variable to set.
  - Before a first installation of Kubespray, it checks that a compatible Python is installed or may be downloaded.
  - Runs on the control node, contacts no host and writes nothing.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  path:
    description:
      - The cluster directory. A relative path is resolved from the working directory of ansible-playbook.
      - Defaults to C(./cluster), unless the working directory is already a cluster directory.
    type: str
    default: ""
  nodes:
    description: The hosts, in the format of the C(nodes) option of C(k8n.cluster.cluster_inputs).
    type: raw
  kubespray_version:
    description:
      - A tag or branch of Kubespray, the path of a checkout, or V(installed).
      - If empty, the release of the directory is used, then the installed Kubespray, then the default release.
    type: str
    default: ""
  python:
    description: The Python for Kubespray's virtual environment. If empty, all installed ones are considered.
    type: str
    default: ""
    version_added: 0.5.0
  download_python:
    description: Whether a Python may be downloaded without a prompt, if no installed one is compatible.
    type: bool
    default: false
    version_added: 0.5.0
"""

EXAMPLES = r"""
- name: Select the directory and Kubespray version
  k8n.cluster.cluster_up:
    path: prod
    nodes: 10.10.1.2-4,10.20.1.3
  register: up
"""

RETURN = r"""
path:
  description: The absolute path of the cluster directory.
  type: str
  returned: success
  sample: /home/me/prod
nodes:
  description: The hosts from O(nodes) or the prompt. Empty if the directory's existing inventory is used.
  type: raw
  returned: success
  sample: 10.10.1.2-4,10.20.1.3
controller:
  description: Whether Kubespray must be installed into the directory first.
  type: bool
  returned: success
download_python:
  description: Whether a download of Python is allowed, by O(download_python) or at the prompt.
  type: bool
  returned: success
  version_added: 0.5.0
new:
  description: Whether the directory has neither its own Kubespray nor a deployed cluster.
  type: bool
  returned: success
  version_added: 0.4.0
command:
  description: The command that continues the deployment, without values that look like secrets.
  type: str
  returned: success
  sample: ansible-playbook /home/me/prod/site.yml -u admin -b
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: controller_python
short_description: Select a Python interpreter for a Kubespray release (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Reads the required ansible-core version from Kubespray's files, and selects a Python interpreter that supports it
    and can create a virtual environment. The system Python is preferred, then the newest version.
  - Searches C(/usr/bin), E(PATH), C(~/.pyenv) and C(~/.local) (uv), and also considers the running interpreter.
  - If no interpreter is suitable, it fails and reports the versions found, the version required and what to install.
    With O(directory), it first offers to download one with uv, except in check mode.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  path:
    description: Path of a Kubespray checkout or installed collection.
    type: path
    required: true
  python:
    description: Consider only this interpreter. If empty, all interpreters found are considered.
    type: path
    default: ""
  directory:
    description: The cluster directory. Its C(.k8n/python) is searched too, and receives a download.
    type: path
    version_added: 0.5.0
  download:
    description: Whether to download without a prompt. Nothing is downloaded if O(python) is set.
    type: bool
    default: false
    version_added: 0.5.0
  lock_file:
    description: A file of pinned requirements with hashes. If uv is not in E(PATH), the file must list it.
    type: str
    default: ""
    version_added: 0.5.0
  wheelhouse:
    description: A directory of wheels, from which uv is installed if it is not in E(PATH).
    type: str
    default: ""
    version_added: 0.5.0
  ansible_core:
    description: The version of ansible-core to require, if this Kubespray supports it.
    type: str
    default: ""
  proxy:
    description: The proxy for pip and uv, as C(http://[USER:PASSWORD@]HOST:PORT).
    type: str
    default: ""
    version_added: 0.5.0
"""

EXAMPLES = r"""
- name: Select a Python interpreter for Kubespray
  k8n.cluster.controller_python:
    path: /home/me/kubespray
  register: chosen
"""

RETURN = r"""
python:
  description: The selected interpreter. For a virtual environment, its base interpreter is returned.
  type: str
  returned: success
  sample: /usr/bin/python3.11
python_version:
  description: The version number.
  type: str
  returned: success
  sample: 3.11.2
kubespray_version:
  description: The version in Kubespray's metadata.
  type: str
  returned: success
  sample: 2.31.0
requirements:
  description: The requirement for O(ansible_core), if there is one.
  type: list
  elements: str
  returned: success
  sample: [ansible-core==2.19.15]
ansible_core_window:
  description: The ansible-core versions that Kubespray supports, as a version specifier.
  type: str
  returned: success
  sample: ">=2.18.0,<2.19.0"
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: controller_folders
short_description: Create or clean up the directories of a Kubespray installation (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Creates a cluster directory that only its owner can access, and a release directory inside it. The release
    directory must not exist yet, and is marked as belonging to this run.
  - Cleanup removes the release directory only if this run created it, along with empty parent directories that this
    run created. Files that others added outside the release directory are kept.
  - Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  directory:
    description: The cluster directory.
    type: path
    required: true
  release:
    description: The C(release) directory returned by C(k8n.cluster.controller_plan).
    type: path
    required: true
  made:
    description: For O(state=absent), the directories that an earlier task of this run returned in RV(made).
    type: list
    elements: path
    default: []
  state:
    description: Whether to create or remove the directories.
    type: str
    choices: [present, absent]
    default: present
"""

EXAMPLES = r"""
- name: Create the directories
  k8n.cluster.controller_folders:
    directory: /srv/prod
    release: /srv/prod/.k8n/controller/2.31.0-0a1b2c3d
  register: folders

- name: Remove the directories
  k8n.cluster.controller_folders:
    directory: /srv/prod
    release: /srv/prod/.k8n/controller/2.31.0-0a1b2c3d
    made: "{{ folders.made }}"
    state: absent
"""

RETURN = r"""
made:
  description: The created directories, parents first.
  type: list
  elements: str
  returned: with O(state=present)
  sample: [/srv/prod, /srv/prod/.k8n, /srv/prod/.k8n/controller, /srv/prod/.k8n/controller/2.31.0-0a1b2c3d]
removed:
  description: The directories that were removed.
  type: list
  elements: str
  returned: with O(state=absent)
  sample: [/srv/prod/.k8n/controller/2.31.0-0a1b2c3d]
"""

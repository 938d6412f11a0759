# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: controller_plan
short_description: Plan the installation of Kubespray into a cluster directory (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Locks the directory's installations for this run, and fails if another run holds the lock. No lock is taken in
    check mode.
  - Resolves the requested Kubespray version, and returns its installation directory and whether a complete
    installation exists. The role P(k8n.cluster.controller#role) performs the installation.
  - If no installed Python is compatible, it asks whether to download one, and fails without a terminal. For a branch
    such as C(master), C(k8n.cluster.controller_python) does so after the clone.
  - Reports all errors together. Runs on the control node and changes nothing. It queries the git repository for a tag
    or branch, unless the tag or the pinned commit is already installed.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  directory:
    description: The cluster directory. An empty string is reported together with any other input errors.
    type: str
    required: true
  version:
    description:
      - A tag or branch of Kubespray's repository, a directory, or V(installed).
      - If empty, the release of the cluster directory is used, or for a new cluster the default release.
    type: str
    default: ""
  source:
    description: URL or path of Kubespray's git repository. If empty, that of the cluster directory, or GitHub.
    type: str
    default: ""
  python:
    description: Python for the virtual environment, as a path or a name in E(PATH). If empty, an interpreter is
      selected automatically.
    type: str
    default: ""
  lock_file:
    description: A file of pinned requirements with hashes.
    type: str
    default: ""
  wheelhouse:
    description: A directory of wheels.
    type: str
    default: ""
  proxy:
    description: The proxy for git, as C(http://[USER:PASSWORD@]HOST:PORT).
    type: str
    default: ""
  ara:
    description: Whether to also install ARA.
    type: bool
    default: false
  download_python:
    description: Whether a Python may be downloaded without a prompt, if no installed one is compatible.
    type: bool
    default: false
    version_added: 0.5.0
"""

EXAMPLES = r"""
- name: Plan the installation
  k8n.cluster.controller_plan:
    directory: prod
    version: v2.31.0
  register: plan
"""

RETURN = r"""
directory:
  description: The cluster directory's absolute path.
  type: str
  returned: success
  sample: /home/me/prod
origin:
  description: The resolved Kubespray source.
  type: dict
  returned: success
  contains:
    kind:
      description: V(tag), V(branch), V(path) or V(installed).
      type: str
      sample: tag
    version:
      description: The name of the tag or branch, otherwise the version in the collection's metadata.
      type: str
      sample: v2.31.0
    place:
      description: The repository or the directory.
      type: str
      sample: https://github.com/kubernetes-sigs/kubespray.git
    identity:
      description: The commit, otherwise a digest of the directory's content.
      type: str
      sample: 8f4ac1e0b5ba0e8f6d8f6a8c0a4f1f1c5f1d7a31
repository:
  description: The repository location to pass to git.
  type: str
  returned: success
  sample: https://github.com/kubernetes-sigs/kubespray.git
own_collection:
  description: The directory of the running copy of this collection.
  type: str
  returned: success
  sample: /home/me/.ansible/collections/ansible_collections/k8n/cluster
digest:
  description: SHA-256 of all installation inputs.
  type: str
  returned: success
  sample: 4a7f3c0e6a9b
release:
  description: The installation directory.
  type: str
  returned: success
  sample: /home/me/prod/.k8n/controller/v2.31.0-4a7f3c0e
ready:
  description: Whether the installation exists and meets Kubespray's requirements.
  type: bool
  returned: success
  sample: false
python:
  description: Path of the requested Python interpreter, or an empty string.
  type: str
  returned: success
  sample: /usr/bin/python3.12
download_python:
  description: Whether a download of Python is allowed, by O(download_python) or at the prompt.
  type: bool
  returned: success
  version_added: 0.5.0
lock_file:
  description: Absolute path of the lock file, or an empty string.
  type: str
  returned: success
  sample: ""
wheelhouse:
  description: Absolute path of the directory of wheels, or an empty string.
  type: str
  returned: success
  sample: ""
requirements:
  description: Packages installed in addition to Kubespray's C(requirements.txt).
  type: list
  elements: str
  returned: success
  sample: [distlib]
ansible_core:
  description: The version of ansible-core in C(kubespray.cfg), or an empty string if another input decides.
  type: str
  returned: success
  sample: 2.19.15
half_made:
  description: Directories left behind by interrupted runs.
  type: list
  elements: str
  returned: success
  sample: []
first_missing:
  description:
    - Deprecated, and will be removed in version 1.0.0. Use C(k8n.cluster.controller_folders).
    - The topmost directory of the installation path that does not exist yet, or an empty string.
  type: str
  returned: success
  sample: /home/me/prod
obsolete:
  description: Installations to remove once the new one is active. The currently active installation is never
    included.
  type: list
  elements: str
  returned: success
  sample: []
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_directory
short_description: Create or update a cluster directory (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Writes the given files and Kubespray's sample C(group_vars) to a directory. Either all files are written or none.
  - Checksums of the written files are recorded in C(.k8n/init.json). Files that you have since changed, deleted or
    added are left alone and listed in a table. Unmodified sample files that a new Kubespray version no longer ships
    are removed.
  - Kubespray's variable names are also recorded. Variables that a new Kubespray version no longer uses are listed,
    with their locations in C(group_vars), C(host_vars) and the inventory, and their likely replacements.
  - The directory and its contents are readable only by their owner. Existing files and directories keep their mode.
  - Runs on the control node. Use it through the role P(k8n.cluster.init#role).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    details: []
  diff_mode:
    support: full
    details: The diff also covers files that are left alone.
options:
  inventory_before:
    description: The checksum that the inventory must still have; empty if it must not exist.
    type: str
    version_added: 0.6.0
  path:
    description: The cluster directory. It is created if missing.
    type: str
    required: true
  files:
    description: The files to write in addition to Kubespray's sample, as a mapping of relative paths to contents.
    type: dict
    required: true
  kubespray:
    description:
      - Path of a Kubespray checkout that contains C(inventory/sample).
      - If omitted, the directory's C(group_vars) are not changed.
    type: path
  release:
    description:
      - The C(kubespray_release) that C(k8n.cluster.cluster_inputs) returned.
      - It is written to C(kubespray.cfg) if that file is missing, or selects another version than the sample has.
    type: dict
    default: {release: ""}
  fetch:
    description: Whether to fetch O(release) for its sample, instead of using O(kubespray).
    type: bool
    default: false
  known_hosts:
    description: The C(content) returned by C(k8n.cluster.host_keys), for the known_hosts file. This file is
      always written.
    type: str
    required: true
  folders:
    description: Subdirectories to create.
    type: list
    elements: str
    default: []
  overwrite:
    description: Files to overwrite even if they were modified. The old file is kept as C(FILE.DATE~).
    type: list
    elements: str
    default: []
  hosts:
    description: Number of cluster hosts, shown in the final summary.
    type: int
    required: true
  unknown_hosts:
    description: Names of the hosts without a known SSH host key, shown in the final summary.
    type: list
    elements: str
    default: []
  again:
    description: Extra variables to include in the rerun command in the final summary.
    type: dict
    default: {}
  goes_on:
    description: Whether later tasks of this run connect to the hosts. If V(true), the next steps are not printed.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Create a directory with an inventory and Kubespray's sample
  k8n.cluster.cluster_directory:
    path: prod
    kubespray: ~/kubespray
    files:
      cluster.k8n.yml: |
        plugin: k8n.cluster.ip_list
        nodes: [10.10.1.2]
    known_hosts: ""
    hosts: 1
"""

RETURN = r"""
path:
  description: The absolute path of the directory.
  type: str
  returned: success
  sample: /home/me/prod
kubespray_version:
  description: The Kubespray version that the sample came from.
  type: str
  returned: success
  sample: 2.31.0
files:
  description:
    - The outcome for each file. One of V(made), V(updated), V(removed), V(replaced), V(same) and V(yours) (left
      alone).
  type: dict
  returned: success
  sample: {ansible.cfg: updated, site.yml: yours}
backups:
  description: Backups of the files listed in O(overwrite).
  type: list
  elements: str
  returned: success
  sample: ["ansible.cfg.2026-11-24@07:00:00~"]
removed_variables:
  description: Variables that were removed from Kubespray after the directory was created.
  type: list
  elements: dict
  returned: success
  contains:
    name:
      description: The variable.
      type: str
    gone_in:
      description: The Kubespray version in which the removal was detected.
      type: str
    guesses:
      description: Likely replacements, best match first.
      type: list
      elements: str
    set_in:
      description: The locations that set the variable, as FILE:LINE.
      type: list
      elements: str
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_inputs
short_description: Validate the inputs for a cluster directory (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Validates the path, nodes, Kubespray version and source, and other inputs of C(k8n.cluster.cluster_directory), and
    returns the derived settings.
  - Reports all errors together, using the variable names of the playbook C(k8n.cluster.init). Runs on the control
    node, contacts no host and writes nothing.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  path:
    description: The cluster directory. A relative path is resolved from the working directory of ansible-playbook.
    type: str
    required: true
  nodes:
    description:
      - The hosts, in the format of O(k8n.cluster.ip_list#inventory:nodes). In a string, both commas and spaces
        separate hosts. An ambiguous string is rejected.
      - If empty, the directory's existing inventory is used.
    type: raw
  kubespray_version:
    description:
      - A tag or branch of Kubespray, the path of a checkout, or V(installed).
      - Defaults to the release of the directory, otherwise V(installed).
    type: str
    default: ""
  kubespray_source:
    description: Kubespray's git repository. If empty, the public repository is used.
    type: str
    default: ""
  known_hosts:
    description: A file of SSH host keys in known_hosts format.
    type: str
    default: ""
  overwrite:
    description: The files that will be passed to the C(overwrite) option of C(k8n.cluster.cluster_directory).
    type: list
    elements: str
    default: []
  ara:
    description: Whether to record runs with ARA.
    type: bool
    default: false
  sample:
    description: Whether to return the location of Kubespray's sample. If V(false), Kubespray need not be installed.
    type: bool
    default: true
    version_added: 0.4.0
  goes_on:
    description:
      - Whether later tasks of this run connect to the hosts. If V(true), omitting existing inventory hosts from
        O(nodes) is an error instead of a warning.
    type: bool
    default: false
  control_plane:
    description:
      - Number or list of control plane hosts; see O(k8n.cluster.ip_list#inventory:control_plane).
    type: raw
  etcd:
    description:
      - Number or list of etcd members; see O(k8n.cluster.ip_list#inventory:etcd).
    type: raw
  allow_even_etcd:
    description: Whether the inventory accepts an even number of etcd members. Applies only if the inventory is written.
    type: bool
    default: false
  naming:
    description:
      - Pattern for host names; see O(k8n.cluster.ip_list#inventory:naming).
    type: str
    default: ""
  zones:
    description:
      - Zones and their networks, in the format of O(k8n.cluster.ip_list#inventory:zones) or as a string such as
        V(rack1=10.10.1.0/24,rack2=10.10.2.0/24).
    type: raw
  user:
    description:
      - SSH user (C(ansible_user)) for all hosts.
    type: str
    default: ""
  port:
    description:
      - SSH port (C(ansible_port)) for all hosts.
    type: raw
  jump_host:
    description:
      - SSH jump host; see O(k8n.cluster.ip_list#inventory:bastion).
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Validate a list of hosts
  k8n.cluster.cluster_inputs:
    path: prod
    nodes: 10.10.1.2-4,10.20.1.3
  register: inputs
"""

RETURN = r"""
inventory_before:
  description: The checksum of the present inventory, or an empty string.
  returned: success
  type: str
  version_added: 0.6.0
path:
  description: The absolute path of the cluster directory.
  type: str
  returned: success
  sample: /home/me/prod
nodes:
  description: The entries for the inventory's option C(nodes). Empty if none were given.
  type: list
  elements: raw
  returned: success
  sample: [10.10.1.2-4, 10.20.1.3]
options:
  description: The other inventory options, including those kept from an earlier run.
  type: dict
  returned: success
  sample:
    control_plane: 3
    vars:
      all:
        ansible_user: admin
hosts:
  description: Number of hosts in RV(nodes), or in the directory's existing inventory.
  type: int
  returned: success
  sample: 4
targets:
  description: The inventory hosts, excluding the control node.
  type: list
  elements: dict
  returned: success
  contains:
    name:
      description: Name of the host.
      type: str
    address:
      description: The host's C(ansible_host).
      type: str
    port:
      description: The host's SSH port.
      type: int
    local:
      description: Always V(false).
      type: bool
    jump:
      description: The jump host as an SSH destination, or an empty string.
      type: str
kubespray_path:
  description: Path of a local checkout of the requested Kubespray version. Empty if there is none.
  type: str
  returned: success
  sample: /home/me/kubespray
kubespray_release:
  description: The release of the sample, with the keys of C(kubespray.cfg).
  type: dict
  returned: success
  sample: {release: v2.32.0, source: https://github.com/kubernetes-sigs/kubespray.git, directory: "", ansible_core: ""}
kubespray_fetch:
  description: Whether that release must be fetched.
  type: bool
  returned: success
known_hosts:
  description: The absolute path of O(known_hosts). Empty if none was given.
  type: str
  returned: success
  sample: /home/me/keys
ara_callback_plugins:
  description: The directory with ARA's callback plugin. Empty without O(ara).
  type: str
  returned: success
  sample: /home/me/venv/lib/python3.11/site-packages/ara/plugins/callback
settings:
  description: Recommended Ansible settings for these hosts and this control node.
  type: dict
  returned: success
  contains:
    cores:
      description: Number of CPU cores on the control node.
      type: int
    memory_mb:
      description: Memory of the control node, in MiB.
      type: int
    forks:
      description: Number of hosts to process in parallel.
      type: int
    timeout:
      description: Seconds to wait for SSH and sudo.
      type: int
    control_persist:
      description: How long an SSH connection stays open, as a C(ControlPersist) value.
      type: str
"""

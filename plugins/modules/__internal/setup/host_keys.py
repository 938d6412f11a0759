# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: host_keys
short_description: Compute the content of a cluster's known_hosts file (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Merges an existing known_hosts file with the keys from another file and, optionally, keys scanned from unknown
    hosts, whose fingerprints are printed. It writes nothing and returns the result in RV(content).
  - Known keys are never replaced. If a scanned or supplied key differs from the known key, the module fails and lists
    each affected host, both fingerprints and the command that removes the old key.
  - Runs on the control node and scans 32 hosts at a time with C(ssh-keyscan), or 4 through a jump host. Hosts that do
    not respond within 10 seconds are reported and skipped.
  - If a host has no known key and O(trust=false), the module prints the scanned fingerprints and asks whether to
    trust them. It does not prompt in check mode, without a terminal, or if E(CI) is set.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  path:
    description: Path of the known_hosts file, which does not have to exist. Hashed host names and patterns are
      supported.
    type: path
    required: true
  hosts:
    description: The C(targets) returned by C(k8n.cluster.cluster_inputs).
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the host.
        type: str
        required: true
      address:
        description: Address or name to which ssh connects.
        type: str
        required: true
      port:
        description: The host's SSH port.
        type: int
        default: 22
      local:
        description: Whether the host is the control node, which needs no host key.
        type: bool
        default: false
      jump:
        description:
          - The jump host as an SSH destination, such as V(ssh://admin@198.51.100.7:22). The host key is scanned from
            the jump host. Empty for a direct connection.
        type: str
        default: ""
  trust:
    description:
      - Trust the keys of unknown hosts on first use. One key is kept per host, preferring Ed25519, then ECDSA, then
        RSA.
    type: bool
    default: false
  source:
    description: A file with keys to add, in the format of known_hosts.
    type: path
  goes_on:
    description: Whether later tasks of this run connect to the hosts. If V(true), the module fails if any host has no
      known key.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Find hosts that have no known key
  k8n.cluster.host_keys:
    path: prod/known_hosts
    hosts:
      - {name: node1, address: 10.10.1.2}
  register: keys
"""

RETURN = r"""
content:
  description: The content of the known_hosts file.
  type: str
  returned: success
  sample: "10.10.1.2 ssh-ed25519 AAAA..."
added:
  description: The newly trusted keys.
  type: list
  elements: dict
  returned: success
  contains:
    host:
      description: Name of the host.
      type: str
    key:
      description: The key type.
      type: str
    fingerprint:
      description: The key's fingerprint, as shown by C(ssh-keygen -l).
      type: str
unknown:
  description: Names of the hosts that have no key in RV(content).
  type: list
  elements: str
  returned: success
  sample: [node1]
"""

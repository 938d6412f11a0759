#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: hostname_check
short_description: Check a host's hostname and its resolution
version_added: 0.1.0
description:
  - Compares the hostname with the inventory name, and resolves the expected name on the host.
  - Kubespray renames each host to its inventory name without adding it to C(/etc/hosts). If a host cannot resolve its
    own name, every C(sudo) waits for DNS, for 20 seconds if a name server is down, and Ansible times out.
  - Runs as the SSH user, regardless of C(become).
extends_documentation_fragment:
  - k8n.cluster.attributes.checks
  - k8n.cluster.checks
  - k8n.cluster.checks.hostname
seealso:
  - module: k8n.cluster.sudo_check
  - module: k8n.cluster.node_probe
author:
  - The k8n maintainers (@k8n)
"""

EXAMPLES = r"""
- name: Check that hostnames match the inventory
  k8n.cluster.hostname_check:

- name: Check another name without failing
  k8n.cluster.hostname_check:
    expected: node10-1-2.example.org
    timeout: 5
    fail: false
  register: name
"""

RETURN = r"""
expected:
  description: The expected hostname.
  returned: always
  type: str
  sample: node10-1-2
kernel:
  description: The hostname in the running kernel.
  returned: always
  type: str
  sample: node10-1-2
static:
  description: The name in C(/etc/hostname), V(null) if there is none.
  returned: always
  type: str
  sample: node10-1-2
resolved:
  description:
    - The canonical name that the expected name resolves to on the host, V(null) if it does not.
  returned: always
  type: str
  sample: node10-1-2.example.org
valid:
  description:
    - Whether the expected and current names are valid Kubernetes node names (lower-case RFC 1123, at most 63
      characters).
  returned: always
  type: bool
  sample: true
matches:
  description:
    - Whether both the kernel's name and the one in C(/etc/hostname) are exactly the expected one.
  returned: always
  type: bool
  sample: true
resolves_to:
  description: The addresses that the expected name resolves to on the host.
  returned: always
  type: list
  elements: str
  sample:
    - 10.10.1.2
resolve_seconds:
  description:
    - How long it took to resolve the expected name, in seconds. O(timeout) if there was no answer
      by then.
  returned: always
  type: float
  sample: 0.001
resolved_by:
  description:
    - How the expected name is resolved.
    - V(hosts) means through C(/etc/hosts).
    - V(dns) means through another source, usually DNS.
    - V(none) means that it does not resolve.
  returned: always
  type: str
  sample: hosts
problems:
  description: The findings. Empty if there are none.
  returned: always
  type: list
  elements: dict
  contains:
    id:
      description:
        - The check id, one of V(hostname_invalid), V(hostname_mismatch),
          V(hostname_not_in_hosts) and V(hostname_fqdn_differs).
      type: str
      sample: hostname_not_in_hosts
    severity:
      description: V(block) if Kubespray would fail, otherwise V(warn).
      type: str
      sample: warn
    message:
      description: What was found and what is required.
      type: str
      sample: The name 'node1' is not in /etc/hosts; no name server answered for it within 30.0 s.
    fix:
      description: How to fix it.
      type: str
      sample: Run the playbook k8n.cluster.prepare.
    commands:
      description: The commands at the end of the fix, each with C(line), C(where), C(user) and C(purpose).
      returned: when the fix has commands
      type: list
      elements: dict
      version_added: 0.2.0
  sample: []
fix:
  description: All fixes in one string, empty if there are none.
  returned: always
  type: str
  sample: ""
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import FAIL, HOSTNAME
from ansible_collections.k8n.cluster.plugins.module_utils._hostname import HostnameCheck


def main() -> None:
    """Check the names of the host that the module runs on."""
    module = AnsibleModule(argument_spec={**HOSTNAME, **FAIL}, supports_check_mode=True)
    options = module.params
    expected = options["expected"] or os.uname().nodename
    # The action plugin of the same name evaluates the measurements.
    check = HostnameCheck(expected, options["timeout"], options["renamed"])
    module.exit_json(changed=False, measured=check.measured())


if __name__ == "__main__":
    main()

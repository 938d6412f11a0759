# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: fail_with_fix
short_description: Fail and print the commands that fix the error (building block)
version_added: 0.2.0
author:
  - The k8n maintainers (@k8n)
description:
  - Fails the task and prints each command on its own line, under a heading that names the host and user. The commands
    are printed separately because the default callback escapes line breaks and quotes in task results.
  - Runs on the control node, contacts no host and runs none of the commands.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
seealso:
  - module: ansible.builtin.fail
options:
  msg:
    description: The error message, including how to fix the error.
    type: str
    required: true
  commands:
    description: Shell command lines, with their variable parts quoted. The list can be empty.
    type: list
    elements: str
    required: true
  host:
    description: The host on which the commands should be run as root. By default, they are shown as commands for the
      current user on the control node.
    type: str
  purpose:
    description: The purpose of the commands, shown in their heading, such as V(To read the log).
    type: str
"""

EXAMPLES = r"""
- name: Stop if etcd is not running
  k8n.cluster.fail_with_fix:
    msg: etcd is not running.
    commands:
      - systemctl start etcd
    host: "{{ inventory_hostname }}"
  when: ansible_facts.services['etcd.service'].state != 'running'
"""

RETURN = r"""
msg:
  description: The message, followed by the commands.
  returned: always
  type: str
  sample: "etcd is not running.\nRun on node1 as root:\n  systemctl start etcd"
"""

#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: host_firewall
short_description: Allow cluster traffic in ufw or firewalld, and enable it
author: The k8n maintainers (@k8n)
description:
  - Adds the rules, removes those of an earlier run that no longer apply, and enables the firewall. Other rules stay.
  - Before it enables the firewall, it allows the SSH ports and starts a timer that disables the firewall again. To
    cancel the timer, call the module with O(confirm) over a new connection.
  - The role P(k8n.cluster.prepare#role) does both. It needs root, systemd, and ufw or firewalld 0.9 or later.
options:
  name:
    description: The firewall. The module fails if the other one is active.
    type: str
    choices: [ufw, firewalld]
    required: true
  ports:
    description: Ports to open to O(sources), such as V(6443/tcp) or V(30000-32767/udp).
    type: list
    elements: str
    default: []
  public_ports:
    description: Ports to open to any address.
    type: list
    elements: str
    default: []
  sources:
    description: Addresses and subnets that may reach O(ports) and the pods. If empty, all addresses are allowed.
    type: list
    elements: str
    default: []
  pod_subnets:
    description: Subnets whose traffic is accepted and forwarded.
    type: list
    elements: str
    default: []
  ipip:
    description: Whether firewalld accepts IP-in-IP from O(sources).
    type: bool
    default: false
  ssh_ports:
    description: SSH ports to allow, in addition to the current connection's port and the ports that sshd listens on.
    type: list
    elements: int
    default: []
  enable:
    description: Whether to enable the firewall, now and at boot. V(false) only writes the rules.
    type: bool
    default: true
  rollback_after:
    description: Seconds until a newly enabled firewall is disabled again, unless it is confirmed.
    type: int
    default: 120
  confirm:
    description: The C(connection) value returned by the call that enabled the firewall. If set, the module only
      cancels the rollback timer.
    type: str
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

import os
import shutil
import signal
from typing import Sequence

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._firewall.configure import (
    configure,
    confirm,
)
from ansible_collections.k8n.cluster.plugins.module_utils._firewall.model import FirewallError

_PATH = "/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin"


def main() -> None:
    """Configure the firewall with a timed rollback. With `confirm`, cancel the rollback to keep the new rules."""
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "choices": ["ufw", "firewalld"], "required": True},
            "ports": {"type": "list", "elements": "str", "default": []},
            "public_ports": {"type": "list", "elements": "str", "default": []},
            "sources": {"type": "list", "elements": "str", "default": []},
            "pod_subnets": {"type": "list", "elements": "str", "default": []},
            "ipip": {"type": "bool", "default": False},
            "ssh_ports": {"type": "list", "elements": "int", "default": []},
            "enable": {"type": "bool", "default": True},
            "rollback_after": {"type": "int", "default": 120},
            "confirm": {"type": "str"},
        },
        supports_check_mode=True,
    )

    def run(argv: Sequence[str]) -> tuple[int, str, str]:
        if not shutil.which(argv[0], path=_PATH):
            return 127, "", "command not found"
        environment = {"PATH": _PATH, "LC_ALL": "C", "LANGUAGE": "C"}
        status, stdout, stderr = module.run_command(list(argv), environ_update=environment)
        return status, stdout, stderr

    if os.geteuid():
        module.fail_json(msg="Only root can read or change the firewall. Set become to true.")
    # Ignore SIGHUP, so that a lost SSH connection does not leave the rules half loaded.
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    options = module.params
    try:
        if options["confirm"] is None:
            result = configure(options, run, module.check_mode)
        else:
            result = confirm(options["name"], options["confirm"], run, module.check_mode)
    except FirewallError as exc:
        module.fail_json(msg=str(exc))
    except (OSError, UnicodeError) as exc:
        module.fail_json(msg=f"Cannot read or write the configuration of {options['name']}: {exc}.")
    module.exit_json(**result)


if __name__ == "__main__":
    main()

#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: node_probe
short_description: Run all preflight checks of one host in a single task
version_added: 0.1.0
description:
  - Combines M(k8n.cluster.ssh_latency), M(k8n.cluster.sudo_check) and M(k8n.cluster.hostname_check) in one module
    execution.
  - It also collects the data for the other host checks, as root if the SSH user is root or sudo responds quickly. The
    control node evaluates the data against O(settings).
  - A check with insufficient data never passes. RV(unknown) gives the reason.
  - An unreachable host, a missing Python or an invalid response is reported as a finding. With O(fail=false), no host
    is marked as failed or unreachable.
  - Runs as the SSH user, regardless of C(become).
extends_documentation_fragment:
  - k8n.cluster.attributes.checks
  - k8n.cluster.checks
  - k8n.cluster.checks.probe
  - k8n.cluster.checks.probe_control
notes:
  - The first command has no timeout of its own. If a host might hang after authentication, set the task's C(timeout).
  - No files remain on the host. If the run is killed, remaining processes exit within a minute.
  - With C(ssh), the code is sent to the host's Python over the channel that measures round trips, which avoids
    Ansible's module overhead. If that fails, and with other connection plugins, it runs as a normal module.
  - The module payload contains the become password and proxy settings, so it is piped to Python even if C(pipelining)
    is off. If the connection plugin cannot do that, or C(ANSIBLE_KEEP_REMOTE_FILES) is set, it is uploaded to
    C(remote_tmp), and remains there if the run is killed.
seealso:
  - module: k8n.cluster.sudo_check
  - module: k8n.cluster.hostname_check
  - module: k8n.cluster.ssh_latency
author:
  - The k8n maintainers (@k8n)
"""

EXAMPLES = r"""
# Set gather_facts to false in the play, because fact gathering fails on hosts without Python.
- name: Check a host without failing
  k8n.cluster.node_probe:
    fail: false
  register: probe

- name: Show what to fix
  ansible.builtin.debug:
    msg: "{{ probe.problems | map(attribute='message') }} {{ probe.fix }}"

- name: Check the host against the settings in a report of preflight
  k8n.cluster.node_probe:
    fail: false
    settings: "{{ (lookup('ansible.builtin.file', 'reports/preflight.json') | from_json).settings }}"
    thresholds:
      containerd_free_gib: 40
    checks:
      locale_missing: "off"
  register: probe

- name: Override the thresholds
  k8n.cluster.node_probe:
    thresholds:
      sudo_seconds: 1
      ssh_connect_seconds: 10
      ssh_rtt_ms: 600
    hostname:
      expected: "{{ inventory_hostname }}.example.org"
"""

RETURN = r"""
python:
  description:
    - The Python on the host that Ansible uses.
    - V(null) if no module ran.
  returned: always
  type: dict
  contains:
    path:
      description: The path of the interpreter.
      type: str
    version:
      description: The version number.
      type: str
  sample:
    path: /usr/bin/python3
    version: 3.11.2
latency:
  description:
    - The return values of M(k8n.cluster.ssh_latency), except C(problems) and C(fix).
    - V(null) if it was not run.
  returned: always
  type: dict
sudo:
  description:
    - The return values of M(k8n.cluster.sudo_check), except C(problems) and C(fix).
    - With a working become method other than sudo, the probe runs as root, so the status is V(root).
    - V(null) if it was not run.
  returned: always
  type: dict
hostname:
  description:
    - The return values of M(k8n.cluster.hostname_check), except C(problems) and C(fix).
    - V(null) if it was not run.
  returned: always
  type: dict
sshd:
  description:
    - Concurrency limits of sshd for the SSH user, from C(sshd -T).
    - V(null) if RV(root) is not V(true) or sshd does not report them.
  returned: always
  type: dict
  contains:
    max_sessions:
      description: How many sessions one connection may have open, C(MaxSessions).
      type: int
    max_startups:
      description: Limits for unauthenticated connections, C(MaxStartups).
      type: dict
      contains:
        start:
          description: Number of connections at which sshd starts to drop new ones at random.
          type: int
        rate:
          description: Initial drop probability, in percent.
          type: int
        full:
          description: Number of connections at which all new ones are dropped.
          type: int
  sample:
    max_sessions: 10
    max_startups:
      start: 10
      rate: 30
      full: 100
root:
  description:
    - Whether RV(host) was collected as root. It is collected as the SSH user if sudo fails or takes more than 5
      seconds.
    - V(null) if no module ran.
  returned: always
  type: bool
  sample: true
host:
  description:
    - Raw data from the host, by topic.
    - A topic is V(null) if it could not be collected.
  returned: always
  type: dict
  sample:
    identity:
      hostname: node10-1-2
      machine_id: 0d5ab9a8b2f54d6f8a7e3b0c1d2e4f60
      product_uuid: 4c4c4544-0042-3510-8051-b8c04f4b3233
      boot_id: 5ea0f0f4-6a0a-4d7a-8d2e-0d9f5d0c8a11
      macs:
        - 52:54:00:12:34:56
      host_keys:
        - SHA256:Nj1vVwzWbZ6dJ2rT3QkNqz5oPZ8b3v3g5m6n7p8q9r0
problems:
  description: The findings. Empty if there are none.
  returned: always
  type: list
  elements: dict
  contains:
    id:
      description:
        - The check id. In addition to the ids of the three combined modules, it can be V(unreachable) (no
          connection), V(python_missing) (Python is missing or too old for this Ansible), V(probe_failed) (the SSH
          user's shell, home directory or Python does not work) or a host check such as V(disk_space_low). RV(passed),
          RV(unknown) and RV(not_applicable) list the remaining checks.
      type: str
      sample: unreachable
    severity:
      description: V(block) if Kubespray would fail, otherwise V(warn).
      type: str
      sample: block
    message:
      description: What was found and what is required.
      type: str
      sample: "Ansible cannot connect to 10.10.1.2: Connection refused."
    fix:
      description: How to fix it.
      type: str
      sample: Rename the host in the inventory.
    commands:
      description: The commands at the end of the fix, each with C(line), C(where), C(user) and C(purpose).
      returned: when the fix has commands
      type: list
      elements: dict
      version_added: 0.2.0
  sample: []
passed:
  description: Ids of the checks that passed.
  returned: always
  type: list
  elements: str
  sample:
    - hostname_mismatch
    - sudo_slow
unknown:
  description: The checks that could not be evaluated.
  returned: always
  type: list
  elements: dict
  contains: &check
    id:
      description: The check id.
      type: str
    reason:
      description: The reason, in one sentence.
      type: str
  sample:
    - id: kernel_module_missing
      reason: There is no /lib/modules for the running kernel.
not_applicable:
  description: The checks that do not apply to this host, or that the user switched off.
  returned: always
  type: list
  elements: dict
  contains: *check
  sample:
    - id: ssh_slow_connect
      reason: The connection was open already.
fix:
  description: All fixes in one string, empty if there are none.
  returned: always
  type: str
  sample: ""
"""

import base64

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PROBE, PROBE_CONTROL
from ansible_collections.k8n.cluster.plugins.module_utils._host.probe import probe


def main() -> None:
    """Take the measurements on the host. The action plugin adds the SSH latency, and evaluates them all."""
    module = AnsibleModule(argument_spec={**PROBE, **PROBE_CONTROL}, supports_check_mode=True)
    program = base64.b64decode(module.params["control"].pop("program"))
    found = probe({**module.params, "remote_tmp": module._remote_tmp}, program)
    module.exit_json(changed=False, **found)


if __name__ == "__main__":
    main()

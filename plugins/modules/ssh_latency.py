#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: ssh_latency
short_description: Measure connection time and round-trip time to a host
version_added: 0.1.0
description:
  - Measures the time to open a connection and the round-trip time over it. Reports the effective timeouts and
    recommends one.
  - Uses the host's actual connection plugin and settings. The figures exclude C(sudo) and Python startup.
  - To measure a new connection, it first closes the open one, as C(meta=reset_connection) does.
  - An unreachable host is handled as in any other task. M(k8n.cluster.node_probe) returns it as a finding instead.
extends_documentation_fragment:
  - k8n.cluster.attributes.checks
  - k8n.cluster.checks
  - k8n.cluster.checks.latency
notes:
  - The first command has no timeout of its own. If a host might hang after authentication, set the task's C(timeout).
seealso:
  - module: k8n.cluster.node_probe
author:
  - The k8n maintainers (@k8n)
"""

EXAMPLES = r"""
- name: Measure all hosts
  k8n.cluster.ssh_latency:
  register: ssh

- name: Measure hosts over a high-latency link
  k8n.cluster.ssh_latency:
    samples: 50
    max_connect_seconds: 10
    max_rtt_ms: 600
"""

RETURN = r"""
connection:
  description: The connection plugin that Ansible uses for the host.
  returned: when the login shell works
  type: str
  sample: ssh
local:
  description:
    - Whether the host is the control node itself, reached without a network. Then nothing is
      measured.
  returned: when the login shell works
  type: bool
  sample: false
connect_seconds:
  description:
    - Time to connect and run a no-op command, in seconds, including key exchange, authentication and shell startup.
    - V(null) if RV(local).
  returned: when the login shell works
  type: float
  sample: 0.312
rtt_ms:
  description:
    - The round-trip time. RV(method) shows how it was measured.
    - V(null) if RV(local).
  returned: when the login shell works
  type: dict
  contains:
    min:
      description: The shortest round trip, in milliseconds.
      type: float
    median:
      description: The median, in milliseconds.
      type: float
    p95:
      description: The 95th percentile, in milliseconds.
      type: float
    max:
      description: The longest round trip, in milliseconds.
      type: float
  sample:
    min: 0.402
    median: 0.467
    p95: 0.981
    max: 1.052
samples:
  description: How many round trips were measured.
  returned: when the login shell works
  type: int
  sample: 10
method:
  description:
    - V(channel) means that single bytes were echoed over an SSH channel, which gives the true round-trip time.
    - V(command) means that no-op commands were timed, because the connection plugin is not C(ssh), or SSH uses a
      password without a persistent connection. This includes several round trips, and possibly authentication, so no
      threshold applies.
    - V(null) if RV(local).
  returned: when the login shell works
  type: str
  sample: channel
timeouts:
  description: The host's effective timeouts.
  returned: when the login shell works
  type: dict
  contains:
    connection:
      description:
        - The timeout of the connection, in seconds. V(null) if the connection plugin has none.
      type: float
    origin:
      description: Where it was set, as in C(ansible-config dump). V(null) if there is none.
      type: str
    become:
      description:
        - How long Ansible waits for the password prompt or the start of a C(become), in seconds.
        - V(null) if the connection plugin is not C(ssh).
      type: float
  sample:
    connection: 10.0
    origin: default
    become: 12.0
recommended_timeout:
  description:
    - A timeout for C(ansible.cfg), in seconds. Ten times RV(connect_seconds), rounded up to tens,
      and at least 30.
    - V(null) if RV(local).
  returned: when the login shell works
  type: int
  sample: 30
problems:
  description: The findings. Empty if there are none.
  returned: always
  type: list
  elements: dict
  contains:
    id:
      description:
        - The check id, one of V(ssh_slow_connect), V(ssh_high_rtt), V(ssh_timeout_short)
          (three logins take longer than the effective timeout) and V(probe_failed) (the login shell
          runs no command).
      type: str
      sample: ssh_slow_connect
    severity:
      description: V(block) if Kubespray would fail, otherwise V(warn). Only V(probe_failed) blocks.
      type: str
      sample: warn
    message:
      description: What was found and what is required.
      type: str
      sample: A new SSH connection takes 16.2 s until its first command has run.
    fix:
      description: How to fix it.
      type: str
      sample: Run Ansible from a machine nearer to the hosts.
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

# This check runs entirely on the control node: see the action plugin of the same name.

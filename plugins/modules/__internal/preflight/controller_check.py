# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: controller_check
short_description: Check the control node and its Ansible configuration (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Compares ansible-core, Python, the libraries and the collections with the requirements of the installed Kubespray.
  - Reports which C(ansible.cfg) is in effect and why, ignored configuration files, unrecognized keys, and keys that
    environment variables override.
  - Checks that the effective forks, timeout, C(ssh) connection, fact cache and callback settings suit the hosts of
    the play.
  - Contacts no host. Host data comes from O(probes).
  - The module never fails. Severity V(block) means that Kubespray would fail.
notes:
  - Connection options are taken from the task's host. Run the module once, with C(run_once).
  - If pipelining is enabled and sudo requires a terminal, M(k8n.cluster.node_probe) reports V(sudo_requires_tty) for
    that host.
  - A C(stdout_callback) that is not installed stops Ansible before any task.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
seealso:
  - module: k8n.cluster.node_probe
options:
  probes:
    description:
      - Per-host results of M(k8n.cluster.node_probe).
      - Pass a dictionary keyed by host, or the name of the variable registered on the play's hosts.
      - If omitted, the timeout, sshd limit and sudo checks are reported as unknown, and forks is compared with the
        number of hosts in Kubespray's groups.
    type: raw
    default: {}
"""

EXAMPLES = r"""
- name: Probe the hosts
  k8n.cluster.node_probe:
    fail: false
  register: probe

- name: Check the control node and its settings
  k8n.cluster.controller_check:
    probes: probe
  register: controller
  run_once: true

- name: Show what to fix on the control node
  ansible.builtin.debug:
    var: controller.problems
  run_once: true
"""

RETURN = r"""
ansible_core:
  description: The running ansible-core version.
  type: str
  returned: always
  sample: 2.18.19
python:
  description: The Python interpreter that runs Ansible.
  type: dict
  returned: always
  contains:
    path:
      description: The path of the interpreter.
      type: str
    version:
      description: The version number.
      type: str
  sample:
    path: /home/me/k8n/bin/python3
    version: 3.13.5
kubespray:
  description: The installed Kubespray, V(null) if there is none or it cannot be read.
  type: dict
  returned: always
  contains:
    version:
      description: The version number.
      type: str
    path:
      description: The installation directory.
      type: str
    ansible_core_window:
      description: The supported ansible-core versions, as a version specifier.
      type: str
  sample:
    version: 2.31.0
    path: /home/me/.ansible/collections/ansible_collections/kubernetes_sigs/kubespray
    ansible_core_window: ">=2.18.0,<2.19.0"
config:
  description: The Ansible configuration file.
  type: dict
  returned: always
  contains:
    file:
      description: The file in effect, V(null) if there is none.
      type: str
      sample: /home/me/prod/ansible.cfg
    why:
      description: A sentence that explains why Ansible uses this file.
      type: str
      sample: The environment variable ANSIBLE_CONFIG names it.
    places:
      description: The locations that Ansible searches, in order.
      type: list
      elements: dict
      contains:
        path:
          description: Path of the file.
          type: str
          sample: /home/me/prod/ansible.cfg
        source:
          description: Why Ansible searches this location.
          type: str
          sample: ANSIBLE_CONFIG
        state:
          description:
            - V(in_effect), or the reason why the file is not read.
            - V(later) means that an earlier file takes precedence. V(world_writable) means that the directory is
              world-writable.
          type: str
          choices: [in_effect, later, missing, unreadable, world_writable]
          sample: in_effect
    overridden:
      description: The keys of the file that environment variables override.
      type: list
      elements: dict
      contains:
        section:
          description: The section of the key.
          type: str
          sample: defaults
        key:
          description: The key.
          type: str
          sample: forks
        variable:
          description: The environment variable.
          type: str
          sample: ANSIBLE_FORKS
machine:
  description: The control node's resources and limits.
  type: dict
  returned: always
  contains:
    cores:
      description: The number of CPU cores.
      type: int
      sample: 4
    memory_mb:
      description: Total memory, in MiB.
      type: int
      sample: 7940
    memory_available_mb:
      description: Memory available without swapping, in MiB. V(null) if unknown.
      type: int
      sample: 5210
    open_files:
      description: How many files one process may have open, V(null) if there is no limit.
      type: int
      sample: 1024
settings:
  description:
    - The checked settings. Like RV(settings.forks), each has a value and its origin as shown by
      C(ansible-config dump).
  type: dict
  returned: always
  contains:
    forks:
      description: The number of workers.
      type: dict
      sample:
        value: 20
        origin: /home/me/prod/ansible.cfg
    fact_caching:
      description: The fact cache plugin.
      type: dict
    callbacks_enabled:
      description: The enabled callbacks other than the stdout callback.
      type: dict
    host_key_checking:
      description: Whether hosts' keys are verified, V(null) if the connection is not C(ssh).
      type: dict
    control_persist:
      description: Whether ssh keeps connections open, V(null) if the connection is not C(ssh).
      type: dict
problems:
  description: The problems found. Empty if there are none.
  returned: always
  type: list
  elements: dict
  contains:
    id:
      description: The check id.
      type: str
      sample: config_key_unknown
    severity:
      description: V(block) if Kubespray would fail, otherwise V(warn).
      type: str
      choices: [block, warn]
      sample: warn
    message:
      description: What was found and what was expected.
      type: str
    fix:
      description: How to fix the problem.
      type: str
    commands:
      description: The commands at the end of the fix, each with C(line), C(where), C(user) and C(purpose).
      returned: when the fix has commands
      type: list
      elements: dict
      version_added: 0.2.0
  sample: []
passed:
  description: The ids of the checks that passed.
  returned: always
  type: list
  elements: str
  sample: [forks_low, timeout_short]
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
    - id: sshd_max_sessions
      reason: The limits of sshd are not known on n1, where only root may read them.
not_applicable:
  description: The checks that do not apply, such as SSH checks with a different connection plugin.
  returned: always
  type: list
  elements: dict
  contains: *check
  sample: []
"""

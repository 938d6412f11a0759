#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: sudo_check
short_description: Check that the SSH user can use sudo, and how long it takes
version_added: 0.1.0
description:
  - Runs C(sudo true) a few times and reports whether C(become) will work, whether it needs a password, and how long
    sudo takes.
  - Runs as the SSH user, regardless of C(become).
  - The time is measured on the host, which distinguishes a sudo that waits for DNS from a slow connection.
  - The host's become password is passed only to sudo's standard input, and only if sudo prompts for it. A wrong
    password is tried once.
  - Cached sudo credentials are neither used nor invalidated.
extends_documentation_fragment:
  - k8n.cluster.attributes.checks
  - k8n.cluster.checks
  - k8n.cluster.checks.sudo
  - k8n.cluster.checks.control
notes:
  - A sudo process that exceeds O(timeout) runs as root, so the SSH user cannot kill it. The process stays in the
    background until it finishes.
  - Group membership is fixed when the session starts. After adding the user to a group, run C(meta=reset_connection)
    before this check.
  - The module payload contains the become password, so it is piped to Python even if C(pipelining) is off, and a
    killed run leaves no file. This requires a connection plugin that supports pipelining, and
    C(ANSIBLE_KEEP_REMOTE_FILES) to be unset.
  - sudo logs a denied attempt on the host, as for any failed C(become).
seealso:
  - module: k8n.cluster.hostname_check
  - module: k8n.cluster.node_probe
author:
  - The k8n maintainers (@k8n)
"""

EXAMPLES = r"""
- name: See whether become works on all hosts
  k8n.cluster.sudo_check:

- name: Time sudo without failing
  k8n.cluster.sudo_check:
    samples: 10
    fail: false
  register: sudo
- name: Show the result
  ansible.builtin.debug:
    msg: "{{ sudo.status }} in {{ sudo.seconds.median | default('?') }} s. {{ sudo.fix }}"
"""

RETURN = r"""
status:
  description:
    - Result of sudo for the SSH user.
    - V(root) means that the user is root and needs no sudo.
    - V(passwordless) means that sudo works without a password.
    - V(password_ok) means that sudo accepts the become password.
    - V(password_required) means that sudo needs a password and none is set.
    - V(prompt_unknown) means that the password works, but this ansible-core does not recognise the prompt.
    - V(password_wrong) means that sudo rejects the become password.
    - V(not_permitted) means that the user may not run commands as root.
    - V(requires_tty) means that sudo requires a terminal, which pipelining does not provide. RV(problems) and
      RV(seconds) then include the result with a terminal.
    - V(sudo_missing) means that sudo is not installed.
    - V(timed_out) means that sudo was still running after O(timeout).
  returned: always
  type: str
  sample: passwordless
seconds:
  description:
    - Duration of one sudo call on the host, whether it succeeds or is denied.
    - V(null) if sudo was not run.
  returned: always
  type: dict
  contains:
    min:
      description: The shortest sample, in seconds.
      type: float
    median:
      description: The median of the samples, in seconds.
      type: float
  sample:
    min: 0.008
    median: 0.009
user:
  description: The SSH user.
  returned: always
  type: str
  sample: server
groups:
  description: The SSH user's groups in this session.
  returned: always
  type: list
  elements: str
  sample:
    - server
    - sudo
in_sudo_group:
  description:
    - Whether one of these groups is C(sudo), C(wheel) or C(admin), which sudoers files commonly
      permit.
  returned: always
  type: bool
  sample: true
hostname_resolves:
  description:
    - Whether the host can resolve its current hostname. If not, sudo waits for DNS.
  returned: always
  type: bool
  sample: true
problems:
  description: The findings. Empty if there are none.
  returned: always
  type: list
  elements: dict
  contains:
    id:
      description:
        - The check id, one of V(sudo_password_required), V(sudo_password_wrong),
          V(sudo_not_permitted), V(sudo_requires_tty), V(sudo_missing), V(sudo_prompt_unknown),
          V(sudo_timed_out) and V(sudo_slow).
      type: str
      sample: sudo_password_required
    severity:
      description:
        - V(block) if Kubespray would fail, otherwise V(warn).
        - V(sudo_requires_tty) blocks if pipelining is enabled. V(sudo_slow) blocks if the median reaches the
          connection timeout.
      type: str
      sample: block
    message:
      description: What was found and what is required.
      type: str
      sample: sudo asks the user server for a password, but no become password is set.
    fix:
      description: How to fix it.
      type: str
      sample: Run ansible-playbook with -K (--ask-become-pass).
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

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import CONTROL, FAIL, SUDO
from ansible_collections.k8n.cluster.plugins.module_utils._sudo_check import (
    check_sudo,
    control_from,
    measured,
)


def main() -> None:
    """Check sudo for the user that the module runs as."""
    module = AnsibleModule(argument_spec={**SUDO, **CONTROL, **FAIL}, supports_check_mode=True)
    options = module.params
    control = control_from(options["control"])
    runs = check_sudo(control, options["samples"], options["timeout"])
    # The action plugin of the same name evaluates the measurements.
    module.exit_json(changed=False, measured=measured(runs))


if __name__ == "__main__":
    main()

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Option documentation shared by the single-check modules and node_probe."""

from __future__ import annotations

import re
from textwrap import indent

_SUDO = r"""
samples:
  description:
    - Maximum number of sudo calls to time.
    - Sampling stops after a call that takes more than 1 second or less than 0.2 seconds.
  type: int
  default: 3
timeout:
  description:
    - How long to wait for one run of sudo, in seconds.
  type: float
  default: 30.0  # sudo_timeout_seconds
slow_seconds:
  description:
    - Maximum acceptable duration of one sudo call, in seconds.
  type: float
  default: 2.0  # sudo_seconds
"""

_HOSTNAME = r"""
expected:
  description:
    - The expected hostname.
    - The default is the host's name in the inventory, which is what Kubespray renames the host to.
  type: str
renamed:
  description:
    - Whether the host will be renamed. If V(false), its current hostname is resolved instead.
    - The default is Kubespray's variable C(override_system_hostname), or V(true) if that is unset.
  type: bool
timeout:
  description: How long to wait until the name is resolved, in seconds.
  type: float
  default: 30.0
"""

_LATENCY = r"""
samples:
  description: How many round trips to measure.
  type: int
  default: 10
max_connect_seconds:
  description:
    - Maximum acceptable time to connect and run a first command, in seconds.
  type: float
  default: 5.0  # ssh_connect_seconds
max_rtt_ms:
  description:
    - Maximum acceptable median round-trip time, in milliseconds.
  type: float
  default: 300.0  # ssh_rtt_ms
"""

_RECONNECT = r"""
reconnect:
  description:
    - Whether to close an open connection first, as C(meta=reset_connection) does, so as to measure a
      new one.
    - If V(false), a new connection is measured only if none was open.
  type: bool
  default: {default}
"""

_SETTINGS = r"""
settings:
  description:
    - The key C(settings) of preflight's JSON report. A check that needs a missing setting does not pass.
    - Either the dictionary or the name of the registered variable. The name is faster with many hosts, because it
      avoids templating.
  type: raw
  default: {}
thresholds:
  description:
    - Threshold overrides by name, as in the variable C(k8n_thresholds).
  type: dict
  default: {}
checks:
  description:
    - Severity overrides by check id, each V(block), V(warn) or V(off).
  type: dict
  default: {}
proxies:
  description:
    - The host's proxy settings, with the keys C(http_proxy),
      C(https_proxy) and C(no_proxy). The key C(ssl_cert_file) takes Kubespray's C(https_proxy_cert_file).
    - They are passed only to the standard input of the process that uses them.
  type: dict
  default: {}
"""

_CONTROL = r"""
become_password:
  description: The host's become password, in base64. Never logged.
  type: str
become_command:
  description: The host's sudo executable and flags.
  type: list
  elements: str
  default: [sudo]
wrapped_prompt:
  description: Whether this ansible-core recognises its password prompt when sudo-rs wraps it.
  type: bool
  default: false
pipelining:
  description: Whether pipelining is on for the connection.
  type: bool
  default: false
timeout:
  description: The timeout of the connection, in seconds.
  type: float
"""

_PROBE_CONTROL = (
    _CONTROL
    + r"""
wants:
  description:
    - The data to collect on the host, and O(proxies), as JSON in base64. Never logged, because a URL
      can contain a password.
  type: str
program:
  description:
    - The code of the process that runs as root, in base64.
  type: str
"""
)

_CONTROL_TEXT = """
- Internal. Connection settings, supplied by the action plugin.
- Setting it in a playbook is an error. To provide a become password, use
  C(--ask-become-pass) or the variable C(ansible_become_password).
"""


def _of_probe(text: str) -> str:
    """Adapt the documentation of a check's options for node_probe, where thresholds supply the defaults.

    For example, the line "default: 2.0 # sudo_seconds" becomes a sentence that refers to the threshold sudo_seconds.
    """
    named = r"    - (.*\n)  type: float\n  default: \S+  # (\w+)\n"
    return re.sub(
        named,
        r"    - \1    - The default is the threshold V(\2), see O(thresholds).\n  type: float\n",
        text,
    )


def _options(text: str) -> str:
    return "options:" + indent(text, "  ")


def _suboptions(name: str, description: str, text: str) -> str:
    head = f"\n{name}:\n  description:{description}\n  type: dict\n  suboptions:"
    return indent(head + indent(text, "    "), "  ")


class ModuleDocFragment:
    """Doc fragments that describe each option once, for its own module and as a suboption of node_probe."""

    DOCUMENTATION = r"""
options:
  fail:
    description:
      - Whether a problem of severity V(block) makes the task fail. The other problems then become
        warnings of the task.
      - If V(false), the task returns the problems without failing.
    type: bool
    default: true
"""

    # These constants have type annotations because ansible-test's yamllint expects an unannotated one to be a string
    # literal.
    SUDO: str = _options(_SUDO)
    HOSTNAME: str = _options(_HOSTNAME)
    LATENCY: str = _options(_LATENCY + _RECONNECT.format(default="true"))
    PROBE: str = "options:" + "".join(
        (
            _suboptions("sudo", " The options of M(k8n.cluster.sudo_check).", _of_probe(_SUDO)),
            _suboptions("hostname", " The options of M(k8n.cluster.hostname_check).", _HOSTNAME),
            _suboptions(
                "latency",
                " The options of M(k8n.cluster.ssh_latency).",
                _of_probe(_LATENCY) + _RECONNECT.format(default="false"),
            ),
            indent(_SETTINGS, "  "),
        )
    )
    CONTROL: str = "options:" + _suboptions("control", indent(_CONTROL_TEXT, "    "), _CONTROL)
    PROBE_CONTROL: str = "options:" + _suboptions(
        "control", indent(_CONTROL_TEXT, "    "), _PROBE_CONTROL
    )

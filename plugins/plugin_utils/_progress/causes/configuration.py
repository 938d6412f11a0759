# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Failures caused by the control node, the command line or Kubespray's variables."""

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    on_control_node,
)

from .model import Known, playbook

TABLE = (
    Known(
        r"Ansible must be between",
        "This Kubespray does not support the installed ansible-core version.",
        "Install the version in Kubespray's requirements.txt. The playbook k8n.cluster.controller does that.",
    ),
    Known(
        r"Python netaddr is not present|requires? (that )?python'?s? ?netaddr"
        r"|Failed to import the required Python library \(netaddr\)",
        "netaddr is not installed for the Python that runs Ansible.",
        Fix(
            "Install it in Ansible's virtual environment.",
            [on_control_node("python3 -m pip install netaddr")],
        ),
    ),
    Known(
        r"Conditionals must have a boolean result",
        "A condition did not evaluate to a boolean, which ansible-core 2.19 and later reject. -e NAME=true"
        " passes a string.",
        "Pass the value as a boolean: unquoted in group_vars, or -e '{\"NAME\": true}'. If it is not one of"
        " your variables, set allow_broken_conditionals = true under [defaults] in ansible.cfg.",
    ),
    Known(
        r"ipwrap filter",
        "A host address is undefined, usually because --limit or --tags skipped fact gathering.",
        Fix(
            "Run without --limit and --tags, or enable a fact cache and fill it first.",
            [
                on_control_node(
                    "ansible-playbook kubernetes_sigs.kubespray.facts -b",
                    purpose="To fill the cache",
                )
            ],
        ),
    ),
    Known(
        r"has no attribute '?\"?ansible_(default_ipv[46]|hostname|facts|processor|memtotal)",
        "A fact is missing for a host that is unreachable, or was skipped by --limit or --tags.",
        Fix(
            "Run without --limit and --tags, or enable a fact cache and fill it first.",
            [
                on_control_node(
                    "ansible-playbook kubernetes_sigs.kubespray.facts -b",
                    purpose="To fill the cache",
                )
            ],
        ),
    ),
    Known(
        r"dict\b.{0,10} has no attribute .v?\d+\.\d+\.\d+",
        "This Kubespray has no checksum for the requested version.",
        "Set kube_version, or the component's version variable, to a version that this Kubespray supports,"
        " without a leading v.",
        path=r"kubespray.*/roles/",
    ),
    Known(
        r"Source \S*/releases/\S+ (does not exist|not found)",
        "A file from Kubespray's download step is missing on the host.",
        "If you use --tags, add the tag download. Check that skip_downloads is false.",
        path=r"kubespray.*/roles/",
    ),
    Known(
        r"^assertion: |^Assertion failed",
        "A Kubespray assertion failed.",
        Fix(
            "Correct the setting that the condition above tests.",
            [
                playbook(
                    "audit -b", purpose="To list failing assertions with their fixes and waivers"
                )
            ],
        ),
        path=r"kubespray.*/roles/",
    ),
)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Preserve the cert-manager namespace, which Kubespray's role deletes on every run.

The deleting task has the tag `upgrade`. A full run cannot skip that tag, because it also installs binaries. So the main
run skips the whole role, and a second run executes only the role, without that task.
"""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from ..._checks.commands import playbook
from ..messages import Refusal
from ..options import CONFIRM
from ..playbooks import SKIP_CERT_MANAGER, UPDATE_CERT_MANAGER
from ..run_view import RunView
from ..step import Step

VARIABLE = "cert_manager_namespace"
TASKS = "roles/kubernetes-apps/ingress_controller/cert_manager/tasks/main.yml"


def namespace(view: RunView, first: str) -> str:
    """Return the namespace that Kubespray would delete, if any. `first` is the first control plane host."""
    root = view.root
    if not (
        root and (root / TASKS).is_file() and b"delete namespace" in (root / TASKS).read_bytes()
    ):
        return ""
    values = view.variables.of_host(first)
    if values.holds(["cert_manager_enabled"]) is False:
        return ""
    return values.text(VARIABLE) or "cert-manager"


def refusal(name: str) -> Refusal:
    return (
        f"Kubespray would delete the namespace {name} and its Secrets, such as the keys of CA and ACME issuers.",
        Fix(
            f"To keep them, add {' '.join(SKIP_CERT_MANAGER)} to the command; k8n.cluster.apply does so "
            f"automatically. To delete them, add: -e {CONFIRM}={VARIABLE}",
            [
                playbook(
                    "kubespray",
                    *UPDATE_CERT_MANAGER,
                    purpose="To update cert-manager and keep the namespace",
                )
            ],
        ),
    )


def protected(step: Step, name: str) -> Step:
    """Return the step, marked so that its commands preserve the namespace `name`."""
    if not (name and step.configures_cluster):
        return step
    effect = f"The namespace {name} and its Secrets are kept: Kubespray's task that deletes them is skipped."
    return replace(
        step,
        kept_namespace=name,
        effects=(*step.effects, *([effect] if step.runs_cert_manager else [])),
    )

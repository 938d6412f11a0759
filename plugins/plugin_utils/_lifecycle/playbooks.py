# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Arguments of ansible-playbook that several step kinds share."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence

from .._kubespray.collection import COLLECTION

Command = list[str]
KUBESPRAY, SNAPSHOT = "k8n.cluster.kubespray", "k8n.cluster.snapshot"
DEPLOY, ACTIVATE = "k8n.cluster.deploy", "k8n.cluster.activate"
PREPARE, PREFLIGHT = "k8n.cluster.prepare", "k8n.cluster.preflight"
# Both run preflight first. RECONFIGURE then runs Kubespray; PREFLIGHT_WITH_FACTS gathers the facts that a later run
# Preflight, and in the same run the facts that a later run with --limit needs.
PREFLIGHT_WITH_FACTS = "k8n.cluster.preflight_with_facts"
VERIFY, ADOPT = CHECKS = ("k8n.cluster.verify", "k8n.cluster.adopt")
# Kubespray's tags for the local load balancer through which each kubelet reaches the API servers.
BALANCERS = "haproxy,nginx"


def extra_vars(**variables: object) -> list[str]:
    return ["-e", json.dumps(variables)] if variables else []


def on_hosts(**plays: object) -> Command:
    """Return the command that runs the named plays of restore_hosts.yml, each on the given hosts."""
    return ["k8n.cluster.restore_hosts", *extra_vars(k8n_rebuild=plays)]


def limit(*hosts: str) -> list[str]:
    return ["--limit", ",".join(hosts)] if any(hosts) else []


# For verify: wait for pods that are starting or moving. Unlike AFTER_DEPLOY, do not attribute everything on the hosts
# to Kubespray, which has not run on the unchanged hosts.
AFTER_STEP = extra_vars(k8n_verify_after_step=True)
# For preflight: expect versions that differ from the deployed ones.
IN_UPGRADE = extra_vars(k8n_planned={"upgrade": []})
AFTER_DEPLOY = extra_vars(k8n_verify_after_deploy=True)
# For adopt: attribute the state of the hosts to Kubespray, but keep reporting settings that no run applies.
AFTER_FULL_RUN = {"k8n_verify_after_deploy": True, "k8n_verify_after_step": True}
# Kubespray needs the facts of all hosts despite --limit: for a new worker, and for no_proxy behind a proxy. Its facts
# playbook runs through our wrapper, which honors waivers, and skips bootstrap_os so that nothing is installed on the
# other hosts.
FACTS = [KUBESPRAY, *extra_vars(k8n_playbook="facts"), "--skip-tags", "bootstrap_os"]

# See cert_manager.py.
CERT_MANAGER_TAGS = frozenset({"apps", "cert-manager", "ingress-controller", "upgrade"})
SKIP_CERT_MANAGER = ("--skip-tags", "cert-manager")
UPDATE_CERT_MANAGER = ("--tags", "cert-manager", "--skip-tags", "upgrade")


class OnRunners(list[str]):
    """A Kubespray run on workers that runners perform in batches.

    `drains` is true if the nodes become unavailable. No batch waits for the workers in `dead`.
    """

    def __init__(
        self,
        hosts: Sequence[str],
        variables: Mapping[str, object],
        drains: bool,
        dead: Sequence[str] = (),
    ) -> None:
        super().__init__([KUBESPRAY, *limit(*hosts), *extra_vars(**variables)])
        self.hosts, self.variables, self.drains, self.dead = hosts, variables, drains, dead


class InWaves(list[str]):
    """A run of Kubespray that the executor splits. `each_wave` is the command that it runs with --limit.

    `hosts` are those with a changed value. `is_complete` is true if the unsplit command runs last. If
    `control_plane_first` is true, all control plane hosts take part, before any other host.
    """

    def __init__(
        self,
        command: Command,
        each_wave: Command,
        hosts: Sequence[str],
        control_plane_first: bool = False,
        is_complete: bool = True,
    ) -> None:
        super().__init__(command)
        self.each_wave, self.hosts = each_wave, hosts
        self.control_plane_first, self.is_complete = control_plane_first, is_complete


def before_batches(playbook: str) -> list[Command]:
    """The runs that must precede this playbook if it runs with --limit."""
    return [FACTS] if playbook == KUBESPRAY or playbook.startswith(f"{COLLECTION}.") else []

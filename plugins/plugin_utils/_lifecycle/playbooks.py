# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Arguments of ansible-playbook that several Step subclasses share."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from pathlib import Path

from .._kubespray.collection import COLLECTION
from .._kubespray.contract.declared import Playbook, Tag

Command = list[str]
KUBESPRAY, SNAPSHOT = "k8n.cluster.kubespray", "k8n.cluster.snapshot"
DEPLOY, ACTIVATE = "k8n.cluster.deploy", "k8n.cluster.__internal.activate"
PREPARE, PREFLIGHT = "k8n.cluster.prepare", "k8n.cluster.preflight"
# Runs preflight, then gathers the facts of all hosts, which a later run with --limit needs.
PREFLIGHT_WITH_FACTS = "k8n.cluster.__internal.preflight_with_facts"
VERIFY, ADOPT = CHECKS = ("k8n.cluster.verify", "k8n.cluster.adopt")
_PUBLIC = Path(__file__).resolve().parents[3] / "playbooks"
# Kubespray's tags for the local load balancer through which each kubelet reaches the API servers.
BALANCERS = f"{Tag.HAPROXY},{Tag.NGINX}"


def named(stored: str) -> str:
    """Return the full name of one of our playbooks, given the name that plan.json has for it."""
    if (_PUBLIC / f"{stored}.yml").exists():
        return f"k8n.cluster.{stored}"
    return f"k8n.cluster.__internal.{stored.removeprefix('__internal.')}"


def extra_vars(**variables: object) -> list[str]:
    return ["-e", json.dumps(variables)] if variables else []


def on_hosts(**plays: object) -> Command:
    """Return the command that runs the named plays of restore_hosts.yml, each on the given hosts."""
    return ["k8n.cluster.__internal.restore_hosts", *extra_vars(_k8n_rebuild=plays)]


def limit(*hosts: str) -> list[str]:
    return ["--limit", ",".join(hosts)] if any(hosts) else []


# Makes verify wait for pods that are starting or moving. Unlike AFTER_DEPLOY, it does not accept the hosts' current
# files as Kubespray's work, because Kubespray has not run on all hosts.
AFTER_STEP = extra_vars(k8n_verify_after_step=True)
# Tells preflight that an upgrade is planned, so that it accepts versions that differ from the deployed ones.
IN_UPGRADE = extra_vars(k8n_planned={"upgrade": []})
AFTER_DEPLOY = extra_vars(k8n_verify_after_deploy=True)
# Makes adopt accept the hosts' current files as Kubespray's work, but still report settings that no Kubespray run
# applies.
AFTER_FULL_RUN = {"k8n_verify_after_deploy": True, "k8n_verify_after_step": True}
# The command that caches the facts of all hosts. Kubespray needs them even with --limit: to add a worker, and to
# compute no_proxy. It runs through k8n.cluster.kubespray, which honors the user's waivers, and skips bootstrap_os so
# that nothing is installed on the other hosts.
FACTS = [KUBESPRAY, *extra_vars(k8n_playbook=Playbook.FACTS), "--skip-tags", Tag.BOOTSTRAP]

# The tags that select Kubespray's cert-manager role, then the arguments that skip that role and that run it without the
# task that deletes its namespace. See cert_manager.py.
CERT_MANAGER_TAGS = frozenset({Tag.APPS, Tag.CERT_MANAGER, Tag.INGRESS, Tag.UPGRADE})
SKIP_CERT_MANAGER = ("--skip-tags", Tag.CERT_MANAGER)
UPDATE_CERT_MANAGER = ("--tags", Tag.CERT_MANAGER, "--skip-tags", Tag.UPGRADE)


class OnRunners(list[str]):
    """A Kubespray run on workers that is split into batches and sent to remote machines (runners).

    `drains` is true if the run makes the nodes unavailable. `dead` are workers that are down and are not waited for.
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

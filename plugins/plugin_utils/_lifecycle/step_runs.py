# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The ansible-playbook commands that several Step subclasses run, built from a step's fields."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from . import playbooks
from .context import RunContext
from .differences.changes import UPGRADE_SETUP
from .effects.model import CHECKPOINT, STEP
from .playbooks import (
    ACTIVATE,
    AFTER_STEP,
    KUBESPRAY,
    SNAPSHOT,
    Command,
    InWaves,
    extra_vars,
    limit,
)
from .step import Step

KUBECONFIG = "artifacts/admin.conf"
# API servers that differ in these settings cannot read each other's Secrets, or cannot share one endpoint.
ALL_AT_ONCE = ("kube_encrypt", "kube_apiserver_port")


def snapshot(step: Step) -> Command:
    return [SNAPSHOT, *limit(step.through)]


def kubespray(step: Step, *hosts: str) -> Command:
    return [
        KUBESPRAY,
        *limit(*hosts),
        *extra_vars(k8n_playbook=step.playbook, **step.variables),
        *skipped(step),
    ]


def without(dead: Sequence[str]) -> list[str]:
    """The --limit arguments that leave out dead workers."""
    return limit("all", "localhost", *(f"!{host}" for host in dead)) if dead else []


def on_all_hosts(command: Command, dead: Sequence[str]) -> Iterator[Command]:
    """Yield the commands that run `command` on all hosts except the `dead` workers.

    Kubespray still needs facts for those, so an earlier command derives them from the inventory.
    """
    if dead:
        yield playbooks.on_hosts(dead=dead)
    yield [*command, *without(dead)]


def skipped(step: Step) -> tuple[str, ...]:
    """The --skip-tags arguments that protect cert-manager, for every run that may reach Kubespray's add-ons."""
    return playbooks.SKIP_CERT_MANAGER if step.kept_namespace and step.runs_cert_manager else ()


def settings(step: Step, before_run: bool = False) -> list[str]:
    follow_ups = [
        each
        for each in step.follow_ups
        if each["before_run"] == before_run and each["action"] != CHECKPOINT
    ]
    given = {"names": step.activates, "follow_ups": follow_ups, "restart": not before_run}
    return extra_vars(**{STEP: given}) if step.activates else []


def before_kubespray(step: Step) -> Iterator[Command]:
    if any(each["before_run"] for each in step.follow_ups):
        yield [ACTIVATE, *settings(step, before_run=True)]


def after_kubespray(step: Step) -> Iterator[Command]:
    if skipped(step):
        yield [KUBESPRAY, *playbooks.UPDATE_CERT_MANAGER]
    # Take a snapshot before rewriting the Secrets, so that the new encryption key is backed up before they all depend
    # on it.
    if any(each["action"] == "rewrite" for each in step.follow_ups):
        yield [SNAPSHOT]
    if step.activates:
        yield [ACTIVATE, *settings(step)]


def check(step: Step, context: RunContext, *command: str) -> Iterator[Command]:
    fetch = step.outdates_kubeconfig and (context.folder / KUBECONFIG).exists()
    if step.verifies:
        yield [
            *command,
            *(extra_vars(k8n_fetch_kubeconfig=True) if fetch else []),
            *settings(step),
        ]


def in_waves(step: Step, command: Command, *tags: str) -> Command:
    """Return a run of cluster.yml as one that the executor splits, unless the hosts must change together."""
    if not step.is_protected or any(name.startswith(ALL_AT_ONCE) for name in step.settings):
        return command
    # Otherwise every wave would renew the certificates of all etcd members.
    given = extra_vars(**step.variables, force_etcd_cert_refresh=False)
    each_wave = [KUBESPRAY, *tags, *given, *skipped(step)]
    return InWaves(command, each_wave, step.hosts, bool(step.variables.get(UPGRADE_SETUP)))


def deploy(step: Step) -> Iterator[Command]:
    given = extra_vars(**step.variables)
    # deploy prepares the hosts too, but the waves come before it.
    yield from (
        snapshot(step),
        *([[playbooks.PREPARE]] if step.is_protected else []),
        *before_kubespray(step),
    )
    # The deploy playbook activates the settings, verifies and records them. With --skip-tags it records nothing, so a
    # separate verify run follows.
    yield in_waves(step, [playbooks.DEPLOY, *given, *skipped(step), *settings(step)])
    if skipped(step):
        yield from after_kubespray(step)
        yield [playbooks.VERIFY, *playbooks.AFTER_DEPLOY, *given, *settings(step)]


def own_playbook(step: Step, context: RunContext, *arguments: str) -> Iterator[Command]:
    if step.through:
        yield snapshot(step)
    yield [playbooks.named(step.playbook), *arguments]
    yield from check(step, context, playbooks.VERIFY, *AFTER_STEP)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The runs of Ansible that a step is made of."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from pathlib import Path

from .._inventory.roles import CONTROL_PLANE, ETCD
from .._kubespray.collection import COLLECTION
from .model import (
    ADD,
    BALANCERS,
    FIRST,
    FORGET,
    LEAVE,
    REJOIN,
    REMOVE,
    RENEW,
    RESTORE,
    SETTINGS,
    UPGRADE,
    UPGRADE_ETCD,
    Step,
)

# Hosts that the inventory no longer has, and Kubespray must know to remove them.
LEAVING = Path(".k8n") / "leaving.yml"
KUBESPRAY = "k8n.cluster.kubespray"
_SNAPSHOT = "k8n.cluster.snapshot"
_VERIFY, _ADOPT = CHECKS = ("k8n.cluster.verify", "k8n.cluster.adopt")


def _given(**variables: object) -> list[str]:
    return ["-e", json.dumps(variables)] if variables else []


# What starts, or moves to other hosts, has its time. Not as after deploy, which takes all that is on the hosts for
# Kubespray's: it has not run on those that stay.
_PATIENT = _given(k8n_verify_after_step=True)
_DEPLOYED = _given(k8n_verify_after_deploy=True)
# For adopt: what is on the hosts is Kubespray's, and a setting that no run brings stays a difference.
_WHOLE = {"k8n_verify_after_deploy": True, "k8n_verify_after_step": True}
# Kubespray asks the facts of all hosts, whatever the limit: for a new worker, and for no_proxy behind a proxy. Not by
# itself: it knows of no waivers. Without what it would install on the others.
_FACTS = [KUBESPRAY, *_given(k8n_playbook="facts"), "--skip-tags", "bootstrap_os"]


def before_batches(playbook: str) -> list[list[str]]:
    """The arguments of each run that has to come before this playbook runs with a limit."""
    of_kubespray = playbook == KUBESPRAY or playbook.startswith(f"{COLLECTION}.")
    return [_FACTS] if of_kubespray else []


def commands(
    step: Step, inventories: Sequence[str], folder: Path, checked: bool = False
) -> list[list[str]]:
    """The arguments of ansible-playbook for each of a step's runs; folder is that of the inventory.

    checked is whether an earlier step has looked at the hosts for the same change of etcd.
    """
    if step.members:
        runs = _etcd(step, checked)
    elif step.what in (FORGET, REMOVE):
        runs = _removal(step, [*inventories, str(folder / LEAVING)])
    else:
        runs = _ours(step) if step.is_ours else _kubesprays(step)
    # The one there may have a certificate that ends, or the address of a host that has left.
    stale = step.what in (RENEW, UPGRADE) or step.control_plane or step.members
    fetch = stale and (folder / "artifacts" / "admin.conf").exists()
    again = _given(k8n_fetch_kubeconfig=True) if fetch else []
    return [
        [*run, *again] if run[0] in CHECKS else run
        for run in runs
        if step.verifies or run[0] not in CHECKS
    ]


def takes_snapshot(step: Step) -> bool:
    """Whether a snapshot of etcd is among its runs."""
    return any(run[0] == _SNAPSHOT for run in commands(step, (), Path()))


def _limit(*hosts: str) -> list[str]:
    return ["--limit", ",".join(hosts)] if any(hosts) else []


def _snapshot(step: Step) -> list[str]:
    # Each attempt takes one, and only that of the first is the way back.
    all_stay = _given(k8n_snapshots_kept=0) if step.what in (UPGRADE, UPGRADE_ETCD) else []
    return [_SNAPSHOT, *_limit(step.through), *all_stay]


def _playbook(step: Step, *hosts: str) -> list[str]:
    return [KUBESPRAY, *_limit(*hosts), *_given(k8n_playbook=step.playbook, **step.variables)]


def _ours(step: Step) -> Iterator[list[str]]:
    playbook = f"k8n.cluster.{step.playbook}"
    if step.through:
        yield _snapshot(step)
    if step.what == RESTORE:
        given = {**step.variables, "members": step.hosts, "heads": step.heads}
        yield [playbook, *_given(k8n_restore=given)]
    elif step.what == REJOIN:
        yield [playbook, *_given(k8n_rejoin={"members": step.hosts})]
    else:
        yield [playbook, *(_limit(*step.heads) if step.what == FIRST else ())]
    yield [_VERIFY, *_PATIENT]


def _kubesprays(step: Step) -> Iterator[list[str]]:
    if step.is_whole_run:
        yield from (_snapshot(step), ["k8n.cluster.deploy", *_given(**step.variables)])
    elif step.what == UPGRADE_ETCD:
        yield from (_snapshot(step), _FACTS, ["k8n.cluster.etcd_v2_off", *_limit(*step.hosts)])
        yield from ([*_playbook(step, host), "--tags", step.tags] for host in step.hosts)
    elif step.what == UPGRADE:
        yield from (_snapshot(step), _playbook(step))
        if step.control_plane:
            yield [KUBESPRAY, "--tags", "facts,kube-proxy"]
        # As Kubespray sets it for that run: the control plane has its new settings, too.
        yield [_ADOPT, *_given(**_WHOLE, upgrade_cluster_setup=True)]
    elif step.what == SETTINGS:
        yield from (["k8n.cluster.preflight"], [KUBESPRAY, "--tags", step.tags])
        # Then all that is there is what was deployed: changes.py plans a part of a run only where it was so before.
        yield [_VERIFY, *_DEPLOYED]
    elif step.what == ADD:
        yield from (["k8n.cluster.prepare", *_limit(*step.hosts)], ["k8n.cluster.preflight"])
        yield from (_FACTS, _playbook(step, *step.hosts), [_VERIFY, *_PATIENT])


def _removal(step: Step, inventories: Sequence[str]) -> Iterator[list[str]]:
    if step.control_plane:
        yield _snapshot(step)
    if step.what == REMOVE:
        yield _FACTS
    yield [*_playbook(step, *step.hosts), *(word for each in inventories for word in ("-i", each))]
    # Else a whole run follows.
    if step.control_plane and step.verifies:
        yield [KUBESPRAY, "--tags", BALANCERS]
    # The record still has a control plane host.
    yield [_ADOPT if step.control_plane else _VERIFY, *_PATIENT]


def _etcd(step: Step, checked: bool) -> Iterator[list[str]]:
    if not checked:
        # Before anybody leaves: who is to come may not be fit. Only this change is no difference to preflight.
        groups = {ETCD: [*step.members], CONTROL_PLANE: [*step.heads]}
        yield ["k8n.cluster.prepare"]
        yield ["k8n.cluster.preflight", *_given(k8n_planned=groups)]
    yield _snapshot(step)
    if step.what == LEAVE:
        leave = {**step.variables, "through": step.through}
        yield ["k8n.cluster.etcd_leave", *_given(k8n_leave=leave)]
        return
    # Not by deploy: its verify wants the API servers to know the members.
    yield [KUBESPRAY, *_given(**step.variables)]
    yield ["k8n.cluster.etcd_servers"]
    # The record still has the members of before.
    yield [_ADOPT, *_given(**_WHOLE)]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The playbook runs of a restore. Each phase can be repeated.

A kubelet that reaches an API server with an empty etcd deletes its pods, so a rebuild restores the data before it
starts an API server. kubeadm starts etcd and the API server together, so in that case the workers' kubelets are stopped
until the data is restored.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

from ...._kubespray.contract.declared import Tag
from ...._text.words import some
from ...context import RunContext
from ...playbooks import (
    AFTER_STEP,
    DEPLOY,
    FACTS,
    KUBESPRAY,
    PREPARE,
    SKIP_CERT_MANAGER,
    SNAPSHOT,
    VERIFY,
    Command,
    extra_vars,
    limit,
    on_hosts,
)
from ...step import Step
from .. import identity
from ..reinstallation import BASE, IN_RECOVERY, NO_WAIT, Reinstallation, deployed_members
from .model import STATE, Mode, Request
from .survivors import upgrading

# Fetch the kubeconfig: snapshots do not contain it, and the control node may be new.
_FETCH = extra_vars(k8n_fetch_kubeconfig=True)
_NEW_ETCD = extra_vars(_k8n_replaces=[identity.ETCD_CLUSTER])


@dataclass(frozen=True)
class Phase(Step):
    """A step of a restore. During a rebuild, its name is stored in restore.json."""

    what = heading = "restore phase"
    resumed_by = ""

    name: str = ""
    description: str = ""
    runs: Sequence[Command] = ()

    @property
    def title(self) -> str:
        return self.description

    @property
    def kind(self) -> str:
        return f"{self.what} {self.name}"

    def commands(self, context: RunContext) -> Iterable[Command]:
        return self.runs

    def advice(self) -> str:
        return "Fix the error above."

    def finish(self, folder: Path) -> None:
        if saved := STATE.read(folder):
            STATE.write(
                folder, STATE.dumps({"snapshot": saved.snapshot, "done": [*saved.done, self.name]})
            )


def _phase(name: str, title: str, runs: Iterable[Command]) -> Phase:
    # pylint: disable-next=redundant-keyword-arg  # pylint misses the inherited fields.
    return Phase((), "restore", name=name, description=title, runs=[*runs])


def of(request: Request, mode: Mode) -> list[Phase]:
    return {
        Mode.IN_PLACE: in_place,
        Mode.REBUILD: rebuild,
        Mode.NEW_ETCD: _new_etcd,
        Mode.KEEP_DATA: _keep_data,
        Mode.KEYS: _keys,
    }[mode](request)


def in_place(request: Request) -> list[Phase]:
    # Hosts with the k8n-recovering file belong to an unfinished rebuild, perhaps from another control node. With
    # kubeadm-managed etcd, that left the kubelets stopped, so restart them.
    unfinished = request.having("recovering", request.hosts.core)
    finish = [on_hosts(restart=request.kubelets, finish=unfinished)] if unfinished else []
    return [
        _data(request, request.members, request.control_plane),
        _verify(request, unfinished, *finish),
    ]


def _verify(
    request: Request, installed: Sequence[str], *before: Command, options: Sequence[str] = ()
) -> Phase:
    # With AFTER_STEP, verify records every inventory host as deployed. Omit it if some host is neither recorded nor
    # just installed, because an unfinished apply may have left that host partly installed.
    recorded = [each.name for each in request.record.hosts] if request.record else request.probes
    as_step = AFTER_STEP if installed and {*request.probes} <= {*recorded, *installed} else []
    # Let verify wait six minutes, because pods that crashed during the outage restart after a back-off of up to five.
    patience = extra_vars(_k8n_settle_seconds=360)
    return _phase(
        "verify", "Verify the cluster", [*before, [VERIFY, *as_step, *patience, *options]]
    )


def _keys(request: Request) -> list[Phase]:
    seed = on_hosts(snapshot=request.snapshot["source"], seed=request.hosts.core, overwrite=False)
    return [
        _phase("keys", "Install the missing CAs and keys", [seed]),
        _verify(request, []),
    ]


def reinstallation(request: Request) -> Reinstallation:
    found = request.hosts
    lost = [host for host in request.control_plane if host not in request.servers]
    lost += request.lost
    lost += (
        request.having("joined", request.kubelets)
        if request.lacks_keys and not request.servers
        else ()
    )
    work = Reinstallation.of(found, [*dict.fromkeys(lost)], deployed_members(found, request.record))
    remaining = upgrading(request) if found.survivors else None
    return work.during_upgrade(remaining) if remaining else work


def _keep_data(request: Request) -> list[Phase]:
    work = reinstallation(request)
    plays: dict[str, object] = {
        "snapshot": request.snapshot["source"],
        "seed": request.control_plane,
    }
    if request.with_other_ca("etcd"):
        plays.update(seed=request.hosts.core, reload=request.having("etcd", request.members))
    install = [*work.install()]
    if request.lacks_keys:
        workers = [
            host
            for host in work.hosts
            if host in request.kubelets and host not in request.control_plane
        ]
        # Do not copy the snapshot's certificates to the hosts: kubeadm would treat a ca.crt without its key as an
        # external CA.
        plays.update(seed=[], stop=workers, unjoin=workers)
        new_ca = extra_vars(_k8n_replaces=[identity.KUBERNETES_CA])
        install = [*work.install(*new_ca), on_hosts(refresh=workers), [SNAPSHOT]]
    return [
        _phase("prepare", "Check and prepare the hosts", work.prepare()),
        _phase(
            "keys", "Install the keys and update the etcd members", work.keys_and_members(**plays)
        ),
        _phase("hosts", f"Install {some(work.hosts)}", install),
        _phase("finish", "Finish the recovery", [on_hosts(finish=work.hosts)])
        if work.pins
        else _verify(
            request, work.hosts, on_hosts(finish=work.hosts), options=[*_FETCH, *work.new_baseline]
        ),
    ]


def _new_etcd(request: Request) -> list[Phase]:
    work, members = reinstallation(request), request.members
    running = request.having("control_plane", request.control_plane)
    hosts = [*dict.fromkeys([*work.hosts, *(host for host in members if host not in running)])]
    keys = on_hosts(
        snapshot=request.snapshot["source"],
        begin=hosts,
        suspend=running,
        seed=[*dict.fromkeys([*hosts, *members])],
        overwrite=False,
        empty=work.stale,
    )
    nodes = work._replace(
        hosts=[host for host in work.hosts if host in request.kubelets], joining=[], stale=[]
    )
    return [
        _phase("prepare", "Check and prepare the hosts", work.prepare()),
        _phase("keys", "Stop the API servers and install the keys", [keys]),
        _install_etcd(),
        _data(request, members, running),
        *(
            [_phase("hosts", f"Install {some(nodes.hosts)}", nodes.install())]
            if nodes.hosts
            else []
        ),
        _verify(request, [*hosts, *members], on_hosts(finish=hosts), options=work.new_baseline),
    ]


def _install_etcd() -> Phase:
    variables = extra_vars(download_container=False, force_etcd_cert_refresh=True)
    return _phase(
        "etcd",
        "Install etcd",
        [[KUBESPRAY, "--tags", f"{BASE},{Tag.ETCD}", *variables, *_NEW_ETCD]],
    )


def rebuild(request: Request) -> list[Phase]:
    first = request.control_plane[0]
    workers = [host for host in request.probes if host not in request.control_plane]

    def own(**parts: Sequence[str]) -> Command:
        return on_hosts(snapshot=request.snapshot["source"], **parts)

    # Copy the snapshot's keys to the first host again. If kubeadm init was interrupted, the fix is kubeadm reset, which
    # deletes them.
    start = _phase(
        "first",
        f"Start the control plane on {first}",
        [
            FACTS,
            own(seed=[first], stop=workers if request.by_kubeadm else []),
            [
                KUBESPRAY,
                *limit(first),
                "--tags",
                f"{BASE},{Tag.NODE},{Tag.CONTROL_PLANE}",
                *NO_WAIT,
                *_NEW_ETCD,
            ],
        ],
    )
    if request.by_kubeadm:
        middle = [start, _data(request, [first], [first])]
    else:
        middle = [
            _install_etcd(),
            _data(request, request.members, []),
            start,
        ]
    hosts = [*dict.fromkeys([*request.control_plane, *request.members])]
    survivors = [] if request.by_kubeadm else request.having("etcd", request.members)
    reconnect = own(
        restart=[first, *workers] if request.by_kubeadm else [],
        wait=[first],
        joining=[
            host for host in dict.fromkeys([*request.control_plane, *request.lost]) if host != first
        ],
        readdress=workers,
        taken=request.snapshot["cluster"].get("taken", ""),
    )
    return [
        _phase(
            "prepare",
            "Check and prepare the hosts",
            [["k8n.cluster.__internal.preflight_before_prepare", *IN_RECOVERY], [PREPARE]],
        ),
        _phase("keys", "Install the CAs and keys", [own(begin=hosts, seed=hosts, empty=survivors)]),
        *middle,
        _phase("nodes", "Wait for the node status to update", [reconnect]),
        _phase(
            "deploy",
            "Deploy the rest and verify the cluster",
            [[DEPLOY, *NO_WAIT, *IN_RECOVERY, *SKIP_CERT_MANAGER, *_FETCH], on_hosts(finish=hosts)],
        ),
    ]


def _data(request: Request, members: Sequence[str], restarted: Sequence[str]) -> Phase:
    given = {
        "snapshot": request.snapshot["source"],
        "sources": members[:1],
        "members": members,
        "heads": restarted,
        "install_key": bool(request.without_encryption_key),
    }
    command = ["k8n.cluster.__internal.etcd_restore", *extra_vars(_k8n_restore=given)]
    return _phase("data", f"Restore etcd on {', '.join(members)}", [command])

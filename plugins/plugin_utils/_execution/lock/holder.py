# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Acquire and release the cluster lock for this run, across its hosts and tasks."""

from __future__ import annotations

import dataclasses
import getpass
import json
import os
import secrets
import socket
import time
from collections.abc import Collection
from pathlib import Path

from ansible import context

from ..._ansible.refused import RefusedError
from .. import processes, streams
from . import keeper, lease

BREAK = "k8n_break_lock"
# The environment variable that tells a run that its parent holds the lock. The lock playbooks read it too.
INHERITED = "K8N_PARENT_LOCK"


@dataclasses.dataclass
class _State:
    """This run's lock state. It is stored in a file, because each task runs in a separate process."""

    id: str
    holder: str
    hosts: list[str] = dataclasses.field(default_factory=list)
    errors: dict[str, str] = dataclasses.field(default_factory=dict)
    refusal: str = ""
    locked: bool = False

    def save(self) -> None:
        _path().write_text(json.dumps(dataclasses.asdict(self)), encoding="utf-8")


def _path() -> Path:
    return processes.run_directory() / "k8n-lock.json"


def _load() -> _State:
    if _path().exists():
        return _State(**json.loads(_path().read_bytes()))
    try:
        user = getpass.getuser()
    except (KeyError, OSError):
        user = f"uid {os.getuid()}"
    playbooks = " ".join(Path(each).name for each in context.CLIARGS.get("args", ()))
    since = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime())
    return _State(
        secrets.token_hex(6),
        f"{user}@{socket.gethostname()} since {since} ({playbooks}, pid {processes.main_pid()})",
    )


def shared() -> dict[str, str]:
    """Return the environment variables with which a child run shares this run's lock."""
    state = _load()
    return {INHERITED: state.id} if state.locked else {}


def claim(name: str, host: lease.Host, broken: Collection[str]) -> None:
    """Try to write this run's lease file, its share of the cluster lock, on one host. confirm() reports the result."""
    state = _load()
    if state.locked or state.refusal or name in state.hosts:
        return
    own = lease.Lease(state.id, state.holder)

    def waiting(other: lease.Lease) -> None:
        streams.say(
            f"\n{name} has lock {other.id}, held by {other.holder}. "
            f"Waiting up to {lease.EXPIRY_SECONDS} s to see whether that run is still active."
        )

    try:
        lease.acquire(host, own, broken, waiting)
    except lease.HostError as exc:
        state.errors[name] = str(exc)
    except lease.HeldError as exc:
        state.refusal = (
            f"The cluster is locked by {exc.lease.holder}, found on {name}. That run is still active: wait for it "
            f"or stop it, then run this command again. To override the lock, add: -e {BREAK}={exc.lease.id}"
        )
    else:
        state.hosts.append(name)
    state.save()
    if name in state.hosts:
        keeper.start(host, own, _path())


def confirm(required: bool) -> list[str]:
    """Return the hosts on which this run holds the cluster lock. On failure, release it and raise RefusedError.

    A lease on one host is enough, because a restore must work when most hosts are lost.
    """
    state = _load()
    if state.hosts and not state.refusal:
        state.locked = True
        state.save()
        return state.hosts
    release()
    if state.refusal:
        raise RefusedError("", state.refusal)
    if required and state.errors:
        raise RefusedError(
            "\n".join(f"- {name}: {error}" for name, error in state.errors.items()),
            "Cannot lock the cluster on any control plane or etcd host. Fix the errors above. "
            f"To run without the lock, add: -e {BREAK}={lease.ALL}",
        )
    return []


def release() -> None:
    """Release the lock, and wait until the leases are removed from all reachable hosts."""
    _path().unlink(missing_ok=True)
    keeper.wait()

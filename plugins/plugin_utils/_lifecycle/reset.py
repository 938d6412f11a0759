# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Describe what a cluster reset deletes, and ask for confirmation before a cluster or host is reset."""

from __future__ import annotations

import shutil
import tempfile
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from .._ansible import terminal
from .._ansible.refused import RefusedError
from .._files.state import git
from .._files.state.store import DIRECTORY
from .._inventory.deployed import Deployed
from .._text.outside import show
from .._text.words import some

VARIABLE, SNAPSHOT = "k8n_reset", "k8n_snapshot_before_reset"
_STATE = (
    "deployed.json", "hosts.json", "settings.json", "plan.json", "facts", "maintain.json", "operation.json",
    "restore.json", "rollback.json", "hosts.before-change.json",
)  # fmt: skip
_NOTHING = "Nothing was changed."
_STOPPED = f"Stopped. {_NOTHING}"
_MOST = 20


def identity(directory: Path, hosts: Sequence[str]) -> str:
    """Return a line with the cluster's directory and hosts, to print above a destructive prompt."""
    return f"This is the cluster in {directory}, with the hosts {some(hosts, _MOST)}."


def lines(name: str, hosts: Sequence[str], record: Deployed | None) -> Iterator[str]:
    """Yield the output lines that describe what Kubespray's reset role does to the inventory's hosts."""
    yield f"RESET: the whole cluster {name}. Its hosts are {some(hosts, _MOST)}."
    known = [member.name for member in record.hosts] if record else []
    if left := [host for host in known if host not in hosts]:
        yield (
            f"Not reset, because no longer in the inventory: {some(left, _MOST)}. These hosts keep running "
            "unmanaged. To reset them too, add them to the inventory first."
        )
    if known and (new := [host for host in hosts if host not in known]):
        yield (
            "These hosts are also reset, although they were never verified as part of this cluster: "
            f"{some(new, _MOST)}."
        )
    yield "\nPermanently deleted:"
    yield "- the etcd data, with all Kubernetes objects: workloads, Secrets and volume bindings"
    yield "- on each host, all containers, images and emptyDir data"
    yield "- on each host, the cluster's iptables rules; the host's own rules too if you set flush_iptables to true"
    yield "- binaries, certificates and settings of Kubernetes, etcd and the container engine; root's .kube and .helm"
    yield "\nThe network service of each host restarts. Data in hostPath and external volumes is kept."


def confirmed(name: str, given: object, display: Any, snapshot: bool) -> bool:
    """Confirm a cluster reset, and return whether to take a snapshot first. See named() for arguments and errors.

    `snapshot` is false if the user has declined it with an option.
    """
    named(name, given, display, "it")
    if given is not None or not snapshot:
        return snapshot
    question = "Take a snapshot of etcd first, and store it on the control node?"
    try:
        return terminal.agreed(display, question, default=True) is not False
    except terminal.StoppedError as exc:
        raise RefusedError("", _STOPPED) from exc


def clear(directory: Path, credentials: Path) -> bool:
    """Delete the state files of a cluster that is gone, and move its keys aside. Return whether there were any.

    Kubespray would give the keys in `credentials` to the next cluster. Raises OSError.
    """
    state = [path for name in _STATE if (path := directory / DIRECTORY / name).exists()]
    for path in state:
        if path.is_dir():
            shutil.rmtree(path)
        else:
            path.unlink()
    if keys := sorted(credentials.glob("*.creds")):
        git.protect(directory)
        prefix = time.strftime("credentials.before-%Y-%m-%dT%H-%M-%SZ.", time.gmtime())
        aside = tempfile.mkdtemp(prefix=prefix, dir=directory / DIRECTORY)
        for path in keys:
            shutil.move(path, aside)
    return bool(state or keys)


def named(name: str, given: object, display: Any, what: str) -> None:
    """Raise RefusedError unless the user confirms the reset with the cluster's name.

    `given` is the value of k8n_reset, or None to prompt for the name. `what` is the object of "To reset ..." in the
    prompt.
    """
    said = given
    if given is None:
        try:
            said = terminal.ask(
                display, f"To reset {what}, type the name of the cluster's directory:"
            )
        except terminal.StoppedError as exc:
            raise RefusedError("", _STOPPED) from exc
    if said is None:
        raise RefusedError(
            "",
            f"No terminal to confirm the reset. {_NOTHING} To reset {what}: -e {VARIABLE}={name}",
        )
    if str(said) != name:
        raise RefusedError("", f"{other_name(name, said)} {_NOTHING}")


def other_name(name: str, said: object) -> str:
    return f"This cluster is called {name}, after its directory, not {show(said)}."

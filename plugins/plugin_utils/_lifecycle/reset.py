# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Describe what a cluster reset deletes, and ask for confirmation before a cluster or host is reset."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from .._ansible import terminal
from .._ansible.refused import RefusedError
from .._inventory.deployed import Deployed
from .._text.outside import show
from .._text.words import some

VARIABLE = "k8n_reset"
_NOTHING = "Nothing was changed."
_STOPPED = f"Stopped. {_NOTHING}"
_MOST = 20


def name_of(record: Deployed | None, settings: Mapping[str, Any]) -> str:
    """Return the recorded cluster name, or else the one that kubespray_settings returned."""
    known = record.settings.get("cluster_name") if record else None
    return str(known or settings["cluster_name"])


def identity(directory: Path, hosts: Sequence[str]) -> str:
    """Return a line with the cluster's directory and hosts, to print above a destructive prompt.

    The cluster name alone would not identify it, because most clusters keep the default name.
    """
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
    yield "- on each host, all iptables rules, including those unrelated to Kubernetes, unless flush_iptables is false;"
    yield "  the host then accepts all traffic"
    yield "- binaries, certificates and settings of Kubernetes, etcd and the container engine; root's .kube and .helm"
    yield "\nThe network service of each host restarts. Data in hostPath and external volumes is kept."


def confirmed(name: str, given: object, display: Any) -> bool:
    """Confirm a cluster reset, and return whether to take a snapshot first. See named() for arguments and errors."""
    named(name, given, display, "it")
    question = "Take a snapshot of etcd first, and store it on the control node?"
    try:
        return given is None and bool(terminal.agreed(display, question, default=True))
    except terminal.StoppedError as exc:
        raise RefusedError("", _STOPPED) from exc


def named(name: str, given: object, display: Any, what: str) -> None:
    """Raise RefusedError unless the user confirms the reset with the cluster's name.

    `given` is the value of k8n_reset, or None to prompt for the name. `what` is the object of "To reset ..." in the
    prompt.
    """
    said = given
    if given is None:
        try:
            said = terminal.ask(display, f"To reset {what}, type the name of the cluster:")
        except terminal.StoppedError as exc:
            raise RefusedError("", _STOPPED) from exc
    if said is None:
        raise RefusedError(
            "",
            f"No terminal to confirm the reset. {_NOTHING} To reset {what}: -e {VARIABLE}={name}",
        )
    if said != name:
        raise RefusedError("", f"This cluster is not called {show(said)}. {_NOTHING}")

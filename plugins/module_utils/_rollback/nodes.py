# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Save and restore the labels, taints and cordons of the nodes. Functions raise AskError."""

from __future__ import annotations

from typing import Any, Collection, Iterator, Mapping

from .._cluster.ask import AskError, do
from .._cluster.observation import Host
from . import listing

# Kubespray and kubeadm set the labels and taints with this prefix, besides those of the inventory.
_ROLE = "node-role.kubernetes.io/"


def read(host: Host) -> dict[str, Any]:
    return {
        each["metadata"]["name"]: {
            "label": each["metadata"].get("labels", {}),
            "taint": {
                f"{taint['key']}:{taint['effect']}": taint.get("value", "")
                for taint in each["spec"].get("taints", ())
            },
            "unschedulable": each["spec"].get("unschedulable", False),
        }
        for each in listing.items(host, "nodes")
    }


def restore(host: Host, saved: Mapping[str, Any], keys: Collection[str]) -> Iterator[str]:
    """Restore the labels KEY and the taints KEY:EFFECT in `keys`, and yield what differed."""
    for name, now in read(host).items():
        for verb in ("label", "taint") if name in saved else ():
            before = saved[name][verb]
            changes = [
                _assignment(key, before.get(key))
                for key in sorted({*before, *now[verb]})
                if (key in keys or key.startswith(_ROLE)) and before.get(key) != now[verb].get(key)
            ]
            if changes:
                do(host.kubectl(verb, "--overwrite", "node", name, "--", *changes), AskError)
                yield f"Node/{verb}s/{name}"


def _assignment(key: str, value: str | None) -> str:
    """Return kubectl's argument for a label or a taint."""
    name, colon, effect = key.partition(":")
    return f"{key}-" if value is None else f"{name}={value}{colon}{effect}"

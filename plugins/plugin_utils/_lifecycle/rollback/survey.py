# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Collect from the inventory and Kubespray's source what is needed to back up and roll back a change."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..._ansible.settled import Settled
from ..._inventory import roles as host_roles
from ..._kubespray import collection
from ..._kubespray.assertions.names import strings
from ..._kubespray.index import source
from ..._kubespray.reach import Roles
from ..._kubespray.settings.history import History
from .. import options
from ..run_view import RunView
from . import scope

_OBJECT_ROLES = ("kubernetes-apps", "network_plugin")
# The minimum length of a string to mask as a secret. A shorter one would also match harmless text.
_SHORTEST_SECRET = 4


def cluster(view: RunView, names: Sequence[str]) -> dict[str, Any]:
    """Return the hosts by role, the value of k8n_rollback, and `is_coupled`.

    `is_coupled` is true if an add-on or the network plugin reads one of the changed variables in `names`.
    """
    roles = Roles(_history(view).root)
    core = [*view.control_plane, *host_roles.etcd_members(view.groups, view.hostvars)]
    variables = Settled(view.hostvars[view.control_plane[0]])
    return {
        "hosts": [*dict.fromkeys((*core, *view.hosts))],
        "control_plane": [*view.control_plane],
        "etcd": core[len(view.control_plane) :],
        "rollback": options.flag(variables, options.ROLLBACK, default=True),
        "is_coupled": any(
            role.startswith(_OBJECT_ROLES) for name in names for role in roles.readers(name)
        ),
    }


def to_save(view: RunView, follow_ups: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return the request of change_agent's step "save"."""
    history = _history(view)
    index = source.of(history.root)
    hosts = [
        *{
            id(each): each for each in map(history.values, (*view.control_plane, *view.hosts))
        }.values()
    ]
    files = scope.of_files(index, hosts)
    # A follow-up may remove a file that an old value of a variable has placed elsewhere.
    left = (each["target"] for each in follow_ups if each["action"] in ("file", "line"))
    files["patterns"] += (each.partition("=")[0] for each in left)
    return {**files, "objects": scope.of_objects(index, hosts, follow_ups)}


def secrets(view: RunView, names: Sequence[str], host: str) -> list[str] | None:
    """Return the strings to mask in output, longest first, from the secret variables among `names`.

    Return None if none of the variables is secret.
    """
    history = _history(view)
    hidden = [name for name in names if history.is_hidden(name, host)]
    found = {each for name in hidden for each in _texts(history, name, host)}
    return sorted(found, key=len, reverse=True) if hidden else None


def _texts(history: History, name: str, host: str) -> Iterator[str]:
    values = history.values(host)
    # Yield each word of a value too, because a component's error message may quote only one word.
    for text in (values.text(name) or "", *strings(values.get(name))):
        yield from (each for each in (text, *text.split()) if len(each) >= _SHORTEST_SECRET)


def _history(view: RunView) -> History:
    if history := view.history(view.recorded_settings):
        return history
    raise collection.KubesprayError(collection.not_installed())

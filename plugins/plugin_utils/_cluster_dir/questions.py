# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Prompt at the terminal for the inventory options that were not given."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from . import inventory_options
from .mistakes import InitError

_QUESTIONS = {
    "user": "SSH user [same as for this ansible-playbook run]:",
    "port": "SSH port [22]:",
    "jump_host": "SSH jump host, as user@address [none]:",
    "control_plane": "Control plane hosts: a count, or their addresses [1]:",
    "etcd": "etcd members: an odd count, or their addresses [3 with three or more hosts]:",
    "naming": "Hostname pattern [node-{ip}]:",
    "zones": "Zones, as rack1=10.10.1.0/24,rack2=10.10.2.0/24 [one for each /24]:",
}
Ask = Callable[[str], "str | None"]
Agreed = Callable[[str, bool], "bool | None"]


def not_given(given: Mapping[str, Any]) -> list[str]:
    """Return the names of the options that were not given."""
    return [name for name in _QUESTIONS if name not in given]


def first(names: list[str]) -> str:
    """Return the opening question, which offers the defaults for all of these options."""
    what = {
        "user": "login",
        "port": "port",
        "jump_host": "jump host",
        "control_plane": "control plane",
        "etcd": "etcd",
        "naming": "names",
        "zones": "zones",
    }
    return f"Use the defaults for {', '.join(what[name] for name in names)}?"


def answers(
    given: Mapping[str, Any], ask: Ask, agreed: Agreed, say: Callable[[str], None]
) -> dict[str, Any]:
    """Return `given` plus the user's answers. Without a terminal, or if the defaults are accepted, add nothing."""
    names = not_given(given)
    found = dict(given)
    if not names or agreed(first(names), True) is not False:
        return found
    for name in names:
        while answer := ask(_QUESTIONS[name]):
            try:
                inventory_options.options({name: answer})
            except InitError as exc:
                say(str(exc))
                continue
            found[name] = answer
            break
    return found

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Accept the results of earlier tasks either directly or as the name of a registered variable.

Passing the name is faster. Up to 2.18, ansible-core converts a template's result to a string and parses it again, which
for the results of 300 hosts costs a second per task, on every host that receives them.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._text.outside import show

_WANTED = "a dictionary, or the name of a registered variable that holds one"


class RegisteredError(Exception):
    """An option's value is neither a task result nor the name of a registered variable.

    The caller prefixes the message with the option's name.
    """


def result(given: object, variables: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the task result `given`. If `given` is a string, return the variable of that name in `variables`.

    Raises RegisteredError if the value is not a mapping.
    """
    found = variables.get(given) if isinstance(given, str) else given
    if not isinstance(found, Mapping):
        raise RegisteredError(f"is {show(given)}, it must be {_WANTED}")
    return found


def of_hosts(given: object, task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Return a mapping from each host to its task result. Raises RegisteredError.

    `given` is that mapping itself, or the name of a registered variable, or NAME.KEY. A variable name is looked up on
    every host of the play, and gives None for a host that lacks it. NAME.KEY means that the variable NAME holds all
    hosts' results under KEY; hosts that are missing there are omitted.
    """
    if not isinstance(given, str):
        return dict(result(given, task_vars))
    name, _dot, key = given.partition(".")
    if key:
        together = result(result(name, task_vars).get(key), task_vars)
        return {
            host: together[host] for host in task_vars["ansible_play_hosts"] if host in together
        }
    hostvars = task_vars["hostvars"]
    found = {host: hostvars.raw_get(host).get(given) for host in task_vars["ansible_play_hosts"]}
    if all(each is None for each in found.values()):
        raise RegisteredError(
            f"is {show(given)}, but no host has that variable; it must be {_WANTED}"
        )
    return found

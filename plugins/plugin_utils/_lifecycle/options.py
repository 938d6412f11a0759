# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The variables with which a user confirms, accepts or requests a change."""

from __future__ import annotations

import json
import shlex
from collections.abc import Mapping
from typing import Any, NamedTuple

from ansible.module_utils.parsing.convert_bool import boolean

from .._ansible.refused import RefusedError
from .._text.outside import is_word, show

CONFIRM, REPAIR, ACCEPT_BUDGETS = "k8n_confirm", "k8n_repair", "k8n_accept_budgets"
FULL_RUN, DEAD, ROLLBACK = "k8n_full_run", "k8n_accept_dead", "k8n_rollback"
ENCRYPTS = "kube_encrypt_secret_data"
# The extra variable in which apply passes Step.postponed.
POSTPONED = "_k8n_postponed"
AUTO_APPROVE = "k8n_auto_approve"


class Options(NamedTuple):
    """The user's plan options. `confirmed` lists what a refusal has named; `budgets` are NAMESPACE/NAME."""

    confirmed: tuple[str, ...] = ()
    repair: bool = False
    budgets: tuple[str, ...] = ()
    full_run: bool = False
    dead: tuple[str, ...] = ()
    serial: object = None

    def arguments(self) -> str:
        """Return the options as -e arguments, to append to a command."""
        given = {
            CONFIRM: ",".join(self.confirmed),
            REPAIR: "true" if self.repair else "",
            ACCEPT_BUDGETS: ",".join(self.budgets),
            FULL_RUN: "true" if self.full_run else "",
            DEAD: ",".join(self.dead),
        }
        words = [f"{name}={value}" for name, value in given.items() if value]
        if self.serial is not None:
            words.append(
                json.dumps({"serial": self.serial})
                if isinstance(self.serial, list)
                else f"serial={self.serial}"
            )
        return "".join(f" -e {shlex.quote(word)}" for word in words)


def read(extra: Mapping[str, Any], variables: Mapping[str, Any]) -> Options:
    """Read the options. Raises RefusedError.

    k8n_confirm and k8n_repair count only as extra variables: in group_vars they would apply to every run.
    """
    return Options(
        name_list(extra, CONFIRM, "NAME"),
        flag(extra, REPAIR),
        name_list(variables, ACCEPT_BUDGETS, "NAMESPACE/NAME"),
        flag(variables, FULL_RUN),
        name_list(variables, DEAD, "HOST"),
    )


def flag(variables: Mapping[str, Any], name: str, default: bool = False) -> bool:
    """Return a boolean option, or `default` if it is not set. Raises RefusedError."""
    try:
        return bool(boolean(variables.get(name, default)))
    except TypeError as exc:
        raise RefusedError(
            "", f"{name} is {show(variables[name])}; expected true or false."
        ) from exc


def name_list(variables: Mapping[str, Any], variable: str, form: str) -> tuple[str, ...]:
    value = variables.get(variable) or []
    names = value.replace(",", " ").split() if isinstance(value, str) else value
    if not isinstance(names, (list, tuple)) or not all(
        isinstance(name, str)
        and is_word(name)
        and (variable == CONFIRM or name.count("/") == form.count("/"))
        for name in names
    ):
        raise RefusedError(
            "",
            f"{variable} is {show(value)}; expected a list of names: -e {variable}={form},{form}",
        )
    return tuple(map(str, names))

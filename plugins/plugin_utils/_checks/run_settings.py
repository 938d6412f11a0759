# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Parse the user's variables that apply to a whole run of checks rather than to one host."""

from __future__ import annotations

import math
from collections.abc import Callable
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from .._files.safe_directory import is_root_directory
from .._text.outside import show

_PATH = "the path of a directory other than /"


def _seconds(value: object) -> float:
    if isinstance(value, bool) or not isinstance(value, (int, float, str)):
        raise ValueError
    number = float(value)
    if not 0 <= number < math.inf:
        raise ValueError
    return number


def _whole_seconds(value: object) -> int:
    number = math.ceil(_seconds(value))
    if not number:
        raise ValueError
    return number


def _folder(value: object) -> str:
    if not isinstance(value, str) or not value or "\0" in value or is_root_directory(value):
        raise ValueError
    return value


# {variable: (key in the result, parser, description of valid values, default)}
_SETTINGS: dict[str, tuple[str, Callable[[object], Any], str, Any]] = {
    "k8n_report_dir": ("report_dir", _folder, _PATH, None),
    # True if this run checks only one batch of the hosts. It then leaves the checks that need all hosts, or that are
    # the same for all, to the playbook that merges the batches' results.
    "k8n_batch": ("batch", boolean, "true or false", False),
    "k8n_between": ("between", boolean, "true or false", True),
    "k8n_fetch_kubeconfig": ("fetch_kubeconfig", boolean, "true or false", False),
    "k8n_probe_timeout": ("probe_timeout", _whole_seconds, "a number of seconds above 0", 180),
    "k8n_verify_workload": ("verify_workload", boolean, "true or false", True),
    "k8n_verify_wait_seconds": ("verify_wait_seconds", _seconds, "a number of seconds", None),
}


def read(get: Callable[[str], object]) -> tuple[dict[str, Any], list[str]]:
    """Return the settings by name, and an error for each invalid one. `get` returns a variable's value or None."""
    found: dict[str, Any] = {}
    mistakes = []
    for variable, (name, fit, wanted, default) in _SETTINGS.items():
        value = get(variable)
        found[name] = default
        try:
            if value is not None:
                found[name] = fit(value)
        except (TypeError, ValueError, OverflowError):
            mistakes.append(f"{variable} is {show(value)}; it must be {wanted}.")
    return found, mistakes

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the private Ansible functions that our performance callbacks patch are still as expected."""

from __future__ import annotations

import inspect
from collections.abc import Mapping
from pkgutil import resolve_name

from ansible.release import __version__
from ansible.utils.display import Display


def are_known(
    callback: str, hooks: Mapping[str, str], uses: Mapping[str, set[str]] | None = None
) -> bool:
    """Return True if every function or class in `hooks` has the expected parameters; otherwise warn.

    `uses` maps functions to attribute names that their code must still contain. Ansible prints the warning once per
    run.
    """
    changed = [name for name, parameters in hooks.items() if _parameters(name) != parameters]
    changed = changed or [name for name, used in (uses or {}).items() if not used <= _names(name)]
    if changed:
        say_unknown(callback, changed)
    return not changed


def say_unknown(callback: str, changed: list[str]) -> None:
    """Warn that the callback is disabled because these Ansible internals have changed."""
    Display().warning(
        f"The callback k8n.cluster.{callback} does not support ansible-core {__version__} and is disabled:"
        f" {', '.join(changed)} changed. The run is slower; its results are the same."
    )


def _parameters(name: str) -> str | None:
    try:
        return " ".join(inspect.signature(resolve_name(name)).parameters)
    except (ImportError, AttributeError, TypeError, ValueError):
        return None


def _names(name: str) -> set[str]:
    try:
        return set(resolve_name(name).__code__.co_names)
    except (ImportError, AttributeError):
        return set()

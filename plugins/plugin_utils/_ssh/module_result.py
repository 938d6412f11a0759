# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Remove the keys that Ansible would act on from a module's result, because a host may be broken or hostile."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from .._text.outside import printable
from .interpreter import FACT

# The result keys that Ansible acts on: it turns facts into variables, changes its inventory for add_host and add_group,
# and prints the rest as its own output.
_ACTED_ON = (
    "ansible_facts",
    "warnings",
    "deprecations",
    "exception",
    "add_host",
    "add_group",
    "diff",
)
# Result keys that a host must not return. Only the control node sets them, after it has evaluated the host's
# measurements.
_OURS = ("problems", "fix")
_MOST_WARNINGS = 20
_LONGEST = 500


def cleaned(result: Mapping[str, Any], host: str, python: object = None) -> dict[str, Any]:
    """Return the result without the keys that Ansible would act on, and with warnings attributed to the host.

    `python` is the interpreter that Ansible itself discovered, if any. It is the only fact that is kept.
    """
    left = {*_ACTED_ON, *_OURS}
    kept = {name: value for name, value in result.items() if name not in left}
    warnings = list(_said(result.get("warnings"), host))
    if strange := [name for name in _OURS if name in result]:
        warnings.append(
            f"{host} returned {' and '.join(strange)} of its own, which are ignored: a host may report only "
            "measurements, not findings."
        )
    if warnings:
        kept["warnings"] = warnings
    if isinstance(python, str) and python.startswith("/") and python.isprintable():
        kept["ansible_facts"] = {FACT: python}
    return kept


def kept(result: Mapping[str, Any]) -> dict[str, Any]:
    """Return the facts and warnings of a result from cleaned()."""
    return {name: result[name] for name in ("ansible_facts", "warnings") if name in result}


def _said(warnings: object, host: str) -> Iterable[str]:
    given = warnings if isinstance(warnings, (list, tuple)) else ()
    for warning in given[:_MOST_WARNINGS]:
        # From ansible-core 2.19 on, a warning is an object.
        text = warning if isinstance(warning, str) else getattr(warning, "msg", warning)
        yield f"{host} says: {printable(text, _LONGEST)}"

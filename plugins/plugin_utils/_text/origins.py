# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Describe where an Ansible setting comes from, and how to change it there.

Origins have the format of `ansible-config dump`. The advice must name the source in effect: editing ansible.cfg changes
nothing if an environment variable overrides it.
"""

from __future__ import annotations

import shlex
from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from .fixes import extended

DEFAULT = "default"
# The origin to use for a setting that comes from an Ansible variable of unknown name. ansible-core 2.17 does not report
# the name.
A_VARIABLE = "a variable of the host"
# ansible-config's origin prefixes for a variable, an environment variable and a command-line option.
_VARIABLE, _ENVIRONMENT, _OPTION = "var", "env", "cli"
# The origin that Ansible reports for a command-line value that reaches a task as a keyword.
_KEYWORD = "keyword"


class Key(NamedTuple):
    """The ansible.cfg key of a setting, whether or not the file sets it."""

    section: str
    name: str
    file: str = "ansible.cfg"


def said(origin: str) -> str:
    """Return the origin, worded for a message."""
    if origin == DEFAULT:
        return "Ansible's default"
    if origin == A_VARIABLE:
        return origin
    return _named(origin) or origin


def place(origin: str, key: Key) -> str:
    """Return the variable, option or ansible.cfg key that holds the setting, worded for a message."""
    named = _named(origin)
    if not named:
        return _in_file(key, "")
    return named if named.startswith("--") else f"the {named}"


def change(origin: str, key: Key, text: str) -> str:
    """Return advice on how to set a setting to the value `text` in the place that `origin` names.

    The advice has no final period. For an environment variable, it is a Fix with an export command.
    """
    kind, name = _parts(origin)
    if kind == _ENVIRONMENT:
        return Fix(
            f"Set the environment variable {name} to {text}",
            [on_control_node(f"export {name}={shlex.quote(text)}")],
        )
    if kind == _VARIABLE:
        return f"Set the variable {name} to {text} where it is defined, in the inventory or with -e"
    if kind == _OPTION:
        return f"Run with --{name}={shlex.quote(text)}"
    return f"Set {_in_file(key, f' = {text}')}"


def change_or_run_with(origin: str, key: Key, option: str, text: str) -> str:
    """Like change(), but also offer the command-line `option` if that would take effect."""
    run = f"run with {option}={text}"
    if _parts(origin)[0] == _OPTION:
        return run[0].upper() + run[1:]
    done = change(origin, key, text)
    # Do not offer the command-line option if a variable holds the setting, because the variable would override it.
    return done if of_variable(origin) else extended(done, f", or {run}")


def of_variable(origin: str) -> bool:
    """Return whether the origin is an Ansible variable."""
    return _parts(origin)[0] == _VARIABLE


def _named(origin: str) -> str:
    """Name the origin's variable or option, or return "" if the origin is a file or the default."""
    kind, name = _parts(origin)
    kinds = {_ENVIRONMENT: "environment variable ", _VARIABLE: "variable ", _OPTION: "--"}
    return f"{kinds[kind]}{name}" if kind else ""


def _in_file(key: Key, value: str) -> str:
    return f"{key.name}{value} in the section [{key.section}] of {key.file}"


def _parts(origin: str) -> tuple[str, str]:
    """Split an origin into (kind, name). Both are "" for a file or the default."""
    if origin.startswith("--"):
        return _OPTION, origin[2:]
    if origin == A_VARIABLE:
        return _VARIABLE, "for this setting"
    kind, colon, name = origin.partition(": ")
    if not colon or not name or kind not in (_VARIABLE, _ENVIRONMENT, _OPTION, _KEYWORD):
        return "", ""
    if kind in (_OPTION, _KEYWORD):
        return _OPTION, name.replace("_", "-")
    return kind, name

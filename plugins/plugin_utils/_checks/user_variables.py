# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Detect misspelled or unknown k8n_* variables, and suggest the intended names."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from pathlib import Path
from typing import Any

from .._kubespray.settings.unread import is_own
from .._text.words import did_you_mean, some
from . import playbook_options

PREFIX = "k8n_"
# The k8n_* variables that are valid although they are not user options: the ip_list plugin, bundle_serve or a parent
# run sets them, or a playbook registers them.
_INTERNAL = (
    "k8n_adopt", "k8n_allow_even_etcd", "k8n_apply", "k8n_apply_result", "k8n_batch", "k8n_etcd_pin", "k8n_images",
    "k8n_maintain_result", "k8n_planned", "k8n_step_settings", "k8n_up_result", "k8n_verify_after_deploy",
    "k8n_verify_after_step",
)  # fmt: skip
KNOWN = frozenset(
    name for name in (*_INTERNAL, *playbook_options.declared()) if name.startswith(PREFIX)
)
# List variables whose entries may be separated by commas as well as by spaces.
_LISTS = ("k8n_nodes", "k8n_control_plane", "k8n_etcd", "k8n_workers")
_ADDRESS = re.compile(r"[0-9A-Fa-f]*[.:][0-9A-Fa-f.:,/-]*")
_OPTION = re.compile(r"^ {6}(\w+_\w+):$", re.MULTILINE)
_NEAR = 0.92
# The key under which Ansible stores the words of -e that contain no "=".
_REST = "_raw_params"


def unknown(hostvars: Mapping[str, Iterable[str]], extra: Mapping[str, Any]) -> list[str]:
    """Return an error for each unknown k8n_* variable, and for words in -e that belong to no variable.

    `hostvars` maps each host to its variable names. `extra` holds the extra variables, which apply to every host.
    """
    of_all = set(extra)
    found: dict[str, list[str]] = {name: [] for name in sorted(_strange(of_all))}
    for host, names in hostvars.items():
        for name in sorted(_strange(set(names) - of_all)):
            found.setdefault(name, []).append(host)
    return [
        *_left_over(extra),
        *(
            f"{name}{_where(hosts, len(hostvars))}: {_advice(name)}"
            for name, hosts in found.items()
        ),
    ]


def warnings(variables: Mapping[str, Any]) -> Iterator[str]:
    """Yield a warning for each name without the k8n_ prefix that closely resembles a variable of this collection."""
    ours = _all_ours()
    for name in map(str, variables):
        if name in ours or name.startswith((PREFIX, "_", "ansible_")) or is_own(name, variables):
            continue
        if near := difflib.get_close_matches(name, ours, n=1, cutoff=_NEAR):
            yield f"{name} is ignored; did you mean {near[0]}? If it is your own, list it in k8n_own_variables."


@cache
def _all_ours() -> frozenset[str]:
    specs = (Path(__file__).resolve().parents[3] / "roles").glob("*/meta/argument_specs.yml")
    options = (name for path in specs for name in _OPTION.findall(path.read_text(encoding="utf-8")))
    return KNOWN | {"kubespray_version", *options}


def _left_over(extra: Mapping[str, Any]) -> Iterator[str]:
    """Report a -e NAME=VALUE argument with spaces: Ansible ends the value at the first one and ignores the rest."""
    rest = str(extra.get(_REST) or "").split()
    if not rest:
        return
    better = 'as JSON, -e \'{"NAME": "a value with spaces"}\''
    lists = [name for name in _LISTS if extra.get(name)]
    # Ansible does not tell which variable the leftover words belong to. If they are addresses and exactly one list
    # variable is set, assume that one and suggest the corrected argument.
    if len(lists) == 1 and all(map(_ADDRESS.fullmatch, rest)):
        words = [word.strip(",") for word in (*str(extra[lists[0]]).split(), *rest)]
        better = f"with commas instead of spaces, -e {lists[0]}={','.join(words)}"
    yield (
        f"-e: Ansible splits key=value arguments at spaces, so {' '.join(rest)!r} is ignored. Pass the value {better}."
    )


def _strange(names: Iterable[str]) -> set[str]:
    return {name for name in names if str(name).startswith(PREFIX) and name not in KNOWN}


def _where(hosts: list[str], everywhere: int) -> str:
    if not hosts or len(hosts) == everywhere:
        return ""
    return f" (of {some(hosts)})"


def _advice(name: str) -> str:
    hint = did_you_mean(name, sorted(KNOWN))
    return (
        f"this is not a k8n.cluster variable{hint}"
        if hint
        else f"this is not a k8n.cluster variable; remove it, or give it a name that does not begin with {PREFIX}."
    )

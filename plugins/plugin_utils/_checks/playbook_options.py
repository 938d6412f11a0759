# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Load each playbook's declared options, and validate the values that the user passed."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterator, Mapping
from functools import cache
from pathlib import Path
from typing import Any

import yaml
from ansible import context
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from .._progress.command import INHERITED
from .._text.words import some

Specs = Mapping[str, Mapping[str, Any]]
HELP = "ansible-doc -t role k8n.cluster.playbooks -e"
_FILE = Path(__file__).resolve().parents[3] / "roles/playbooks/meta/argument_specs.yml"
_EXPECTED = {
    "bool": "true or false",
    "dict": "a dictionary",
    "float": "a number",
    "int": "an integer",
    "list": "a list",
    "path": "a path",
    "str": "a string",
}


@cache
def by_playbook() -> dict[str, Specs]:
    entries = yaml.load(_FILE.read_bytes(), getattr(yaml, "CSafeLoader", yaml.SafeLoader))[
        "argument_specs"
    ]
    found = {playbook: entry["options"] for playbook, entry in entries.items()}
    # up runs converge, and its help lists only the options of a first installation.
    return {**found, "up": {**found["converge"], **found["up"]}}


def declared(playbook: str = "") -> Specs:
    """Return the options of `playbook`, or of all playbooks if it is empty."""
    chosen = [by_playbook()[playbook]] if playbook else by_playbook().values()
    return {name: spec for options in chosen for name, spec in options.items()}


def readers(option: str) -> list[str]:
    return [playbook for playbook, options in by_playbook().items() if option in options]


def running() -> str:
    """Return the playbook's name if the command line runs exactly one playbook of this collection, else "".

    A user's own playbook gives "", because it may import any of this collection's playbooks.
    """
    found = re.fullmatch(
        r"k8n\.cluster\.(\w+)(?:\.yml)?", " ".join(context.CLIARGS.get("args", ()))
    )
    return found[1] if found and found[1] in by_playbook() else ""


def invalid(specs: Specs, get: Callable[[str], object]) -> Iterator[tuple[str, str]]:
    """Yield (name, expected type) for each option with an invalid value. An empty value counts as unset."""
    for name, spec in specs.items():
        if spec["type"] == "raw" or (value := get(name)) in (None, "", [], {}):
            continue
        rule = {key: spec[key] for key in ("type", "choices") if key in spec}
        # Reject a list or mapping for a string option here, because Ansible's validator would convert it to a string.
        is_collection = spec["type"] in ("str", "path") and isinstance(value, (list, Mapping))
        if (
            is_collection
            or ArgumentSpecValidator({name: rule}).validate({name: value}).error_messages
        ):
            yield (
                name,
                f"one of {', '.join(spec['choices'])}"
                if "choices" in spec
                else _EXPECTED[spec["type"]],
            )


def typed_in_run() -> list[str]:
    """Return the variable names that were passed inline with -e, excluding those from -e @file."""
    typed = " ".join(
        each for each in context.CLIARGS.get("extra_vars", ()) if not each.startswith("@")
    )
    return re.findall(r"""(\w+)["']?\s*[=:]""", typed)


def unread_in_run() -> dict[str, str]:
    """Return {name: message} for each -e variable that the running playbook ignores but another one of ours reads.

    A run that another playbook started reports none, because it inherits all of its parent's options.
    """
    playbook = running()
    return {
        name: f"{playbook} does not read {name}, which is an option of {some(readers(name))}."
        for name in typed_in_run()
        if INHERITED not in os.environ and readers(name) and name not in declared(playbook)
    }

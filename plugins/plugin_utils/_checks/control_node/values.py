# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The inputs of the checks of Ansible's settings."""

from __future__ import annotations

import shlex
from dataclasses import dataclass
from typing import Any

from ..._ansible import machine
from ..._text import origins

# The reason for skipping the SSH checks.
NOT_SSH = "The connection plugin is not ssh."


@dataclass(frozen=True)
class Value:
    """An effective setting: its value, its origin as `ansible-config dump` shows it, and its ansible.cfg key."""

    value: Any
    origin: str
    key: origins.Key

    @property
    def said(self) -> str:
        """The origin, worded for a message."""
        return origins.said(self.origin)

    @property
    def place(self) -> str:
        """The variable, option or ansible.cfg key that sets (or could set) the value, worded for a message."""
        return origins.place(self.origin, self.key)

    def change(self, text: object) -> str:
        """Return advice to change the value to `text` where it is currently set, without a final period."""
        return origins.change(self.origin, self.key, str(text))

    def change_or_run_with(self, option: str, text: object) -> str:
        """Like change(), but also offer the command-line `option` if that would take effect."""
        return origins.change_or_run_with(self.origin, self.key, option, str(text))


@dataclass(frozen=True)
class Machine:
    """The control node's CPU cores, total and available memory in MiB, and open file limits.

    `open_files` is the soft limit and `most_files` the hard limit. The last three fields are None if unknown or
    unlimited.
    """

    cores: int
    memory_mb: int
    available_mb: int | None = None
    open_files: int | None = None
    most_files: int | None = None


def this_machine() -> Machine:
    """Return the resources of the control node."""
    return Machine(
        machine.cores(), machine.memory_mb(), machine.available_mb(), *machine.open_files()
    )


def ssh_options(arguments: str) -> dict[str, str]:
    """Parse the -o options in ssh arguments, keyed by lowercase name. As in ssh, the first value wins."""
    try:
        words = shlex.split(arguments)
    except ValueError:
        return {}
    options: dict[str, str] = {}
    for place, word in enumerate(words):
        if not word.startswith("-o"):
            continue
        given = word[2:] or (words[place + 1] if place + 1 < len(words) else "")
        name, _separator, value = given.strip().replace("=", " ", 1).partition(" ")
        options.setdefault(name.lower(), value.strip())
    return options

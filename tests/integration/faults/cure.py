# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Parse the `cure` entries of faults.yml, which tell the tests how to apply the fix that preflight prints."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field, fields
from typing import Any

import yaml


class CureError(Exception):
    """A `cure` entry is invalid, or does not match the reported fix."""


@dataclass(frozen=True)
class Cure:
    r"""The steps that apply a fix. The fields are documented at the top of faults.yml.

    `take` is a regular expression to search for in the fix. The other fields refer to its groups as \1, \2.
    """

    none: str | None = None
    by: str | None = None
    take: str | None = None
    run: str | None = None
    here: str | None = None
    prepare: str | None = None
    variables: Mapping[str, Any] = field(default_factory=dict)
    settings: Mapping[str, Any] = field(default_factory=dict)
    timeout: str | None = None
    rename: str | None = None
    reboot: bool = False
    but_one: bool = False
    leave_out: bool = False

    def of(self, fix: str) -> Cure:
        """Search the printed `fix` for the pattern `take`, and return a copy of this Cure with its groups filled in."""
        if self.take is None:
            return self
        found = re.search(self.take, fix)
        if found is None:
            raise CureError(f"{self.take!r} is not in the fix {fix!r}")
        filled = {each.name: _filled(getattr(self, each.name), found) for each in fields(self)}
        return Cure(**{**filled, "take": None})


def parsed(row: Mapping[str, Any] | None, where: str) -> Cure:
    """Parse a `cure` entry. Raise CureError if it has no action, or unknown or conflicting keys."""
    if row is None:
        raise CureError(f"{where} has no cure")
    unknown = set(row) - {each.name for each in fields(Cure)}
    if unknown:
        raise CureError(f"{where}: a cure has no {', '.join(sorted(unknown))}")
    done = set(row) - {"take", "but_one", "reboot"}
    alone = done & {"none", "by"}
    if not done or (alone and set(row) != alone) or len(alone) > 1:
        raise CureError(
            f"{where}: a cure does something, or says why not (none), or which other find's it is (by)"
        )
    cure = Cure(**row)
    groups = {int(number) for number in re.findall(r"\\(\d)", yaml.safe_dump({**row, "take": ""}))}
    present = re.compile(cure.take or "").groups
    if groups != set(range(1, present + 1)):
        raise CureError(
            f"{where}: take finds {present} parts of the fix, and the cure uses {sorted(groups)}"
        )
    return cure


def _filled(value: Any, found: re.Match[str]) -> Any:
    """Replace group references in `value` with the groups of the match `found`. An all-digit result becomes an int."""
    if isinstance(value, str):
        text = re.sub(r"\\(\d)", lambda number: found[int(number[1])], value)
        return int(text) if text != value and text.isdecimal() else text
    if isinstance(value, list):
        return [_filled(each, found) for each in value]
    if isinstance(value, Mapping):
        return {key: _filled(each, found) for key, each in value.items()}
    return value

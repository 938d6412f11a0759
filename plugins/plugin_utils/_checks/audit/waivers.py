# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Parse k8n_waivers, which lists the checks that may fail, optionally with a reason and an expiry date."""

from __future__ import annotations

import contextlib
import datetime
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

import yaml

from ..._text.outside import printable
from ..._text.words import describe, did_you_mean
from ..assertions import current
from ..listed import EVEN_ETCD

VARIABLE = "k8n_waivers"

_KEYS = ("check", "reason", "until")
_DAY = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}")
_WANTED = "the id of a check, such as even_etcd"


@dataclass(frozen=True)
class Waiver:
    """Permission for one check to fail. `until` is the expiry date, inclusive."""

    # The check name as the user wrote it.
    name: str
    reason: str | None
    until: datetime.date | None
    # Where the waiver was set, as shown in reports.
    source: str
    # The hosts that the waiver applies to; None means all hosts.
    hosts: frozenset[str] | None = None

    @property
    def check(self) -> str:
        """The current id of the waived check, or the assertion's id if no check covers that assertion."""
        return current(self.name)

    def holds(self, hosts: Iterable[str]) -> bool:
        """Return whether the waiver applies to all of `hosts`."""
        return self.hosts is None or self.hosts.issuperset(hosts)


# The waiver implied by `allow_even_etcd: true` in an ip_list inventory (the variable k8n_allow_even_etcd).
BY_INVENTORY = Waiver(EVEN_ETCD, None, None, "allow_even_etcd in the inventory")


def source(extra_vars: Mapping[str, object]) -> str:
    """Describe where k8n_waivers was set. An extra variable has the highest precedence."""
    return f"the extra variable {VARIABLE}" if VARIABLE in extra_vars else VARIABLE


def of_even_etcd(waivers: Iterable[Waiver]) -> Waiver | None:
    """Return the waiver that allows an even number of etcd members, if there is one."""
    return next((waiver for waiver in waivers if waiver.check == EVEN_ETCD), None)


def parse(value: object, source: str, today: datetime.date) -> tuple[list[Waiver], list[str]]:
    """Return the waivers that are valid today, and an error message for each invalid or expired one.

    `value` is a list of check ids and {check, reason, until} mappings. Because -e k8n_waivers=... can only pass a
    string, comma-separated ids and a YAML list in a string are accepted too. Whether the checks exist is not validated
    here.
    """
    if value is None or value == "":
        return [], []
    if isinstance(value, str):
        value = _listed(value)
    if not isinstance(value, (list, tuple)):
        wanted = "a list of ids, or of mappings with check, reason and until"
        return [], [f"{VARIABLE}: found {describe(value)}; expected {wanted}."]
    waivers: list[Waiver] = []
    mistakes: list[str] = []
    places: dict[str, str] = {}
    for number, item in enumerate(value):
        place = f"{VARIABLE}[{number}]"
        entry = _Entry(place, today)
        waiver = entry.read(item, source)
        if waiver is not None and (first := places.setdefault(waiver.name, place)) != place:
            entry.mistakes.append(
                f"{place}: {printable(waiver.name)} is already waived at {first}; keep one of the two."
            )
        if waiver is not None and not entry.mistakes:
            waivers.append(waiver)
        mistakes += entry.mistakes
    return waivers, mistakes


def _listed(text: str) -> object:
    """Parse a command-line string as a YAML list or as comma-separated ids."""
    if text.lstrip().startswith("["):
        # PyYAML raises ValueError for an invalid date, such as 2026-13-01.
        with contextlib.suppress(yaml.YAMLError, ValueError, RecursionError):
            return yaml.safe_load(text)
    return text.split(",")


class _Entry:
    """Parses one entry of k8n_waivers and collects its errors."""

    def __init__(self, place: str, today: datetime.date) -> None:
        self.place = place
        self.today = today
        self.mistakes: list[str] = []

    def read(self, item: object, source: str) -> Waiver | None:
        """Return the waiver, or None if it names no check. Errors are appended to self.mistakes."""
        if isinstance(item, str):
            check = self._check(item, self.place)
            return Waiver(check, None, None, source) if check else None
        if not isinstance(item, Mapping):
            self._wrong(self.place, item, f"{_WANTED}, or a mapping with check, reason and until")
            return None
        for key in item:
            if key not in _KEYS:
                hint = did_you_mean(key, _KEYS) or f"; the keys are {', '.join(_KEYS)}"
                mark = "" if hint.endswith("?") else "."
                self.mistakes.append(
                    f"{self.place}.{printable(key)}: there is no such key{hint}{mark}"
                )
        check = None
        if item.get("check") is None:
            self.mistakes.append(f"{self.place}: check is missing; expected {_WANTED}.")
        else:
            check = self._check(item["check"], f"{self.place}.check")
        reason = self._reason(item.get("reason"))
        until = self._until(item.get("until"))
        if check is not None and until is not None and until < self.today:
            self.mistakes.append(
                f"{self.place}: the waiver of {printable(check)} expired on {until}. Set a later until date, or fix "
                "the problem and remove the waiver."
            )
        return Waiver(check, reason, until, source) if check else None

    def _wrong(self, place: str, found: object, wanted: str) -> None:
        self.mistakes.append(f"{place}: found {describe(found)}; expected {wanted}.")

    def _check(self, value: object, place: str) -> str | None:
        if not isinstance(value, str):
            self._wrong(place, value, _WANTED)
            return None
        check = value.strip()
        if not check:
            self.mistakes.append(f"{place}: the id is empty; expected {_WANTED}.")
        return check or None

    def _reason(self, value: object) -> str | None:
        if value is not None and not isinstance(value, str):
            self._wrong(f"{self.place}.reason", value, "a string")
            return None
        # Collapse whitespace, because reports show the reason on one line.
        return " ".join((value or "").split()) or None

    def _until(self, value: object) -> datetime.date | None:
        if value is None:
            return None
        if isinstance(value, datetime.datetime):
            return value.date()
        if isinstance(value, datetime.date):
            return value
        if isinstance(value, str) and _DAY.fullmatch(value.strip()):
            try:
                return datetime.date.fromisoformat(value.strip())
            except ValueError:  # a well-formed but impossible date, such as 2026-02-30
                pass
        self._wrong(f"{self.place}.until", value, "a date such as 2026-12-31")
        return None

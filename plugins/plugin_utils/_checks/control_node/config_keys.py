# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check the keys in ansible.cfg against those that this Ansible and its plugins define."""

from __future__ import annotations

import configparser
import difflib
import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, warn

from .removed import REMOVED

# Prefixes of sections that the user names, such as [galaxy_server.mine]. Ansible defines their keys only at run time,
# so they are not checked.
_DYNAMIC = ("galaxy_server.",)
# Minimum similarity (0 to 1) for a suggestion. It is higher for sections, which share prefixes such as callback_.
_SIMILAR, _SIMILAR_SECTIONS = 0.75, 0.85


@dataclass(frozen=True)
class Setting:
    """A key that is set in ansible.cfg. `line` is 1-based."""

    section: str
    key: str
    value: str
    line: int

    @property
    def name(self) -> str:
        return f"[{self.section}] {self.key}"


@dataclass(frozen=True)
class Known:
    """A key that Ansible defines, with the environment variables and Ansible variables for the same setting."""

    section: str
    key: str
    environment: tuple[str, ...] = ()
    variables: tuple[str, ...] = ()
    deprecated: Mapping[str, Any] | None = None

    @property
    def name(self) -> str:
        return f"[{self.section}] {self.key}"


def read(path: Path) -> list[Setting]:
    """Return every key in the file. Ansible has already parsed the file, so it is well-formed."""
    text = path.read_text(encoding="utf-8", errors="surrogateescape")
    # Treat [DEFAULT] as an ordinary section: Ansible does not take its keys as settings of [defaults].
    parser = configparser.ConfigParser(
        inline_comment_prefixes=(";",), interpolation=None, default_section=""
    )
    parser.read_string(text)
    lines = _lines(text)
    return [
        Setting(section, key, value, lines.get((section, key), 0))
        for section in parser.sections()
        for key, value in parser.items(section)
    ]


def _lines(text: str) -> dict[tuple[str, str], int]:
    """Map each (section, key) to its line number."""
    section, lines = "", {}
    for number, line in enumerate(text.splitlines(), 1):
        if header := re.match(r"\[(.+)\]", line):
            section = header.group(1)
        elif key := re.match(r"([^\s#;=:\[][^=:]*?)\s*[=:]", line):
            lines[section, key.group(1).lower()] = number
    return lines


def known(definitions: Mapping[str, Mapping[str, Any]]) -> list[Known]:
    """Extract the ini keys from the option definitions of Ansible's configuration manager."""
    found = []
    for option in definitions.values():
        for entry in option.get("ini") or ():
            found.append(
                Known(
                    str(entry.get("section", "defaults")),
                    str(entry["key"]).lower(),
                    tuple(str(env["name"]) for env in option.get("env") or ()),
                    tuple(str(variable["name"]) for variable in option.get("vars") or ()),
                    entry.get("deprecated") or option.get("deprecated"),
                )
            )
    return found


@dataclass(frozen=True)
class Knowledge:
    """The ways to find out which ansible.cfg keys are valid, from the cheapest to the most expensive.

    `at_once` lists the keys that Ansible has already loaded. `more()` returns the keys of all plugins that ship with
    Ansible. `mentions(section, key)` returns whether any installed plugin documents the section and, unless it is None,
    the key.
    """

    at_once: list[Known]
    more: Callable[[], list[Known]]
    mentions: Callable[[str, str | None], bool]


def check(path: Path, settings: Iterable[Setting], knowledge: Knowledge) -> list[Problem]:
    """Return a problem for each unknown key (with a suggested correction) and each deprecated key."""
    settings = list(settings)
    entries = knowledge.at_once
    # Load the keys of all plugins only if a key looks unknown or deprecated, because a plugin may still accept it.
    if _unknown(settings, entries) or _deprecated(path, settings, entries):
        entries = [*entries, *knowledge.more()]
    # Never suggest a deprecated key.
    staying = [entry for entry in entries if not entry.deprecated]
    lines = {(setting.section, setting.key): setting.line for setting in settings}
    problems = []
    sections: dict[str, list[Setting]] = {}
    for setting in _unknown(settings, entries):
        sections.setdefault(setting.section, []).append(setting)
    for section, unknown in sections.items():
        if any(entry.section == section for entry in entries) or knowledge.mentions(section, None):
            problems += [
                _key(path, setting, staying, lines)
                for setting in unknown
                if not knowledge.mentions(section, setting.key)
            ]
        else:
            problems.append(_section(path, section, unknown, staying, lines))
    return problems + _deprecated(path, settings, entries)


def _unknown(settings: Iterable[Setting], entries: Iterable[Known]) -> list[Setting]:
    names = {(entry.section, entry.key) for entry in entries}
    return [
        setting
        for setting in settings
        if (setting.section, setting.key) not in names and not setting.section.startswith(_DYNAMIC)
    ]


def _key(
    path: Path, setting: Setting, entries: list[Known], lines: Mapping[tuple[str, str], int]
) -> Problem:
    where = f"{path}, line {setting.line}: {setting.name}"
    if (moved := REMOVED.get(setting.section, {}).get(setting.key)) is not None:
        return warn(
            "config_key_removed",
            f"{where} is no longer supported by this Ansible version and has no effect.",
            moved if isinstance(moved, str) else _write([moved], lines),
        )
    return warn(
        "config_key_unknown",
        f"{where} is not recognized by this Ansible version and has no effect.",
        _instead(setting, entries, lines),
    )


def _instead(setting: Setting, entries: list[Known], lines: Mapping[tuple[str, str], int]) -> str:
    """Return the fix for an unknown key, with the key that the user probably meant."""
    variables = {_place(e) for e in entries if setting.key in map(str.lower, e.variables)}
    if variables:
        why = f"; {setting.key} is the name of the host variable"
        return _write(variables, lines, why)
    environment = {_place(e) for e in entries if setting.key.upper() in e.environment}
    same = environment or {_place(entry) for entry in entries if entry.key == setting.key}
    if same:
        return _write(same, lines)
    here = sorted({entry.key for entry in entries if entry.section == setting.section})
    alike = difflib.get_close_matches(setting.key, here, 1, _SIMILAR)
    if alike:
        return _write([(setting.section, alike[0])], lines)
    everywhere = sorted({entry.key for entry in entries})
    alike = difflib.get_close_matches(setting.key, everywhere, 1, _SIMILAR)
    if alike:
        guesses = {_place(entry) for entry in entries if entry.key == alike[0]}
        return _write(guesses, lines, or_else=" if you meant that key, or remove the line")
    return "Remove the line, or install the plugin that uses it."


def _place(entry: Known) -> tuple[str, str]:
    return entry.section, entry.key


def _write(
    places: Iterable[tuple[str, str]],
    lines: Mapping[tuple[str, str], int],
    why: str = "",
    or_else: str = "",
) -> str:
    """Return advice to replace a wrong key with one of the (section, key) pairs in `places`.

    If the file already sets one of them, advise removing the wrong line instead, because Ansible rejects duplicate
    keys.
    """
    places = sorted(places)
    for section, key in places:
        if (section, key) in lines:
            return (
                f"Remove the line: line {lines[section, key]} already sets [{section}] {key}{why}."
            )
    return f"Use {' or '.join((f'[{section}] {key}' for section, key in places))}{why}{or_else}."


def _section(
    path: Path,
    section: str,
    unknown: list[Setting],
    entries: list[Known],
    lines: Mapping[tuple[str, str], int],
) -> Problem:
    keys = ", ".join(setting.key for setting in unknown)
    return warn(
        "config_section_unknown",
        f"{path}: no installed plugin uses the section [{section}], so its keys have no effect ({keys}).",
        _section_fix(section, unknown, entries, lines),
    )


def _section_fix(
    section: str,
    unknown: list[Setting],
    entries: list[Known],
    lines: Mapping[tuple[str, str], int],
) -> str:
    """Return the fix for an unknown section: rename it, and move or remove the keys that do not belong there.

    A key is removed if it has no valid location or is already set there. The section is not renamed to one that the
    file already has, because Ansible rejects duplicate sections.
    """
    sections = sorted({entry.section for entry in entries})
    alike = next(
        iter(difflib.get_close_matches(section.lower(), sections, 1, _SIMILAR_SECTIONS)), ""
    )
    meant = {entry.key for entry in entries if entry.section == alike}
    renamed = bool(alike) and alike not in {there for there, _key in lines}
    moves, rest = [], []
    for setting in unknown:
        if renamed and setting.key in meant:
            continue
        right = {_place(entry) for entry in entries if entry.key == setting.key}
        if setting.key in meant:
            right = {(alike, setting.key)}
        if right and right.isdisjoint(lines):
            names = " or ".join(f"[{there}] {key}" for there, key in sorted(right))
            moves.append(f"{setting.key} as {names}")
        else:
            rest.append(setting.key)
    steps = [f"rename the section to [{alike}]"] if renamed else []
    steps += [f"write {', '.join(moves)}"] if moves else []
    if not steps:
        return "Remove the section, or install the plugin that uses it."
    steps += [f"remove {', '.join(rest)}"] if rest else []
    said = ", and ".join(steps)
    return f"{said[0].upper()}{said[1:]}."


def _deprecated(path: Path, settings: Iterable[Setting], entries: Iterable[Known]) -> list[Problem]:
    notices: dict[tuple[str, str], list[Mapping[str, Any] | None]] = {}
    for entry in entries:
        notices.setdefault((entry.section, entry.key), []).append(entry.deprecated)
    problems = []
    for setting in settings:
        found = notices.get((setting.section, setting.key), [])
        if found and all(found) and (notice := found[0]):
            alternative = notice.get("alternatives") or notice.get("alternative")
            # The removal version is that of ansible-core, or of the collection that defines the key.
            release = notice.get("version") or notice.get("removed_in")
            problems.append(
                warn(
                    "config_key_deprecated",
                    f"{path}, line {setting.line}: {setting.name} is deprecated"
                    + (f" and will be removed in version {release}" if release else "")
                    + f": {_bare(notice.get('why', 'no reason given'))}.",
                    f"Remove the line. ansible-core suggests: {_bare(alternative)}."
                    if alternative
                    else "Remove the line, or use the replacement that the message names.",
                )
            )
    return problems


def _bare(sentence: object) -> str:
    return " ".join(str(sentence).split()).rstrip(".")

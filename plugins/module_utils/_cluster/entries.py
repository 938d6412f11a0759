# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Configuration as a set of names and values, in the same form on the control node and on the hosts."""

from __future__ import annotations

import hashlib
import json
import re
from contextlib import suppress
from typing import Any, Iterable, Iterator, Mapping, Tuple

from .settings import pairs

Entry = Tuple[str, str]
_SECONDS = {"h": 3600, "m": 60, "s": 1, "ms": 0.001}
_QUANTITIES = {
    "m": 0.001,
    "": 1,
    "k": 1e3,
    "M": 1e6,
    "G": 1e9,
    "Ki": 2**10,
    "Mi": 2**20,
    "Gi": 2**30,
}
# A quoted string, a comment or a bare word.
_COREFILE_WORD = re.compile(r'"(?:\\.|[^"\\])*"?|#.*|[^\s#]+')
_JSON_SCALAR = re.compile(r'("(?:\\.|[^"\\])*"?)|[^\s{}\[\],:"]+')
_DURATION = re.compile(r"(\d+(?:\.\d+)?)(ms|h|m|s)")
_QUANTITY = re.compile(rf"(\d+(?:\.\d+)?)({'|'.join(_QUANTITIES)})")


def of_text(content: str) -> Iterator[Entry]:
    """Parse a configuration file into entries.

    JSON is parsed by structure, because programs such as kube-router rewrite their file on one line.
    """
    if content.lstrip().startswith("{"):
        # Quote every scalar, so that a template placeholder is valid JSON too.
        quoted = _JSON_SCALAR.sub(lambda match: match[1] or f'"{match[0]}"', content)
        with suppress(ValueError):
            return of_object(json.loads(quoted))
    return ((name, normal(name, value)) for name, value in pairs(content))


def of_object(value: Any) -> Iterator[Entry]:
    return ((name, normal(name, each)) for name, each in fields(value))


def fields(value: Any, path: str = "") -> Iterator[Entry]:
    """Flatten an object into (path, raw value) pairs. List items are identified by name, not by position."""
    if isinstance(value, Mapping):
        for key, each in value.items():
            if key == "taints":
                each = [
                    f"{taint['key']}={taint.get('value', '')}:{taint['effect']}"
                    for taint in each or ()
                ]
            yield from fields(each, f"{path}.{key}")
    elif isinstance(value, list):
        for each in value:
            yield from fields(
                each, f"{path}.{each.get('name', '')}" if isinstance(each, Mapping) else path
            )
    elif isinstance(value, str) and path.startswith(".data.Corefile"):
        yield from _directives(value, f"{path}:")
    elif isinstance(value, str) and path.startswith(".data."):
        # Split single-line JSON into one line per member.
        text = (
            re.sub(r"[{},]", "\n", value).replace('":', '": ') if value.startswith('{"') else value
        )
        yield from ((f"{path}:{name}", each) for name, each in pairs(text))
    elif value is not None:
        yield path, str(value)


def _directives(corefile: str, prefix: str) -> Iterator[Entry]:
    """Yield each Corefile line, keyed by its first word and the first words of the enclosing blocks."""
    blocks: list[str] = []
    for line in corefile.splitlines():
        words = [word for word in _COREFILE_WORD.findall(line) if word[0] != "#"]
        if not words:
            continue
        if words == ["}"]:
            del blocks[-1:]
            continue
        yield prefix + "/".join([*blocks, words[0]]), " ".join(words).rstrip(" {")
        if words[-1] == "{":
            blocks.append(words[0])


def digests(entries: Iterable[Entry]) -> set[str]:
    return {hashlib.sha256(f"{name}\n{value}".encode()).hexdigest()[:12] for name, value in entries}


def normal(name: str, value: str) -> str:
    """Normalize a value for comparison, because the API server and kubeadm reformat quantities and durations.

    For example, 1m and 60s are the same duration.
    """
    value = value.strip("\"'")
    quantity = _QUANTITY.fullmatch(value)
    if quantity and "resources." in name:
        return f"{float(quantity[1]) * _QUANTITIES[quantity[2]]:.3f}"
    if value and not _DURATION.sub("", value):
        return f"{sum(float(number) * _SECONDS[unit] for number, unit in _DURATION.findall(value)):.3f}s"
    return value.lower() if value in ("True", "False") else " ".join(value.split())

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Validate, rank and format the evidence that the hosts return. A host's output is untrusted."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._evidence import logs
from ansible_collections.k8n.cluster.plugins.module_utils._evidence.collect import (
    DISK,
    EVENT,
    EXIT,
    KINDS,
    OLD,
    UNREAD,
)
from ansible_collections.k8n.cluster.plugins.module_utils._rollback import exits

from .._inventory import groups, roles
from .._live.shape import fits
from .._text.outside import printable
from .._text.words import some

MOST_HOSTS = 10
_SHAPE = [
    {"kind": str, "component": str, "source": str, "line": str, "persists": bool, "node": str}
]
_MOST_RECORDS, _MOST_SHOWN, _MOST_OF_ONE = 120, 6, 2


class Evidence(NamedTuple):
    """One distinct error, and the hosts that have it."""

    kind: str
    component: str
    source: str
    line: str
    persists: bool
    hosts: tuple[str, ...] = ()

    @property
    def is_conclusive(self) -> bool:
        """Whether this shows a fault by itself. A running component also logs errors that do no harm."""
        return self.kind in (DISK, EXIT, EVENT)

    def __str__(self) -> str:
        return f"{some(self.hosts)}, {self.source}: {self.line}"


def hosts_to_read(involved: Iterable[str], inventory: Mapping[str, Sequence[str]]) -> list[str]:
    """Return the `involved` cluster hosts, and then others that may have the cause, up to MOST_HOSTS."""
    cluster = groups.hosts(inventory)
    core = groups.hosts(inventory, (roles.CONTROL_PLANE, roles.ETCD))
    own = [host for host in involved if host in cluster][: MOST_HOSTS // 2]
    return [*dict.fromkeys((*own, *core, *cluster))][:MOST_HOSTS]


def cleaned(result: Mapping[str, Any], mask: Callable[[str], str]) -> list[dict[str, Any]]:
    """Return the records of a host_evidence result as printable text without secrets, or why there are none."""
    found = result.get("records")
    if not fits(found, _SHAPE) or any(each["kind"] not in KINDS for each in found or ()):
        reason = (
            result.get("module_stderr")
            or result.get("msg")
            or "the response has an unexpected format"
        )
        line = str(reason).strip().rpartition("\n")[2]
        found = [
            {
                "kind": UNREAD,
                "component": "",
                "source": "the host",
                "line": line,
                "persists": True,
                "node": "",
            }
        ]
    return [
        {
            **{key: printable(each[key], 100) for key in ("kind", "component", "node")},
            **{key: printable(mask(each[key][:4000]), logs.MAX_LINE) for key in ("source", "line")},
            "persists": each["persists"],
        }
        for each in (found or ())[:_MOST_RECORDS]
    ]


def ranked(by_host: Mapping[str, Any]) -> list[Evidence]:
    """Merge the cleaned records of the hosts, and sort them so that a cause comes before its effects."""
    alike: dict[tuple[str, str], Evidence] = {}
    listed = [
        (host, each) for host, found in by_host.items() if fits(found, _SHAPE) for each in found
    ]
    for host, each in sorted(listed, key=lambda pair: KINDS.index(pair[1]["kind"])):
        # An event names its pod's node. Otherwise the host that returned the record is the one that it is about.
        about = each["node"] if each["node"] in by_host else host
        key = (each["source"] if each["kind"] in (DISK, UNREAD) else "", logs.pattern(each["line"]))
        first = alike.get(key) or Evidence(*(each[name] for name in Evidence._fields[:-1]))
        hosts = tuple(dict.fromkeys((*first.hosts, about)))
        alike[key] = first._replace(hosts=hosts, persists=first.persists or each["persists"])
    return sorted(
        alike.values(),
        key=lambda each: (KINDS.index(each.kind), not each.persists, exits.rank(each.component)),
    )


def has_name(text: str, names: Iterable[str]) -> bool:
    """Return whether the text has one of these component names or port numbers as a whole word."""
    borders = {each: "[a-z0-9]" if each.isdigit() else "[a-z]" for each in names if each}
    return any(
        re.search(f"(?<!{border}){re.escape(each)}(?!{border})", text, re.IGNORECASE)
        for each, border in borders.items()
    )


def shortlist(found: Iterable[Evidence], most: int = _MOST_SHOWN) -> list[Evidence]:
    """Return the first few errors, without letting one component take all places."""
    kept: list[Evidence] = []
    for each in found:
        same = sum(each.component == other.component for other in kept)
        if each.kind != UNREAD and same < _MOST_OF_ONE:
            kept.append(each)
    return kept[:most]


def lines(found: Sequence[Evidence], heading: str) -> Iterator[str]:
    """Yield a section with the shortlist. "> " marks a host's text, so that it cannot pose as our advice."""
    if shown := shortlist(found):
        yield heading
        for each in shown:
            yield f"  {some(each.hosts)}, {each.source}{' (also before this run)' * (each.kind == OLD)}"
            yield f"  > {each.line}"
    for each in [each for each in found if each.kind == UNREAD][:2]:
        yield f"Could not read {each.source} on {some(each.hosts)}: {printable(each.line, 200)}"

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Lists without a header row: plain entries, /etc/hosts lines, and a name next to an address."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from ..._text.outside import show
from ..items import Item, host_item, is_address, numbered, split_words, valid_entry
from ..mistakes import Mistakes

_FIELD = re.compile(r"""[^\s,;|"']+""")
_BULLET = re.compile(r"^[-*]\s+")
_NAME = re.compile(r"\w[\w.-]*")
# Matches plain words after the first field. A digit, a dot or a hyphen would suggest a hostname.
_REMARK = re.compile(r"([^\s;]+)[\s;]+([A-Za-z][A-Za-z ]*)")
# Matches a mistyped address such as 10.1.1.300, so that it is reported instead of being taken for a host name.
_MISTYPED_ADDRESS = re.compile(r"^\d+\.\d|\.\d+$|\.\d+\.\d")
# Matches the default lines of /etc/hosts, such as localhost.
_STANDARD_HOSTS = re.compile(
    r"(127\.[0-9.]+|::1|f[ef]0[02]::[0-3]?|fe80::1%lo0|255\.255\.255\.255)\s+[A-Za-z]"
)
# Lines that make the whole file something other than a plain list, each with its error.
_OTHER_FORMS = {
    re.compile(r"\bansible_(ssh_)?host[=:]|^\[(all|kube_control_plane|kube_node|etcd)\]"): (
        "this is an Ansible inventory, not an address list; pass it with -i"
    ),
    re.compile(r"^\[[A-Za-z][\w-]*\]$"): (
        "a list has no sections; remove them, and assign the roles with control_plane, etcd and workers"
    ),
    re.compile(r"^[0-9]{1,5}[.)]\s+\S"): "the list is numbered; remove the number from each line",
}
_TWO_COLUMNS = (
    "if they belong to one host, write ip,access_ip or name,ip,access_ip without spaces, or add a header row with"
    " these names; otherwise write one host per line"
)


def _content(line: str) -> str:
    return line.partition("#")[0].strip()


def is_plain(line: str) -> bool:
    """Whether the line has nothing but valid entries and a comment."""
    return all(map(valid_entry, split_words(_content(line))))


def read_lines(
    lines: Sequence[str], source: str, mistakes: Mistakes, strict: bool
) -> Iterator[Item]:
    """Yield the entries of all lines.

    If lines seem to hold several addresses of one host, report a warning, or an error if `strict` is true.
    """
    rows = {
        f"{source}, line {number}": line
        for number, line in enumerate(map(_content, lines), 1)
        if _FIELD.search(line) and line != "---"
    }
    for form, error in _OTHER_FORMS.items():
        if first := next((place for place, line in rows.items() if form.search(line)), None):
            mistakes.add(first, error)
            return
    suspects = [place for place, line in rows.items() if _looks_like_columns(line)]
    # Do not report a single line of space-separated addresses, which is the usual way to list several hosts.
    if len(suspects) > 1 or (suspects and re.search(r"\t|,\S", rows[suspects[0]])):
        report = mistakes.add if strict else mistakes.warn
        report(
            suspects[0],
            f"{show(rows[suspects[0]])} looks like several address columns, but each address counts as a separate"
            f" host; {_TWO_COLUMNS}",
        )
    has_bare_address = any(map(is_address, rows.values()))
    for place, line in rows.items() if has_bare_address else ():
        found = _REMARK.fullmatch(line)
        if found and is_address(found[1]) and not _STANDARD_HOSTS.match(line):
            mistakes.add(
                place,
                f"{show(found[2])} may be a name or a remark, because other lines have only an address;"
                f" write NAME,{found[1]} for a name, or start a remark or the whole line with #",
            )
            return
    for place, line in rows.items():
        if not _STANDARD_HOSTS.match(line):
            yield from _read_line(_BULLET.sub("", line), place, len(rows) == 1, mistakes)


def _looks_like_columns(line: str) -> bool:
    words = split_words(line)
    if len(words) < 2 or any("," in word for word in words[1:]):
        return False
    subnets = set()
    for entry in map(valid_entry, words):
        if entry is None or entry.first is None or entry.first != entry.last:
            return False
        subnets.add(int(entry.first) >> 8)
    return len(words) == 2 or len(subnets) > 1


def _read_line(line: str, place: str, only_line: bool, mistakes: Mistakes) -> list[Item]:
    if is_plain(line):
        return numbered(place, split_words(line))
    fields = _FIELD.findall(line)
    addresses = [field for field in fields if is_address(field)]
    names = [field for field in fields if not is_address(field)]
    if not addresses or not all(map(_is_name, names)):
        # Pass the words on unchanged, so that the entry parser reports an error for each invalid one.
        return numbered(place, split_words(line))
    if not names and (len(addresses) == 1 or (only_line and "," not in line)):
        return numbered(place, addresses)
    if len(names) < 2 and line == ",".join([*names, *addresses]):
        return [Item(place, line)]
    if len(addresses) > 1:
        mistakes.add(place, f"{show(line)} has {len(addresses)} address columns; {_TWO_COLUMNS}")
    elif len(names) == 1 or line.split() == [*addresses, *names]:
        # The first name is the host's. Any further names are /etc/hosts aliases, and are ignored.
        return [host_item(place, {"name": names[0], "ip": addresses[0]})]
    else:
        mistakes.add(
            place,
            f"{show(line)} has several columns that could be the hostname; add a header row that names the columns"
            " name and ip",
        )
    return []


def _is_name(field: str) -> bool:
    return bool(_NAME.fullmatch(field)) and not _MISTYPED_ADDRESS.search(field)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Decide which columns of a table, or keys of JSON objects, hold a host's name and addresses."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import NamedTuple

from ..._text.outside import show
from ..._text.words import some
from ..items import Item, host_item, is_address, mentions_address
from ..mistakes import Mistakes
from ..names import name_mistake
from . import stated

# The headings of a column that holds host names, in order of preference.
_NAME_HEADINGS = (
    "inventoryhostname", "nodename", "hostname", "name", "host", "node", "servername", "server", "vmname", "vm",
    "machinename", "machine", "computername", "instancename", "virtualmachine", "fqdn", "dnsname",
)  # fmt: skip
_FIELDS = {
    "accessip": "access_ip",
    "accessip6": "access_ip6",
    "ansiblehost": "ansible_host",
    "ip6": "ip6",
    "ipv6": "ip6",
    "ipv6address": "ip6",
}
_ADDRESS_WORD = re.compile(r"ip(s|v?[46])?|(ip(v[46])?)?(addr|add?ress(es?)?)")
_SCOPES = ("private", "public", "internal", "external")
# A column whose heading has one of these words holds addresses of something other than the host, so it is skipped.
_OTHER_ADDRESSES = frozenset(
    ("gateway", "gw", "mask", "netmask", "subnet", "dns", "ntp", "vip", "bmc", "ipmi", "ilo", "idrac")
)  # fmt: skip
# Maps a column heading to the ip_list options to use instead. These columns are ignored with a warning, because a user
# may expect them to take effect.
_OPTIONS = {
    "role": "control_plane, etcd and workers",
    "zone": "zones",
    "port": "vars",
    "user": "vars",
}
# Headings in an export of virtual machines. If a table has both kinds, such as "host" and "vm", the "host" column may
# name the hypervisors instead of the cluster nodes.
_PLACEMENTS, _GUESTS = ("host", "node", "server"), ("vm", "vmname", "instancename", "machinename")
_NOT_NODES = _OTHER_ADDRESSES | {"bastion", "jump", "cidr", "network", "lb", "balancer"}
# Matches the usual names of network interfaces, which `virsh domifaddr` prints under the heading Name.
_INTERFACE = re.compile(r"(vnet|macvtap|tap|eth|en[ops])\d[\w.]*|lo")
_EMPTY = ("", "-", "<none>")


class Row(NamedTuple):
    place: str
    cells: Sequence[str]

    def cell(self, column: int) -> str:
        """The value without a trailing comment; empty if the row has none."""
        value = self.cells[column].partition(" #")[0].strip() if column < len(self.cells) else ""
        return "" if value in _EMPTY else value


def _words(heading: str) -> list[str]:
    return re.findall(r"[a-z0-9]+", re.sub(r"(?<=[a-z])(?=[A-Z])", " ", heading).lower())


def _key(heading: str) -> str:
    return "".join(_words(heading))


def _choice(heading: str) -> str:
    """Normalize a heading for comparison with a name in FILE#NAME. Unlike _key(), keep non-ASCII letters."""
    return re.sub(r"[\W_]+", "", heading.casefold())


def is_heading(text: str) -> bool:
    """Whether a column with this heading may hold the hosts' addresses."""
    words = _words(text)
    # Text with several numbers or an address, such as the hostname ip-10-0-0-1, is data and not a heading.
    if sum(map(str.isdigit, words)) > 1 or mentions_address(text):
        return False
    known = _key(text).removesuffix("s") in (*_FIELDS, *_NAME_HEADINGS, *_SCOPES)
    return known or any(map(_ADDRESS_WORD.fullmatch, words))


def names_nodes(key: str) -> bool | None:
    """Return whether a JSON key or Terraform output name suggests node addresses, or None if it gives no hint."""
    words = {word.removesuffix("s") if word != "dns" else word for word in _words(key)}
    return (
        False if words & _NOT_NODES else is_heading(key) or bool(words & {*_NAME_HEADINGS}) or None
    )


def has_node_word(key: str) -> bool:
    """Return whether the name has a word such as "nodes" or "vm", and not only one for an address."""
    return any(word.removesuffix("s") in _NAME_HEADINGS for word in _words(key))


def names_other_machines(key: str) -> bool:
    """Return whether the name refers to a bastion or jump host.

    Words such as "network" or "lb" do not count, because they may only describe where the nodes are.
    """
    return bool({word.removesuffix("s") for word in _words(key)} & {"bastion", "jump"})


def choosing(*names: str) -> str:
    """Return the hint on how to select columns or outputs, with `names` as the example if given."""
    example = ",".join(map(_choice, names)) or "NAME,NAME"
    return f"to choose, append their names to the file name, as in FILE#{example}"


def selected(names: Row, only: Sequence[str], mistakes: Mistakes) -> list[int]:
    """Return the positions of the columns named in `only`, or [] after reporting a missing or ambiguous name."""
    positions = []
    for name in only:
        # Try an exact match first, then looser ones. The last form drops a heading's non-ASCII letters, because the
        # error messages of release 0.3.0 suggest names in that form.
        forms: list[Callable[[str], str]] = [
            str.strip,
            _choice,
            *([_key] if name.isascii() else []),
        ]
        matches = (
            [at for at, cell in enumerate(names.cells) if form(cell) == form(name)]
            for form in forms
        )
        found = next(filter(None, matches), list[int]())
        if len({names.cells[at] for at in found}) != 1:
            problem = (
                f"{show(name)} matches several names" if found else f"there is no {show(name)}"
            )
            expected = [show(names.cells[at]) for at in found] or map(_choice, names.cells)
            mistakes.add(names.place, f"{problem}; expected one of {some(expected, 20)}")
            return []
        positions.append(found[0])
    return positions


def read_rows(
    header: Row, rows: Sequence[Row], mistakes: Mistakes, only: Sequence[str] = ()
) -> Iterator[Item]:
    """Yield one entry per table row. A row without an address is an error, so that no host is silently dropped."""
    if only:
        kept, width = selected(header, only, mistakes), len(header.cells)
        header, *rows = (
            Row(row.place, [*map(row.cell, kept), *row.cells[width:]]) for row in (header, *rows)
        )
    columns = _address_columns(header, rows, mistakes)
    if not columns:
        return
    unused = {
        _key(heading): column
        for column, heading in reversed(list(enumerate(header.cells)))
        if column not in columns.values()
    }
    if name := next((key for key in _NAME_HEADINGS if key in unused), None):
        columns["name"] = unused[name]
    if rivals := _rivals(header, rows, columns):
        example = choosing(
            *(header.cells[rivals[1] if each == rivals[0] else each] for each in columns.values())
        )
        first, second = (show(header.cells[each]) for each in rivals)
        # Two columns could describe the node: the hypervisor's and the virtual machine's. Fail if the chosen one is
        # clearly the hypervisor's. For a new cluster, also fail if the other one comes first, which is where exports
        # put the virtual machine: a wrong node name cannot be changed after deployment.
        if _is_hypervisor(header, rows, columns, *rivals) or (
            mistakes.is_new_cluster and rivals[1] == 0
        ):
            mistakes.add(header.place, f"both {first} and {second} could be meant; {example}")
            return
        mistakes.warn(header.place, f"{first} is used, but {second} could be meant; {example}")
    elif not only:
        for doubt in _doubts(header, rows, columns):
            mistakes.warn(header.place, doubt)
    used = [header.cells[each] for each in columns.values()]
    for key, column in unused.items():
        ignored = f"the column {show(header.cells[column])} is ignored"
        words, cells = _words(header.cells[column]), [row.cell(column) for row in rows]
        for row, cell in zip(rows, cells, strict=True):
            if mistake := stated.out_of_service(words, cell):
                mistakes.add(row.place, f"{mistake}, or ignore the column: {choosing(*used)}")
        marked = stated.control_plane_rows(words, cells)
        own = columns.get("ip", columns.get("ip6", 0))
        mistakes.stated_control_plane += (rows[at].cell(own).partition("/")[0] for at in marked)
        subject = key.removeprefix("ansible").removeprefix("ssh").removesuffix("s")
        if option := _OPTIONS.get("role" if marked or {"role", "roles"} & {*words} else subject):
            mistakes.warn(header.place, f"{ignored}; set {option} in the inventory instead")
        elif not name and len(
            {r.cell(column) for r in rows if not name_mistake(r.cell(column))}
        ) == len(rows):
            mistakes.warn(header.place, f"{ignored}; if it holds the hostnames, rename it to name")
    for row in rows:
        fields = {
            key: _without_prefix(
                row.cell(column), "name" in columns and bool(row.cell(columns["name"]))
            )
            for key, column in columns.items()
            if row.cell(column)
        }
        if any(row.cells[len(header.cells) :]):
            mistakes.add(
                row.place,
                f"this row has {len(row.cells)} columns, but the header has {len(header.cells)}; add the missing"
                " heading, or quote the value that contains the separator",
            )
        elif "ip" in fields or "ip6" in fields:
            if fields.get("ip", "").endswith("/31"):
                mistakes.warn(
                    row.place,
                    f"{show(fields['ip'])} is read as two hosts; for one, remove the prefix length",
                )
            yield host_item(row.place, fields)
        else:
            mistakes.add(row.place, "this row has no address; add one or remove the row")


def _without_prefix(cell: str, is_named: bool) -> str:
    """Strip the prefix length from a host address such as 10.0.0.4/24 (IPAM style). 10.0.0.0/24 stays a network."""
    try:
        found = ipaddress.ip_interface(cell) if "/" in cell else None
    except ValueError:
        return cell
    is_host = found and (
        found.ip != found.network.network_address
        or found.network.num_addresses <= (2 if is_named else 1)
    )
    return cell.partition("/")[0] if is_host else cell


def _likely(header: Row, first: int, second: int) -> list[str]:
    """Return the headings to suggest: the name column, if any, and the likely internal address column."""
    is_private = {"private", "internal"} & {*_words(header.cells[first])}
    others = {
        _key(each) for column, each in enumerate(header.cells) if column not in (first, second)
    }
    names = sorted(
        (key for key in _NAME_HEADINGS if key in others), key=lambda key: key in _PLACEMENTS
    )
    return [*names[:1], header.cells[first if is_private else second]]


def _rivals(header: Row, rows: Sequence[Row], columns: Mapping[str, int]) -> tuple[int, int] | None:
    """Return two column positions if the table may describe both hypervisors and their VMs, otherwise None.

    The first is a column in `columns` that may be the hypervisor's. The second is the VM column to use instead.
    """
    for field, chosen in columns.items():
        for column, heading in (
            enumerate(header.cells) if _key(header.cells[chosen]) in _PLACEMENTS else ()
        ):
            cells = [row.cell(column) for row in rows if row.cell(column) != row.cell(chosen)]
            if column not in columns.values() and (
                _key(heading) in _GUESTS and any(cell and not cell.isdigit() for cell in cells)
                if field == "name"
                else names_nodes(heading) and any(map(mentions_address, cells))
            ):
                return chosen, column
    return None


def _doubts(header: Row, rows: Sequence[Row], columns: Mapping[str, int]) -> Iterator[str]:
    """Yield a warning for each chosen column that has a competitor, or that does not seem to describe hosts."""
    headings = header.cells
    others = [column for column in range(len(headings)) if column not in columns.values()]
    addresses = [headings[column] for field, column in columns.items() if field != "name"]
    if (name := columns.get("name")) is not None:
        used = show(headings[name])
        rival = next((each for each in others if _could_name(header, rows, each, name)), None)
        if all(_INTERFACE.fullmatch(row.cell(name)) for row in rows):
            yield f"{used} is used for the hostnames, but seems to list network interfaces; {choosing(*addresses)}"
        elif rival is not None:
            example = choosing(headings[name], *addresses)
            yield f"{used} is used for the hostnames, but {show(headings[rival])} could be meant; {example}"
    for column in others:
        found = [mentions_address(row.cell(column)) for row in rows]
        if (
            (any(found) if is_heading(headings[column]) else all(found))
            and not _OTHER_ADDRESSES.intersection(_words(headings[column]))
            and not any(is_address(row.cell(column)) for row in rows)
        ):
            yield (
                f"{show(addresses[0])} is used, but {show(headings[column])} also contains addresses, and is read only"
                f" if each cell is one address; {choosing(*(headings[each] for each in columns.values()))}"
            )


def _could_name(header: Row, rows: Sequence[Row], column: int, chosen: int) -> bool:
    """Return whether `column` could give each host another name than the column `chosen` does."""
    names = [row.cell(column).lower() for row in rows]
    if len({*names}) < len(rows) or any(name.isdigit() or name_mistake(name) for name in names):
        return False
    if all(
        name.partition(".")[0] == row.cell(chosen).lower().partition(".")[0]
        for name, row in zip(names, rows, strict=True)
    ):
        return False
    # Whatever its heading is, an export's first column may name the virtual machine on that "host" or "node".
    is_first = column == 0 and _key(header.cells[chosen]).removesuffix("name") in _PLACEMENTS
    return is_first or _key(header.cells[column]) in _NAME_HEADINGS


def _is_hypervisor(
    header: Row, rows: Sequence[Row], columns: Mapping[str, int], chosen: int, rival: int
) -> bool:
    """Return whether the column `chosen` clearly describes the hypervisor, and `rival` the virtual machine.

    That is so if the values in `chosen` repeat, or if the table has a name column and `rival` has a heading such as "IP
    address".
    """
    values = [row.cell(chosen) for row in rows if row.cell(chosen)]
    is_address_column = all(
        word == "primary" or _ADDRESS_WORD.fullmatch(word) for word in _words(header.cells[rival])
    )
    return len({*values}) < len(values) or (is_address_column and "name" in columns)


def _address_columns(header: Row, rows: Sequence[Row], mistakes: Mistakes) -> dict[str, int]:
    """Map each address field to its column. Return {} after an error."""
    columns: dict[str, int] = {}
    for column, heading in enumerate(header.cells):
        field = _FIELDS.get(_key(heading), "ip")
        if field == "ip" and (
            _OTHER_ADDRESSES.intersection(_words(heading))
            or not any(is_address(row.cell(column)) for row in rows)
        ):
            continue
        if field in columns and all(row.cell(column) == row.cell(columns[field]) for row in rows):
            continue
        if field in columns:
            mistakes.add(
                header.place,
                f"there are two address columns, {show(header.cells[columns[field]])} and {show(heading)}; name the"
                " node's own address ip, and either remove the other column or name it ansible_host (for SSH only)"
                f" or access_ip (for SSH and the other nodes); {choosing(*_likely(header, columns[field], column))}",
            )
            return {}
        columns[field] = column
    # A cloud provider lists the IPv6 network that it routes to a host, not the host's address in it.
    routed = [row.cell(columns["ip6"]) for row in rows] if columns.keys() >= {"ip", "ip6"} else []
    if any(routed) and all("/" in _without_prefix(cell, True) for cell in routed if cell):
        heading = show(header.cells[columns.pop("ip6")])
        names = [each for each in header.cells if _key(each) in _NAME_HEADINGS]
        mistakes.warn(
            header.place,
            f"the column {heading} is ignored, because it lists networks instead of addresses;"
            f" {choosing(*names[:1], *(header.cells[each] for each in columns.values()))}",
        )
    if "ip" in columns or "ip6" in columns:
        return columns
    if "ansible_host" in columns:
        columns["ip"] = columns.pop("ansible_host")
        return columns
    mistakes.add(header.place, "no column holds the nodes' IP addresses; add one named ip")
    return {}

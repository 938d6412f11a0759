# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Parse the ip_list options `bastion` and `vars` (variables for all hosts, a zone, a network, a range or a list)."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from .._text.outside import show
from .._text.words import describe, did_you_mean
from .entries import EntryError, is_address_like, parse_address
from .items import Item
from .mapping import is_dns_name, read_variables
from .mistakes import Mistakes
from .names import is_login
from .node import Node
from .references import Directory, find_all

EVERYBODY = "all"
# Kubespray's inventory name for the SSH jump host.
BASTION = "bastion"
_BASTION_FORMS = "expected user@address or user@address:port"
HIGHEST_PORT = 65535


class Given(NamedTuple):
    """The variables for the group `all`, and each host's variables in host order."""

    of_all: Mapping[str, object]
    of_hosts: Sequence[Mapping[str, object]]


class Hosts(NamedTuple):
    """The hosts that a key of the ip_list option `vars` can refer to.

    `directory` indexes the whole node list, and `kept` has the position in that list of each of `nodes`. `excluded`
    maps the remaining positions to the location of the `exclude` entry that removed them.
    """

    nodes: Sequence[Node]
    zones: Sequence[str]
    directory: Directory
    kept: Sequence[int]
    excluded: Mapping[int, str]


def read_given(
    value: object, hosts: Hosts, known_zones: Collection[str], mistakes: Mistakes
) -> Given:
    """Parse the `vars` option into variables for the group `all` and for each host.

    If several keys select a host, the last key wins. Variables in the host's entry in `nodes` override them all.
    """
    found: list[dict[str, object]] = [{} for _node in hosts.nodes]
    of_all: Mapping[str, object] = {}
    if not isinstance(value, Mapping):
        mistakes.add(
            "vars",
            f"this is {describe(value)}; expected a mapping such as {{10.10.1.2-9: {{ansible_port: 2222}}}}",
        )
        return Given(of_all, found)
    for key, written in value.items():
        place = f"vars, {key if isinstance(key, str) else show(key)}"
        variables = read_variables(written, place, mistakes, of_many=True)
        if key == EVERYBODY:
            of_all = variables
            continue
        for number in _numbers(key, place, hosts, known_zones, mistakes):
            found[number].update(variables)
    own = [node.variables for node in hosts.nodes]
    return Given(of_all, [{**many, **one} for many, one in zip(found, own, strict=True)])


def _numbers(
    key: object, place: str, hosts: Hosts, known_zones: Collection[str], mistakes: Mistakes
) -> Sequence[int]:
    """Return the indexes of the hosts that a key of `vars` selects."""
    if not isinstance(key, str):
        mistakes.add(
            place,
            f"{show(key)} is {describe(key)}; expected all, a zone, or a string of addresses, ranges or names",
        )
        return ()
    if key in known_zones or key in hosts.zones:
        numbers = [number for number, zone in enumerate(hosts.zones) if zone == key]
        if not numbers:
            mistakes.add(place, f"zone {show(key)} has no hosts; remove this entry")
        return numbers
    hint = did_you_mean(key, known_zones)
    if hint and not _known(key, hosts.directory):
        mistakes.add(place, f"{show(key)} is not a zone, and no host has this name{hint}")
        return ()
    number_of = {position: number for number, position in enumerate(hosts.kept)}
    return [
        number_of[position]
        for position in find_all(key, place, hosts.directory, mistakes, hosts.excluded)
    ]


def _known(word: str, directory: Directory) -> bool:
    try:
        return bool(directory.find(Item("", word)))
    except EntryError:
        return False


def read_bastion(value: object, mistakes: Mistakes) -> Mapping[str, object]:
    """Parse the `bastion` option into host variables. Return {} if it is not set."""
    if value is None:
        return {}
    user, at, rest = value.rpartition("@") if isinstance(value, str) else ("", "", "")
    if not at or not user or not rest or any(each.isspace() for each in str(value)):
        mistakes.add("bastion", f"this is {describe(value)}; {_BASTION_FORMS}")
        return {}
    address, port = _address_and_port(rest)
    # Always set the port, so that the bastion does not inherit an ansible_port from the group `all`.
    variables: dict[str, object] = {
        "ansible_host": address,
        "ansible_user": user,
        "ansible_port": 22,
    }
    try:
        if port is not None:
            if not port.isascii() or not port.isdigit() or not 0 < int(port) <= HIGHEST_PORT:
                raise EntryError(f"{show(port)} is not a port; expected 1 to {HIGHEST_PORT}")
            variables["ansible_port"] = int(port)
        if is_address_like(address):
            parse_address(address)
        elif not is_dns_name(address):
            raise EntryError(f"{show(address)} is not an IP address or a DNS name")
        if not is_login(user):
            raise EntryError(f"{show(user)} is not a valid SSH user; {_BASTION_FORMS}")
    except EntryError as e:
        mistakes.add("bastion", str(e))
    return variables


def _address_and_port(text: str) -> tuple[str, str | None]:
    """Split ADDRESS[:PORT]. An IPv6 address with a port must be in brackets."""
    if text.startswith("["):
        address, _bracket, rest = text[1:].partition("]")
        return address, rest[1:] if rest.startswith(":") else (rest or None)
    if text.count(":") == 1:
        address, _colon, port = text.partition(":")
        return address, port
    return text, None

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Convert the init playbook's variables, such as k8n_etcd, to options of the ip_list inventory plugin."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

import yaml

from .._inventory.given import EVERYBODY, HIGHEST_PORT
from .._inventory.names import is_login
from .._inventory.options import WORKERS
from .._text.outside import OutsideError, bounded, show
from .mistakes import InitError

# Maps each option to the playbook variable that sets it.
VARIABLES = {
    "control_plane": "k8n_control_plane",
    "etcd": "k8n_etcd",
    "workers": "k8n_workers",
    "naming": "k8n_naming",
    "zones": "k8n_zones",
    "user": "k8n_user",
    "port": "k8n_port",
    "jump_host": "k8n_jump_host",
}
ALLOW_EVEN = "allow_even_etcd"
_OPTIONS = ("control_plane", "etcd", "workers", ALLOW_EVEN, "naming", "zones", "bastion", "vars")
_SEPARATOR = re.compile(r"[,\s]+")


def given(values: Mapping[str, Any]) -> dict[str, Any]:
    """Return the options that have a value."""
    return {name: value for name, value in values.items() if value not in (None, "", [], {})}


def split_valid(requested: Mapping[str, Any]) -> tuple[dict[str, Any], list[str]]:
    """Split the options into valid ones and errors, so that one run reports every error."""
    found: dict[str, Any] = {}
    mistakes: list[str] = []
    for name, value in requested.items():
        try:
            options({name: value})
            found[name] = value
        except InitError as exc:
            mistakes += exc.mistakes
    return found, mistakes


def options(requested: Mapping[str, Any]) -> dict[str, Any]:
    """Convert the values to ip_list options. Raises InitError with all format errors; ip_list checks the rest."""
    mistakes: list[str] = []
    found: dict[str, Any] = {}
    variables: dict[str, Any] = {}
    for name, value in requested.items():
        try:
            bounded(value)
            if name == "user":
                variables["ansible_user"] = _login(value)
            elif name == "port":
                variables["ansible_port"] = _port(value)
            elif name == "jump_host":
                found["bastion"] = value
            elif name == "zones":
                found["zones"] = _zones(value)
            elif name == "naming" or (name == "workers" and value in WORKERS):
                found[name] = value
            else:
                found[name] = _count_or_list(value)
        except (ValueError, OutsideError) as exc:
            mistakes.append(f"{VARIABLES[name]}: {exc}")
    if mistakes:
        raise InitError(*mistakes)
    if variables:
        found["vars"] = {EVERYBODY: variables}
    return found


def _login(value: object) -> str:
    text = str(value)
    if not is_login(text):
        raise ValueError(
            f"{show(text)} is not a valid SSH user; expected the name of a user on the hosts, such as admin."
        )
    return text


def _port(value: object) -> int:
    text = str(value)
    if not re.fullmatch(r"[0-9]{1,5}", text) or not 0 < int(text) <= HIGHEST_PORT:
        raise ValueError(f"{show(text)} is not a port; expected 1 to {HIGHEST_PORT}.")
    return int(text)


def _count_or_list(value: object) -> object:
    """Convert a string to a count if it is a single number, otherwise to a list of addresses or names."""
    if not isinstance(value, str):
        return value
    words = [word for word in _SEPARATOR.split(value) if word]
    return int(words[0]) if len(words) == 1 and re.fullmatch(r"[0-9]{1,9}", words[0]) else words


def _zones(value: object) -> object:
    """Parse a string such as rack1=10.10.1.0/24,rack2=10.10.2.0/24 into a mapping. A zone name may repeat."""
    if not isinstance(value, str):
        return value
    zones: dict[str, list[str]] = {}
    for word in filter(None, _SEPARATOR.split(value)):
        name, equals, network = word.partition("=")
        if not name or not equals or not network:
            raise ValueError(
                f"{show(word)} is not a zone; expected NAME=NETWORK, such as rack1=10.10.1.0/24."
            )
        zones.setdefault(name, []).append(network)
    return zones


def kept(text: str) -> dict[str, Any]:
    """Return the options in an inventory file that init wrote, so that they survive a new node list."""
    try:
        data = yaml.safe_load(text)
        bounded(data)
    except (yaml.YAMLError, OutsideError, ValueError, RecursionError):
        return {}
    return {name: data[name] for name in _OPTIONS if name in data} if isinstance(data, dict) else {}


def merged(old: Mapping[str, Any], new: Mapping[str, Any]) -> dict[str, Any]:
    """Merge the new options over the old ones. The variables under vars.all are merged individually."""
    both = {**old, **new}
    if "vars" in old and "vars" in new:
        of_all = {**old["vars"].get(EVERYBODY, {}), **new["vars"][EVERYBODY]}
        both["vars"] = {**old["vars"], EVERYBODY: of_all}
    return {name: both[name] for name in _OPTIONS if name in both}


def renamed(mistakes: Iterable[str]) -> list[str]:
    """Replace the ip_list option name at the start of each error with the playbook variable's name."""
    names = {
        "nodes": "k8n_nodes",
        "bastion": VARIABLES["jump_host"],
        **{option: name for option, name in VARIABLES.items() if option in _OPTIONS},
    }
    pattern = re.compile(rf"^({'|'.join(names)})\b")
    return [
        pattern.sub(lambda found: names[found[1]], mistake).replace(
            f"{ALLOW_EVEN}: true", f"-e {ALLOW_EVEN}=true"
        )
        for mistake in mistakes
    ]

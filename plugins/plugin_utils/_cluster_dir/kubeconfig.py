# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Rebuild the admin kubeconfig from the validated values of a host's kubeconfig.

A kubeconfig can make kubectl run commands, read files and use proxies. So the host's text is never copied: only known
fields with validated values are kept.
"""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Collection, Iterator, Mapping
from types import MappingProxyType
from typing import Any
from urllib.parse import urlsplit

import yaml

from .._live.addresses import for_clients
from .._text.outside import OutsideError, bounded, printable, show

# The size limit for a fetched kubeconfig. One written by kubeadm is about 6 KiB.
_MOST_BYTES = 2**18
_NAME = re.compile(r"[A-Za-z0-9][\w.@:-]{0,252}", re.ASCII)
# For each path in the kubeconfig: the keys that kubeadm writes, and whether each is required.
_KEYS = {
    "": {"apiVersion": True, "kind": True, "clusters": True, "contexts": True, "users": True,
         "current-context": True, "preferences": False},
    "clusters[0]": {"name": True, "cluster": True},
    "clusters[0].cluster": {"server": True, "certificate-authority-data": True},
    "contexts[0]": {"name": True, "context": True},
    "contexts[0].context": {"cluster": True, "user": True},
    "users[0]": {"name": True, "user": True},
    "users[0].user": {"client-certificate-data": True, "client-key-data": True},
}  # fmt: skip
_NAMES = (
    "clusters[0].name", "contexts[0].name", "contexts[0].context.cluster", "contexts[0].context.user",
    "users[0].name", "current-context",
)  # fmt: skip
_DATA = (
    "clusters[0].cluster.certificate-authority-data", "users[0].user.client-certificate-data",
    "users[0].user.client-key-data",
)  # fmt: skip
_SERVER = "clusters[0].cluster.server"
# The tls-server-name for the per-host contexts. kubeadm puts this name into every API server's certificate, which may
# not list the host's inventory address.
_CERTIFIED_NAME = "kubernetes"


class KubeconfigError(Exception):
    """The kubeconfig is not in kubeadm's format. `mistakes` lists all errors, without secret values."""

    def __init__(self, mistakes: list[str]) -> None:
        super().__init__("; ".join(mistakes))
        self.mistakes = mistakes


def rebuild(
    content: str,
    name: str,
    address: str,
    known: Collection[str] = (),
    control_plane: Mapping[str, Mapping[str, Any]] = MappingProxyType({}),
) -> str:
    """Rebuild a host's kubeconfig, given as base64 in `content`. Raises KubeconfigError.

    The cluster, its user and its context are called after `name`, so that the kubeconfigs of two clusters can be
    merged. The host in the server URL is replaced by `address`, unless it is one of the API addresses in `known`.
    `control_plane` maps hosts to their inventory variables; each gets an additional context that points at its API
    server.
    """
    data = _load(content)
    mistakes = [*_wrong_keys(data)] or [*_wrong_values(data)]
    if mistakes:
        raise KubeconfigError(mistakes)
    server = urlsplit(_at(data, _SERVER))
    host = server.hostname if server.hostname in known else address.strip("[]")
    made: dict[str, Any] = {"apiVersion": "v1", "kind": "Config"}
    user = f"{name}-admin"
    for each, called in (("cluster", name), ("context", name), ("user", user)):
        within = f"{each}s[0].{each}"
        values = {key: str(_at(data, f"{within}.{key}")) for key in _KEYS[within]}
        made[f"{each}s"] = [{"name": called, each: values}]
    made["contexts"][0]["context"] = {"cluster": name, "user": user}
    made["clusters"][0]["cluster"]["server"] = f"https://{_bracketed(str(host))}:{server.port}"
    for node, variables in control_plane.items():
        port, own = variables.get("kube_apiserver_port") or 6443, f"{name}-{node}"
        server_of_host = {
            **made["clusters"][0]["cluster"],
            "server": f"https://{for_clients(variables, node)}:{port}",
            "tls-server-name": _CERTIFIED_NAME,
        }
        made["clusters"].append({"name": own, "cluster": server_of_host})
        made["contexts"].append({"name": own, "context": {"cluster": own, "user": user}})
    made["current-context"] = name
    return yaml.safe_dump(made, sort_keys=False, width=float("inf"))


def of_user(name: str, user: str, server: str, signed: Mapping[str, object], key: bytes) -> str:
    """Return a user's kubeconfig for the cluster `name`. `signed` comes from a host. Raises KubeconfigError."""
    if wrong := [each for each in ("ca", "certificate") if not _is_base64(signed.get(each))]:
        raise KubeconfigError([f"{each} is not base64" for each in wrong])
    own = f"{name}-{user}"
    cluster = {"server": server, "certificate-authority-data": signed["ca"]}
    login = {
        "client-certificate-data": signed["certificate"],
        "client-key-data": base64.b64encode(key).decode(),
    }
    made = {
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [{"name": name, "cluster": cluster}],
        "contexts": [{"name": own, "context": {"cluster": name, "user": own}}],
        "users": [{"name": own, "user": login}],
        "current-context": own,
    }
    # JSON turns Ansible's subclasses of str into plain strings, which the safe dumper requires.
    return yaml.safe_dump(json.loads(json.dumps(made)), sort_keys=False, width=float("inf"))


def _load(content: str) -> object:
    try:
        raw = base64.b64decode(content, validate=True)
        if len(raw) > _MOST_BYTES:
            raise OutsideError(f"it is larger than {_MOST_BYTES >> 10} KiB")
        data = yaml.safe_load(raw.decode("utf-8"))
        bounded(data)
    except OutsideError as exc:
        raise KubeconfigError([str(exc)]) from exc
    # The YAML parser raises ValueError for an invalid date such as 2026-13-01.
    except (ValueError, yaml.YAMLError, RecursionError) as exc:
        raise KubeconfigError(["it is not YAML"]) from exc
    return data


def _at(data: object, place: str) -> Any:
    """Return the value at a dotted path, or None if it is missing or a list does not have exactly one item."""
    for step in filter(None, place.split(".")):
        key, is_list, _rest = step.partition("[0]")
        data = data.get(key) if isinstance(data, Mapping) else None
        if is_list:
            data = data[0] if isinstance(data, list) and len(data) == 1 else None
    return data


def _wrong_keys(data: object) -> Iterator[str]:
    for place, keys in _KEYS.items():
        found = _at(data, place)
        if not isinstance(found, Mapping):
            # Report only the outermost error, not every path nested in it.
            if not place or isinstance(_at(data, place.rpartition(".")[0]), Mapping):
                yield f"{place or 'it'} is not a single mapping"
            continue
        dot = f"{place}." if place else ""
        for key in found:
            if key not in keys:
                yield f"{dot}{printable(key, 60)} is not a field that kubeadm writes"
        yield from (f"{dot}{key} is missing" for key in keys if keys[key] and key not in found)


def _wrong_values(data: object) -> Iterator[str]:
    if (_at(data, "apiVersion"), _at(data, "kind")) != ("v1", "Config"):
        yield "expected apiVersion v1 and kind Config"
    if _at(data, "preferences"):
        yield "preferences is not empty"
    for place in _NAMES:
        name = _at(data, place)
        if not (isinstance(name, str) and _NAME.fullmatch(name)):
            yield f"{place} is {show(name)}, which is not a name"
    for place in _DATA:
        if not _is_base64(_at(data, place)):
            yield f"{place} is not base64"
    if not _is_server(_at(data, _SERVER)):
        yield f"{_SERVER} is {show(_at(data, _SERVER))}, not https://ADDRESS:PORT"


def _is_base64(value: object) -> bool:
    try:
        return isinstance(value, str) and bool(base64.b64decode(value, validate=True))
    except ValueError:
        return False


def _is_server(url: object) -> bool:
    try:
        parts = urlsplit(url if isinstance(url, str) else "")
        host, port = parts.hostname, parts.port
    except ValueError:
        return False
    # Compare with the rebuilt URL, to reject credentials, a path, or a line break that urlsplit drops.
    return bool(host and port) and url == f"https://{_bracketed(str(host))}:{port}"


def _bracketed(host: str) -> str:
    return f"[{host}]" if ":" in host else host

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Parse image names, and find invalid registry and image settings, which Kubespray does not validate."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._host import reference

from .values import Values

# The registry of an image name that has no registry part.
_DEFAULT_REGISTRY = "docker.io"
_PREFIX = re.compile(
    # host[:port], with an IPv6 address in brackets
    r"(?:[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?|\[[0-9A-Fa-f:.]+\])(?::[0-9]+)?"
    # the path after the host, or the rest of a Docker Hub name
    r"(?:/[a-z0-9]+(?:(?:\.|_{1,2}|-+)[a-z0-9]+)*)*"
)
_SCHEME = re.compile(r"^[A-Za-z][A-Za-z0-9+.-]*://")
_OF_IMAGES = re.compile(r"registry_host|\w+_image_repo")
_MIRRORS = "containerd_registries_mirrors"


class InvalidName(NamedTuple):
    """A variable with an invalid registry or image name. `name` is the suggested correction, or ""."""

    variable: str
    value: str
    name: str


def is_name(image: object) -> bool:
    """Return whether the value is a valid image name prefix: host[:port][/path]."""
    return bool(_PREFIX.fullmatch(str(image)) or reference.parse(f"{image}/x"))


def registry(image: Any) -> str | None:
    """Return the registry (host[:port]) of an image name, or None if the name is invalid.

    A name without a registry host is on Docker Hub.
    """
    name = str(image or "").strip()
    if not is_name(name):
        return None
    first, slash, _path = name.partition("/")
    is_host = first == "localhost" or "." in first or ":" in first
    # A name without a slash is taken as the registry, because a variable such as registry_host holds nothing else.
    return first if is_host or not slash else _DEFAULT_REGISTRY


def wrong(values: Values) -> list[InvalidName]:
    """Return the variables that should hold a registry or image name prefix but have an invalid value.

    A variable that only inherits the invalid value from another is not reported.
    """
    found = {}
    for name in values.names():
        if _OF_IMAGES.fullmatch(name):
            value = values.text(name)
            if value is not None and not is_name(value):
                found[name] = value
    own = [
        name
        for name in found
        if not any(other in _mentioned(values.raw(name)) for other in found if other != name)
    ]
    return [InvalidName(name, shown(found[name]), suggested(found[name])) for name in own] + [
        InvalidName(f"{_MIRRORS} (prefix)", shown(prefix), suggested(prefix))
        for prefix in _prefixes(values)
    ]


def mirrors_format_error(values: Values) -> str:
    """Describe a structural error in containerd_registries_mirrors, or return "" if there is none."""
    if values.text("container_manager") != "containerd" or _MIRRORS not in values.names():
        return ""
    listed = values.get(_MIRRORS)
    if listed is None:
        return ""
    if not isinstance(listed, list):
        return f"{_MIRRORS} is {_kind(listed)}"
    for number, entry in enumerate(listed):
        place = f"{_MIRRORS}[{number}]"
        if not isinstance(entry, Mapping) or not isinstance(entry.get("prefix"), str):
            return f"{place} has no prefix"
        mirrors = entry.get("mirrors")
        if not isinstance(mirrors, list) or not all(
            isinstance(each, Mapping) and each.get("host") for each in mirrors
        ):
            return f"{place} needs a list of mirrors, each with a host key"
        if not all(each.get("capabilities") for each in mirrors):
            return f"{place} has a mirror without capabilities"
    return ""


def _kind(value: object) -> str:
    return (
        "a mapping"
        if isinstance(value, Mapping)
        else "a string"
        if isinstance(value, str)
        else "not a list"
    )


def _prefixes(values: Values) -> Iterator[str]:
    listed = values.get(_MIRRORS)
    for entry in listed if isinstance(listed, list) else ():
        prefix = entry.get("prefix") if isinstance(entry, dict) else None
        # `_default` applies to all registries that have no entry of their own.
        if isinstance(prefix, str) and prefix != "_default" and not is_name(prefix):
            yield prefix


def _mentioned(text: object) -> set[str]:
    return set(re.findall(r"\w+", text)) if isinstance(text, str) and "{" in text else set()


def shown(value: str) -> str:
    """Return the value without credentials and query string, which may be secret."""
    scheme = _SCHEME.match(value)
    start = scheme[0] if scheme else ""
    first, slash, path = value[len(start) :].partition("?")[0].partition("/")
    return start + first.rpartition("@")[2] + slash + path


def suggested(value: str) -> str:
    """Return the image name that the user probably meant, or "" if there is no valid guess."""
    bare = _SCHEME.sub("", shown(value.strip()))
    name = re.sub(r"/+", "/", bare).strip("/")
    host, slash, path = name.partition("/")
    name = host + slash + path.lower()
    return name if is_name(name) else ""

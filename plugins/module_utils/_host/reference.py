# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Image references as container runtimes parse them: [registry[:port]/]path[:tag][@digest]."""

from __future__ import annotations

import re
from typing import NamedTuple

DOCKER_HUB = "docker.io"
_LABEL = r"[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?"
_REGISTRY = re.compile(rf"(?:{_LABEL}(?:\.{_LABEL})*|\[[0-9A-Fa-f:]+\])(?::[0-9]+)?")
_COMPONENT = r"[a-z0-9]+(?:(?:\.|__?|-+)[a-z0-9]+)*"
_REST = re.compile(
    rf"({_COMPONENT}(?:/{_COMPONENT})*)(?::(\w[\w.-]{{0,127}}))?"
    r"(?:@(sha256:[0-9a-f]{64}|sha384:[0-9a-f]{96}|sha512:[0-9a-f]{128}))?",
    re.ASCII,
)
_MAX_PATH = 255


class Reference(NamedTuple):
    """A normalized reference. Either tag or digest may be empty."""

    registry: str
    path: str
    tag: str
    digest: str

    @property
    def repository(self) -> str:
        return f"{self.registry}/{self.path}"

    def __str__(self) -> str:
        return self.repository + (self.tag and f":{self.tag}") + (self.digest and f"@{self.digest}")


def parse(text: str) -> Reference | None:
    """Parse an image reference. Return None if it is invalid."""
    registry, slash, rest = text.partition("/")
    if not slash or not (registry == "localhost" or re.search(r"[.:A-Z]", registry)):
        registry, rest = DOCKER_HUB, text
    match = _REST.fullmatch(rest)
    if not match or not _REGISTRY.fullmatch(registry) or len(match[1]) > _MAX_PATH:
        return None
    path, tag, digest = match.groups("")
    if registry in (DOCKER_HUB, f"index.{DOCKER_HUB}"):
        registry, path = DOCKER_HUB, path if "/" in path else f"library/{path}"
    return Reference(registry, path, tag or ("" if digest else "latest"), digest)


def server(registry: str) -> str:
    """The host that serves a registry's API."""
    return f"registry-1.{DOCKER_HUB}" if registry == DOCKER_HUB else registry

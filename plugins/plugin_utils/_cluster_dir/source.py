# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Choose the Kubespray from which the sample inventory is copied."""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from .._kubespray import collection
from .._kubespray.collection import SAMPLE
from .._kubespray.installation import release
from .._kubespray.installation.origin import STORE_CREDENTIALS
from .._text import secrets
from .mistakes import InitError, expand

# The Kubespray checkout that k8n.cluster.controller installs into a cluster directory.
CURRENT = Path(".k8n") / "controller" / "current" / "kubespray"

_VERSION = "kubespray_version"
_SOURCE = "k8n_kubespray_source"
_HOW = (
    f"Set {_VERSION}=TAG (such as {_VERSION}={collection.DEFAULT_VERSION}) or {_VERSION}=PATH (a "
    f"Kubespray checkout), or run k8n.cluster.controller first."
)


@dataclass(frozen=True)
class Source:
    """A local checkout (`path`), or a `repository` and `version` to fetch.

    If neither is set, the sample copied by the last run is kept.
    """

    path: Path | None
    repository: str = ""
    version: str = ""
    # The commit that `version` must point to, if it is pinned.
    commit: str = ""


def choose(
    wanted: str, repository: str, directory: Path, installed: Path | None, last: str = ""
) -> Source:
    """Choose the source of the sample. Raises InitError with all errors.

    `wanted` is a tag, a branch, the path of a checkout, "installed", or "". "" selects the Kubespray that
    k8n.cluster.controller installed into `directory`, or else the installed collection. `last` is the version whose
    sample the directory already has, if that sample may be reused.
    """
    mistakes: list[str] = []
    repository = repository or collection.SOURCE
    local = expand(repository, _SOURCE)
    if local.is_dir():
        # Use a file:// URL, because git ignores --depth when it clones from a plain path.
        repository = f"file://{local.resolve()}"
    elif secrets.in_url(repository):
        # Reject a URL with credentials, because every local user can read git's arguments. For the same reason, do not
        # quote it in the message.
        mistakes.append(
            Fix(
                f"{_SOURCE}: the URL contains credentials. Remove them, and use a git credential helper.",
                [STORE_CREDENTIALS],
            )
        )
    elif repository.startswith("-") or re.search(r"\s", repository):
        mistakes.append(f"{_SOURCE}: {repository!r} is not a repository; give a git URL or a path.")
    elif "://" not in repository and ":" not in repository:
        mistakes.append(
            f"{_SOURCE}: there is no directory {repository!r}; give a git URL or the path of a repository."
        )
    try:
        source = _choose(wanted.strip(), repository, directory / CURRENT, installed, last)
    except InitError as exc:
        mistakes += exc.mistakes
    if mistakes:
        raise InitError(*mistakes)
    return source


def _choose(
    wanted: str, repository: str, current: Path, installed: Path | None, last: str
) -> Source:
    in_use = _version(current) if (current / SAMPLE).is_dir() else None
    if wanted in ("", "installed"):
        if in_use and not wanted:
            return Source(current.resolve())
        if installed is None:
            raise InitError(f"{_VERSION}: Kubespray is not installed. {_HOW}")
        wanted = f"v{_version(installed)}"
    path = expand(wanted, _VERSION)
    if (path / SAMPLE).is_dir():
        _version(path)
        return Source(path.resolve())
    if wanted.startswith(("/", "~", ".")):
        found = f"{path} has no {SAMPLE}" if path.is_dir() else f"there is no directory {path}"
        raise InitError(
            f"{_VERSION}: {found}; an installed collection does not include the sample inventory. {_HOW}"
        )
    wanted, commit = collection.pinned(wanted)
    if not collection.REF.fullmatch(wanted) or ".." in wanted:
        raise InitError(f"{_VERSION}: {wanted!r} is not the name of a tag or branch. {_HOW}")
    if in_use and wanted == f"v{in_use}":
        there = _commit(current)
        if commit and there != commit:
            raise InitError(
                f"{_VERSION}: the Kubespray in this directory is {f'at commit {there}' if there else 'a local copy'}, "
                f"not {commit}. Run k8n.cluster.controller with this {_VERSION} first."
            )
        return Source(current.resolve())
    if last and not commit and wanted == f"v{last}":
        return Source(None)
    return Source(None, repository, wanted, commit)


def _commit(current: Path) -> str:
    """Return the recorded commit of the Kubespray that k8n.cluster.controller has installed."""
    origin = (release.record(current.resolve().parent) or {}).get("origin")
    return str(origin.get("identity")) if isinstance(origin, dict) else ""


def _version(path: Path) -> str:
    try:
        return collection.read(path).version
    except collection.KubesprayError as exc:
        raise InitError(f"{_VERSION}: {exc.why} {_HOW}") from exc

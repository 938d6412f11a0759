# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Choose the Kubespray from which the sample inventory is copied."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from tempfile import TemporaryDirectory

from .._kubespray import collection
from .._kubespray.collection import SAMPLE
from .._kubespray.installation import origin
from . import pin, selection
from .mistakes import InitError, expand
from .pin import Pin

# The Kubespray checkout that k8n.cluster.controller installs into a cluster directory.
CURRENT = Path(".k8n") / "controller" / "current" / "kubespray"

_VERSION = "kubespray_version"
_SOURCE = "k8n_kubespray_source"
_HOW = (
    f"Set {_VERSION}=TAG (such as {_VERSION}={collection.EXAMPLE}) or {_VERSION}=PATH (a "
    f"Kubespray checkout), or run k8n.cluster.controller first."
)


@dataclass(frozen=True)
class Source:
    """A release, and either its local checkout (`path`) or the need to `fetch` it.

    With neither, the sample copied by the last run is kept.
    """

    release: Pin
    path: Path | None = None
    fetch: bool = False


def choose(
    wanted: str, repository: str, directory: Path, installed: Path | None, last: str = ""
) -> Source:
    """Choose the source of the sample. Raises InitError with all errors, and StateError.

    `wanted` is a tag, a branch, the path of a checkout, "installed", or "". "" selects the release of `directory`, or
    else the installed collection. `last` is the version whose sample the directory already has, if that sample may be
    reused.
    """
    mistakes = _repository_mistakes(repository)
    try:
        source = _choose(wanted.strip(), "" if mistakes else repository, directory, installed, last)
    except InitError as exc:
        mistakes += exc.mistakes
    if mistakes:
        raise InitError(*mistakes)
    return source


def _repository_mistakes(repository: str) -> list[str]:
    if not repository or expand(repository, _SOURCE).is_dir():
        return []
    if ":" not in repository and not repository.startswith("-"):
        return [
            f"{_SOURCE}: there is no directory {repository!r}; give a git URL or the path of a repository."
        ]
    return origin.source_mistakes(repository)


def _choose(
    wanted: str, repository: str, directory: Path, installed: Path | None, last: str
) -> Source:
    current = (directory / CURRENT).resolve()
    has_own = (current / SAMPLE).is_dir() and _version(current)
    recorded = pin.read(directory) if wanted else selection.selected(directory)
    repository = selection.absolute(repository) or (recorded.source if recorded else "")
    if has_own and not wanted and (not recorded or selection.is_installed(recorded, current)):
        return Source(selection.of_installed(current), current)
    is_recorded = bool(recorded and not wanted)
    if recorded and is_recorded:
        if last and recorded.number == last:
            return Source(recorded)
        is_named = recorded.directory != origin.INSTALLED
        wanted = recorded.version if is_named else collection.selecting(recorded.number)
    elif wanted in ("", origin.INSTALLED):
        if installed is None:
            raise InitError(f"{_VERSION}: Kubespray is not installed. {_HOW}")
        wanted = collection.selecting(_version(installed))
    path = expand(wanted, _VERSION)
    if (path / SAMPLE).is_dir():
        found = Pin(f"v{_version(path)}", directory=selection.absolute(wanted))
        return Source(recorded if recorded and is_recorded else found, path.resolve())
    if wanted.startswith(("/", "~", ".")):
        why = f"{path} has no {SAMPLE}" if path.is_dir() else f"there is no directory {path}"
        raise InitError(
            f"{_VERSION}: {why}; an installed collection does not include the sample inventory. {_HOW}"
        )
    if not collection.REF.fullmatch(name := collection.pinned(wanted)[0]) or ".." in name:
        raise InitError(f"{_VERSION}: {name!r} is not the name of a tag or branch. {_HOW}")
    release = Pin(wanted, repository or collection.SOURCE)
    if has_own and selection.is_installed(release, current):
        return Source(selection.of_installed(current), current)
    return Source(release, fetch=not last or wanted != collection.selecting(last))


@contextmanager
def opened(source: Source) -> Iterator[Source]:
    """Yield the source with a `path`, after fetching it into a temporary directory if needed. Raises InitError."""
    if not source.fetch:
        yield source
        return
    wanted = source.release
    with TemporaryDirectory(prefix="k8n-kubespray-") as scratch:
        try:
            release = pin.of_origin(origin.resolve(wanted.release, wanted.source, ""))
            origin.fetch(release.source, release.release, Path(scratch), "")
        except origin.OriginError as exc:
            raise InitError(str(exc)) from exc
        yield replace(source, release=release, path=Path(scratch))


def _version(path: Path) -> str:
    try:
        return collection.read(path).version
    except collection.KubesprayError as exc:
        raise InitError(f"{_VERSION}: {exc.why} {_HOW}") from exc

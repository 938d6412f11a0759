# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read and write kubespray.cfg, the committed file that selects a cluster's Kubespray release.

It has the suffix .cfg because Ansible skips such files in an inventory directory. Readers raise StateError.
"""

from __future__ import annotations

import configparser
import os
import re
from collections.abc import Iterator
from dataclasses import asdict, dataclass, fields, replace
from pathlib import Path

from .._files.state.store import StateError
from .._kubespray import collection
from .._kubespray.installation import origin
from .._text.outside import OutsideError, read_bytes, show
from .._text.words import did_you_mean

FILE = "kubespray.cfg"
_SECTION = "kubespray"
_NEW = f"""\
# The Kubespray of this cluster. Commit this file: every clone installs this release, and refuses another one.
# To upgrade, change release to a tag, or to NAME@COMMIT, and run k8n.cluster.controller. It updates the other lines.
[{_SECTION}]
"""
_MAX_BYTES = 2**16
_FIX = "Correct the file, or restore it from version control."


@dataclass(frozen=True)
class Pin:
    """The keys of kubespray.cfg. An empty string stands for a missing key."""

    # A tag or a branch, usually with its commit. With `directory`, "v" and the version in its galaxy.yml.
    release: str
    # The git repository.
    source: str = ""
    # The Kubespray directory that is used instead of a repository, or "installed".
    directory: str = ""
    ansible_core: str = ""

    @property
    def version(self) -> str:
        """The kubespray_version that installs this release."""
        return self.directory or self.release

    @property
    def number(self) -> str:
        """The version in the release's galaxy.yml, as far as its name shows."""
        return collection.number_of(self.release)

    def has_number(self, number: str) -> bool:
        """Return whether a Kubespray with this version in its galaxy.yml can be this release."""
        return bool(self.number) and f"{number}.".startswith(f"{self.number}.")


def of_origin(found: origin.Origin, ansible_core: str = "") -> Pin:
    """Return the pin that selects a resolved Kubespray again."""
    if found.kind in ("tag", "branch"):
        return Pin(f"{found.version}@{found.identity}", found.place, "", ansible_core)
    directory = origin.INSTALLED if found.kind == origin.INSTALLED else found.place
    return Pin(f"v{found.version}", "", directory, ansible_core)


def read(cluster: Path) -> Pin | None:
    """Return the pin of a cluster directory, with absolute paths, or None if it has no kubespray.cfg."""
    path, content = cluster / FILE, _content(cluster)
    if content is None:
        return None
    parser = configparser.ConfigParser(interpolation=None, inline_comment_prefixes=("#",))
    try:
        parser.read_string(content, FILE)
    except configparser.Error as exc:
        raise StateError(path, _cause(exc), _FIX) from exc
    if parser.sections() != [_SECTION]:
        raise StateError(path, f"expected the one section [{_SECTION}]", _FIX)
    values = {key: value.strip("'\"") for key, value in parser[_SECTION].items()}
    if mistakes := list(_mistakes(values)):
        raise StateError(path, "; ".join(mistakes), _FIX)
    found = Pin(**values)
    return replace(
        found,
        source=_absolute(found.source, cluster),
        directory=_absolute(found.directory, cluster),
    )


def text(cluster: Path, pin: Pin) -> str:
    """Return the content of kubespray.cfg with this pin. Comments, and lines that already have the value, stay."""
    before, content = read(cluster) or Pin(""), _content(cluster) or _NEW
    for key, value in asdict(pin).items():
        if value != getattr(before, key):
            line = f"{key} = {_relative(value, cluster)}\n" if value else ""
            lines = content.splitlines()
            place = next(
                (at for at, each in enumerate(lines) if re.match(rf"(?i)\s*{key}\s*[=:]", each)),
                len(lines),
            )
            lines[place : place + 1] = line.splitlines()
            content = "".join(f"{each}\n" for each in lines)
    return content


def _content(cluster: Path) -> str | None:
    try:
        return read_bytes(cluster / FILE, _MAX_BYTES).decode("utf-8-sig")
    except (FileNotFoundError, NotADirectoryError):
        return None
    except UnicodeDecodeError as exc:
        raise StateError(cluster / FILE, "it is not UTF-8", "Save it as UTF-8.") from exc
    except (OSError, OutsideError) as exc:
        raise StateError(cluster / FILE, getattr(exc, "strerror", None) or str(exc), _FIX) from exc


def _cause(error: configparser.Error) -> str:
    """Describe a syntax error without quoting the line, which may have a URL with a password."""
    if isinstance(error, configparser.MissingSectionHeaderError):
        return f"line {error.lineno} comes before [{_SECTION}]"
    if isinstance(error, configparser.ParsingError):
        return f"line {error.errors[0][0]} is not KEY = VALUE"
    return f"line {getattr(error, 'lineno', 0)} repeats an earlier one; look for a merge conflict"


def _mistakes(values: dict[str, str]) -> Iterator[str]:
    keys = [field.name for field in fields(Pin)]
    for key, value in values.items():
        if key not in keys:
            yield f"the key {show(key)} is unknown{did_you_mean(key, keys).rstrip('?')}"
        elif "\n" in value:
            yield f"the line after {key} is indented"
            return
    release, core = values.get("release", ""), values.get("ansible_core", "")
    if origin.name_mistakes(collection.pinned(release)[0]) or origin.is_folder(release):
        yield f"release is {show(release)}, expected a tag such as {collection.EXAMPLE}, or NAME@COMMIT with 40 digits"
    if origin.source_mistakes(values.get("source", "")):
        yield "source is not the URL or the path of a git repository, or has credentials"
    if values.get("source") and values.get("directory"):
        yield "it has both source and directory, expected one of them"
    directory = values.get("directory", origin.INSTALLED)
    if directory != origin.INSTALLED and not origin.is_folder(directory):
        yield f"directory is {show(directory)}, expected a path that starts with / or ./, or installed"
    if core and not re.fullmatch(r"[0-9]+\.[0-9]+\.[0-9]+((a|b|rc)[0-9]+)?", core):
        yield f"ansible_core is {show(core)}, expected a version such as {collection.DEFAULT_CORE}.5"


def _absolute(place: str, cluster: Path) -> str:
    if not origin.is_folder(place):
        return place
    return os.path.abspath(cluster / os.path.expanduser(place))


def _relative(value: str, cluster: Path) -> str:
    """Make a path in or beside the cluster directory relative to it, so that it is the same in every clone."""
    if not os.path.isabs(value) or not Path(value).is_relative_to(cluster.absolute().parent):
        return value
    relative = os.path.relpath(value, cluster)
    return relative if relative.startswith("..") else f"./{relative}"

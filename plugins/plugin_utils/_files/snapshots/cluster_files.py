# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The inventory, settings and state files inside a snapshot. Functions raise StoreError and OSError."""

from __future__ import annotations

import os
import re
from collections import deque
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path

from ..._text.outside import show
from .. import private_file
from ..state.git import SHARED
from .options import StoreError, plain_str

PREFIX = "cluster-directory/"
# The manifest key that lists, one per line, the files that Ansible loads but the snapshot does not contain.
LACKS = "lacks"
# The files of the cluster directory to store. The most important come first, in case the size limit is reached.
_PATTERNS = (
    *(f".k8n/{name}" for name in (*SHARED, "key.json", ".gitignore")),
    "credentials", "group_vars", "host_vars", "kubespray.cfg", "ansible.cfg", "known_hosts", ".gitignore",
    "*.yml", "*.yaml", "*.ini",
)  # fmt: skip
_CODE = ("*_plugins", "library", "playbooks", "tasks", "templates", "vars", "roles")
_GENERATED = (".k8n", "activate", "artifacts", "logs", "reports")
_SUFFIXES = (".yml", ".yaml", ".j2")
_NODES_FILE = re.compile(r"""^nodes_file: *["']?([^"'#\n]*[^"'#\s])""", re.MULTILINE)
_WORD = re.compile(r"[\w~./-]+")
_READS_FILE = re.compile(
    r"""(lookup|query|q)\(\s*["'][\w.]*(file|template|ini|password|unvault)["']|import_|include_"""
)
_ACCESS = re.compile("private_key_file|password_file|_identity")
# The total size limit for these files. It leaves room for the certificates within the 64 MiB that can be read back from
# a snapshot.
_MAX_BYTES = 32 * 2**20
_HEADER_BYTES = 1024
# Files up to this size are searched for references to other files that the snapshot should include.
_MAX_SOURCE_BYTES = 2**20


def collect(
    directory: Path, loaded: Iterable[str], secret: Iterable[str] = ()
) -> tuple[dict[str, bytes], list[str]]:
    """Return the file contents by archive name, and the paths of the files that were omitted.

    `loaded` are additional files and directories that Ansible reads. `secret` are key and password files, which are
    neither stored nor listed. A file that is too large or unreadable is omitted, so that it cannot prevent a backup.
    """
    paths = deque(path for pattern in _PATTERNS for path in sorted(directory.glob(pattern)))
    paths += (Path(os.path.abspath(plain_str(each))) for each in loaded)
    paths += (path for pattern in _CODE for path in sorted(directory.glob(pattern)))
    files: dict[str, bytes] = {}
    left, lacking, never = _MAX_BYTES, [], {*map(os.path.realpath, secret)}

    def entry(path: Path) -> str:
        return f"{PREFIX}{os.path.relpath(path, directory)}"

    while paths:
        path = paths.popleft()
        if entry(path) in files or os.path.realpath(path) in never or not _is_stored(path):
            continue
        if (
            "/../" in f"{entry(path)}/"
            or not os.access(path, os.R_OK)
            or path.stat().st_size > left
        ):
            lacking.append(path)
        elif path.is_dir():
            if path.resolve() not in map(Path.resolve, path.parents):
                paths.extendleft(
                    sorted((each for each in path.iterdir() if each.name != ".git"), reverse=True)
                )
        else:
            content = files[entry(path)] = path.read_bytes()
            left -= len(content) + _HEADER_BYTES
            is_source = (
                len(content) < _MAX_SOURCE_BYTES
                and b"\0" not in content
                and not {".k8n", ".gitignore"} & {*path.parts[-2:]}
            )
            text = content.decode(errors="replace") if is_source else ""
            paths.extendleft(
                path.parent / os.path.expanduser(each) for each in _NODES_FILE.findall(text)
            )
            # Of the files that this one refers to, store only YAML files and templates. List the others as omitted,
            # because they may hold a password that the user deliberately keeps separate.
            for each in _references(text, path.parent, directory):
                (paths if each.suffix in _SUFFIXES else lacking).append(each)
    if (directory / "collections").is_dir():
        lacking.append(directory / "collections")
    return files, sorted({os.path.normpath(path) for path in lacking if entry(path) not in files})


def _is_stored(path: Path) -> bool:
    """Return whether the path is a regular file or directory, the only kinds that a snapshot stores.

    A pipe, for example, has already been consumed by Ansible.
    """
    return os.path.isfile(path) or os.path.isdir(path)


def _references(text: str, parent: Path, directory: Path) -> Iterator[Path]:
    """Yield the existing files on the control node whose paths appear in `text`.

    An absolute path outside the cluster directory is assumed to refer to a managed host, and is skipped unless a lookup
    or include reads it.
    """
    for line in (
        re.split(r"(?:^|\s)#", each)[0] for each in text.splitlines() if not _ACCESS.search(each)
    ):
        reads = _READS_FILE.search(line)
        for word in (each for each in _WORD.findall(line) if reads or "." in each or "/" in each):
            if word.lstrip("/").partition("/")[0] not in _GENERATED:
                found = {directory / word.lstrip("/"), parent / word.lstrip("/")}
                found |= {directory / "files" / os.path.expanduser(word)} if reads else set()
                yield from filter(os.path.isfile, found)


def others(files: Mapping[str, bytes]) -> dict[str, bytes]:
    return {name: data for name, data in files.items() if not name.startswith(PREFIX)}


def unpack(files: Mapping[str, bytes], directory: Path, check_mode: bool = False) -> None:
    """Create the cluster directory. Nothing is written if an existing file differs."""
    own = {
        Path(name[len(PREFIX) :]): data for name, data in files.items() if name.startswith(PREFIX)
    }
    if not own:
        raise StoreError(
            "This snapshot has no cluster directory: releases before 0.3.0 did not include it. Use your copy of the "
            "directory, or create it with k8n.cluster.init and the same nodes and settings."
        )
    for path, data in own.items():
        if path.is_absolute() or ".." in path.parts:
            raise StoreError(
                f"The snapshot has the invalid path {show(str(path))}. Use another snapshot."
            )
        if (directory / path).exists() and (directory / path).read_bytes() != data:
            raise StoreError(
                f"{directory / path} exists and differs from the snapshot. Set k8n_dir to a new directory."
            )
    for path, data in () if check_mode else own.items():
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        (directory / path).parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        private_file.write(directory / path, data)

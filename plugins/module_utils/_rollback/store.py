# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The copies of a host's files from before a change. Functions raise OSError."""

from __future__ import annotations

import errno
import glob
import hashlib
import json
import os
import shutil
import stat
import time
from contextlib import suppress
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, Iterable, Iterator, Mapping

# The copies include private keys. Kubespray's reset deletes /var/lib/kubelet, and so deletes them too.
ROOT = Path("/var/lib/kubelet/k8n-rollback")
KEPT = 3
_MANIFEST = "files.json"
_LARGE_BYTES = 2**20
_SELINUX = "security.selinux"
Entry = Mapping[str, Any]


class Store:
    """The copies of one change. Their content is stored by digest, and shared with other changes."""

    def __init__(self, change: str, root: Path = ROOT) -> None:
        self.directory, self._root, self._content = root / change, root, root / "content"

    def read(self, name: str = _MANIFEST) -> Any:
        """Return a stored document, or None if it does not exist."""
        try:
            return json.loads((self.directory / name).read_bytes())
        except FileNotFoundError:
            return None
        except ValueError as exc:
            raise OSError(f"{self.directory / name} is damaged") from exc

    def write(self, name: str, data: object) -> Path:
        """Store a document atomically, so that it survives a power loss."""
        self._create()
        new = self.directory / f".{name}"
        with open(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as file:
            json.dump(data, file)
        _commit(new, self.directory / name)
        return self.directory / name

    def save(self, patterns: Iterable[str], sysctls: Iterable[str], **state: object) -> bool:
        """Copy the files that match the glob patterns. Return whether anything was added.

        A resumed change keeps the copies and the `state` of its first attempt.
        """
        self._create()
        before = self.read()
        empty = {"version": 1, "since": time.time(), "patterns": [], "files": {}, "sysctls": {}}
        saved = before or {**empty, **state}
        added = sorted({*patterns} - {*saved["patterns"]})
        files = {
            path: self._copy(path)
            for path in _matching(added)
            if not any(fnmatchcase(path, each) for each in saved["patterns"])
        }
        values = {path: value for path in sysctls if (value := _sysctl(path)) is not None}
        saved = {
            **saved,
            "patterns": [*saved["patterns"], *added],
            "files": {**files, **saved["files"]},
            "sysctls": {**values, **saved["sysctls"]},
        }
        if saved != before:
            self.write(_MANIFEST, saved)
            self._rotate()
        return bool(saved != before)

    def changed(self) -> list[str]:
        """Return the files that were changed, deleted or created since they were saved."""
        saved = self.read()
        paths = sorted({*saved["files"], *_matching(saved["patterns"])})
        return [path for path in paths if _entry(path) != saved["files"].get(path)]

    def original(self, path: str) -> Path | None:
        """Return the copy of a regular file, or None if the file did not exist."""
        digest = self.read()["files"].get(path, {}).get("sha256")
        return self._content / digest if digest else None

    def restore(self, paths: Iterable[str]) -> None:
        """Put back the saved files. The replaced versions stay in `replaced`, so that nothing is lost."""
        files = self.read()["files"]
        for path in paths:
            if os.path.lexists(path):
                aside = self.directory / "replaced" / path.lstrip("/")
                aside.parent.mkdir(parents=True, exist_ok=True)
                aside.unlink(missing_ok=True)
                shutil.copy2(path, aside, follow_symlinks=False)
            if path in files:
                self._put_back(Path(path), files[path])
                continue
            os.unlink(path)
            # An empty directory would hide containerd's _default mirror.
            if path.endswith("/hosts.toml"):
                with suppress(OSError):
                    os.rmdir(os.path.dirname(path))

    def restore_sysctls(self) -> list[str]:
        """Give the kernel its saved values, and return the paths of those that differed."""
        saved = self.read()["sysctls"]
        changed = [path for path, value in saved.items() if _sysctl(path) not in (value, None)]
        for path in changed:
            Path(path).write_text(f"{saved[path]}\n", encoding="utf-8")
        return changed

    def _create(self) -> None:
        self._root.parent.mkdir(parents=True, exist_ok=True)
        for each in (self._root, self._content, self.directory):
            each.mkdir(mode=0o700, exist_ok=True)

    def _copy(self, path: str) -> Entry | None:
        entry = _entry(path)
        if entry and "sha256" in entry and not (self._content / entry["sha256"]).exists():
            new = self._content / ".new"
            new.unlink(missing_ok=True)
            # Ansible and tar replace a binary with a new file, so a hard link keeps the old one and needs no space.
            if entry["mode"] & 0o111 and os.path.getsize(path) > _LARGE_BYTES:
                with suppress(OSError):
                    os.link(path, new)
            if not new.exists():
                new.touch(0o600)
                shutil.copyfile(path, new)
            _commit(new, self._content / entry["sha256"])
        return entry

    def _put_back(self, path: Path, entry: Entry) -> None:
        # The kubelet ignores manifests whose names start with a dot.
        new = path.with_name(f".{path.name}.k8n")
        path.parent.mkdir(parents=True, exist_ok=True)
        new.unlink(missing_ok=True)
        if "link" in entry:
            new.symlink_to(entry["link"])
            os.replace(new, path)
            return
        copy = self._content / entry["sha256"]
        if _digest(copy) != entry["sha256"]:
            raise OSError(f"the copy of {path} is damaged")
        new.touch(0o600)
        shutil.copyfile(copy, new)
        os.chown(new, *entry["owner"])
        os.chmod(new, entry["mode"])
        with suppress(OSError):
            os.setxattr(new, _SELINUX, os.getxattr(path, _SELINUX))
        try:
            _commit(new, path)
        except OSError as exc:
            new.unlink(missing_ok=True)
            # A bind mount, such as resolv.conf in a container, can only be written in place.
            if exc.errno != errno.EBUSY:
                raise
            shutil.copyfile(copy, path)

    def _rotate(self) -> None:
        """Keep the newest changes. Their names start with the time."""
        changes = sorted(path.parent for path in self._root.glob(f"*/{_MANIFEST}"))
        for old in [each for each in changes if each != self.directory][: 1 - KEPT or None]:
            shutil.rmtree(old)
        used = "".join(path.read_text("utf-8") for path in self._root.glob(f"*/{_MANIFEST}"))
        for path in self._content.iterdir():
            if f'"{path.name}"' not in used:
                path.unlink()


def _matching(patterns: Iterable[str]) -> Iterator[str]:
    """Yield the matching files and links, and the targets of the links, which Ansible edits through them."""
    for pattern in patterns:
        for path in filter(_is_file, glob.glob(pattern)):
            yield path
            # The target of resolv.conf under /run belongs to the resolver.
            target = os.path.realpath(path)
            if os.path.islink(path) and target.startswith("/etc/") and _is_file(target):
                yield target


def _is_file(path: str) -> bool:
    return os.path.islink(path) or os.path.isfile(path)


def _entry(path: str) -> Entry | None:
    if not _is_file(path):
        return None
    if os.path.islink(path):
        return {"link": os.readlink(path)}
    found = os.stat(path)
    return {
        "sha256": _digest(Path(path)),
        "mode": stat.S_IMODE(found.st_mode),
        "owner": [found.st_uid, found.st_gid],
    }


def _digest(path: Path) -> str:
    digest = hashlib.sha256()
    with path.open("rb") as file:
        while block := file.read(_LARGE_BYTES):
            digest.update(block)
    return digest.hexdigest()


def _sysctl(path: str) -> str | None:
    try:
        return Path(path).read_text(encoding="utf-8").strip()
    except OSError:
        return None


def _commit(new: Path, path: Path) -> None:
    _sync(new)
    os.replace(new, path)
    _sync(path.parent)


def _sync(path: Path) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)

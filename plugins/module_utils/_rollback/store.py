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
import re
import shutil
import stat
import time
from contextlib import suppress
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, Iterable, Iterator, Mapping, Sequence

# The copies include private keys. Kubespray's reset deletes /var/lib/kubelet, and so deletes them too.
ROOT = Path("/var/lib/kubelet/k8n-rollback")
KEPT = 3
_MANIFEST = "files.json"
_LARGE_BYTES = 2**20
# A larger file is not a configuration file. Unless it is a binary, only its size and time are recorded.
_MAX_BYTES = 2**24
# The suffix of a pattern for a whole directory.
TREE = "/**"
# Neither saved nor reported: the backups of Ansible, kubeadm and Kubespray, the tokens that a network plugin renews,
# what the system maintains by itself, and the record of the last snapshot, which a resumed change renews.
_IGNORED = re.compile(
    r"~$|\.old$|/kubernetes/tmp/|/cni/net\.d/.*kubeconfig$|^/etc/(ld\.so\.cache|adjtime|\.\w+(\.lock)?)$"
    r"|/k8n-last-snapshot\.json$"
)
# A network plugin overwrites its binary here in place, which would change a hard link too.
_OVERWRITTEN = "/opt/cni/"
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

    def save(self, patterns: Iterable[str], watched: Sequence[str] = (), **state: object) -> bool:
        """Copy the files that match the glob patterns. Return whether anything was added.

        Of the files that match `watched`, only a digest is recorded, or the size and time of a large one. A resumed
        change keeps the copies, that record and the `state` of its first attempt.
        """
        self._create()
        before = self.read()
        saved = before or {
            "version": 2, "since": time.time(), "patterns": [], "files": {},
            "watched": watched, "stamps": _stamps(watched), **state,
        }  # fmt: skip
        added = sorted({*patterns} - {*saved["patterns"]})
        files = {
            path: self._copy(path)
            for path in _matching(added)
            if not any(fnmatchcase(path, each) for each in saved["patterns"])
        }
        saved = {
            **saved,
            "patterns": [*saved["patterns"], *added],
            "files": {**files, **saved["files"]},
        }
        if saved != before:
            self.write(_MANIFEST, saved)
            self._rotate()
        return bool(saved != before)

    def changed(self) -> list[str]:
        """Return the files that were changed, deleted or created since they were saved."""
        saved = self.read()
        files = saved["files"]
        paths = sorted({*files, *_matching(saved["patterns"])})
        return [
            path
            for path in paths
            if "stamp" not in files.get(path, ()) and _entry(path) != files.get(path)
        ]

    def changed_without_copy(self) -> list[str]:
        """Return the changed files that cannot be restored."""
        saved = self.read()
        # Format 1 has only the files that a run was predicted to write.
        if saved["version"] == 1:
            return ["files that release 0.5.0 did not record"]
        files, before, now = saved["files"], saved["stamps"], _stamps(saved["watched"])
        large = [path for path, each in files.items() if "stamp" in each and _entry(path) != each]
        differing = {path for path in {*before, *now} if before.get(path) != now.get(path)}
        return sorted({*large, *(differing - {*files})})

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
            is_binary = entry["mode"] & 0o111 and os.path.getsize(path) > _LARGE_BYTES
            if is_binary and not path.startswith(_OVERWRITTEN):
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
        is_tree = pattern.endswith(TREE)
        for path in _below(pattern[: -len(TREE)]) if is_tree else glob.glob(pattern):
            if _IGNORED.search(path) or not _is_file(path):
                continue
            yield path
            # The target of resolv.conf under /run belongs to the resolver.
            target = os.path.realpath(path)
            if os.path.islink(path) and target.startswith("/etc/") and _is_file(target):
                yield target


def _below(top: str) -> Iterator[str]:
    """Yield every entry below a directory. Unlike glob, include hidden files, and follow no link."""
    for directory, directories, names in os.walk(top):
        yield from (os.path.join(directory, name) for name in (*directories, *names))


def _stamps(patterns: Iterable[str]) -> dict[str, object]:
    found: dict[str, object] = {}
    for path in _matching(patterns):
        # A program may delete its temporary file meanwhile.
        with suppress(FileNotFoundError):
            if os.path.islink(path):
                found[path] = os.readlink(path)
            elif os.path.getsize(path) > _LARGE_BYTES:
                found[path] = _stamp(os.stat(path))
            else:
                # Kubespray writes some files again in every run, with the same content.
                found[path] = _digest(Path(path))
    return found


def _stamp(found: os.stat_result) -> list[int]:
    return [found.st_size, found.st_mtime_ns]


def _is_file(path: str) -> bool:
    return os.path.islink(path) or os.path.isfile(path)


def _entry(path: str) -> Entry | None:
    if not _is_file(path):
        return None
    if os.path.islink(path):
        return {"link": os.readlink(path)}
    found = os.stat(path)
    if found.st_size > _MAX_BYTES and not found.st_mode & 0o111:
        return {"stamp": _stamp(found)}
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

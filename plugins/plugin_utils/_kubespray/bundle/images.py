# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Download a container image with skopeo's `dir:` transport: one directory, with files named by digest."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._host import reference

from .fetch import FetchError, run
from .files import checksum

FOLDER = "images"
# The oldest skopeo release that has --preserve-digests, which fetch() uses.
_MIN_SKOPEO = (1, 6)


def require_skopeo() -> None:
    """Raises FetchError if skopeo is missing or too old."""
    found = re.search(r"(\d+)\.(\d+)\S*", run("skopeo", "--version"))
    if found and (int(found[1]), int(found[2])) < _MIN_SKOPEO:
        raise FetchError(
            f"skopeo {found[0]} is too old: a bundle needs --preserve-digests. Install skopeo 1.6 or later, "
            "which Debian 12 and Ubuntu 24.04 include."
        )


class Image(NamedTuple):
    """An image in the bundle. `name` is REGISTRY/REPOSITORY:TAG; `architectures` are the required GOARCH values."""

    name: str
    architectures: tuple[str, ...]
    # Set if the cluster pulls the image by digest.
    digest: str = ""
    # True if the cluster can be installed without this image.
    optional: bool = False

    @classmethod
    def of(cls, name: str, architectures: tuple[str, ...], optional: bool = False) -> Image:
        """Create an Image from an image reference. Raises FetchError if the reference is invalid."""
        image = reference.parse(name)
        if image is None:
            raise FetchError(f"{name!r} is not a valid image reference.")
        tag = image.tag or image.digest.replace(":", "-")[:128]
        return cls(f"{image.repository}:{tag}", architectures, image.digest, optional)

    @property
    def path(self) -> str:
        """The image's directory in the bundle, with "/" for ":", which a USB drive's file system may not allow."""
        return self.name.replace(":", "/")

    def record(self, folder: Path) -> dict[str, Any]:
        """Verify the downloaded image, and return its path, total size in bytes and registry-independent digest."""
        place = folder / FOLDER / self.path
        try:
            files = list(_files(place, "manifest.json"))
            found = _architectures(place)
        except (OSError, ValueError, KeyError, TypeError) as exc:
            raise FetchError(f"it is missing or incomplete ({exc})") from exc
        if self.digest and checksum(place / "manifest.json", self.digest[:6]) != self.digest:
            raise FetchError(f"its digest is not {self.digest}")
        if lacking := set(self.architectures) - found:
            raise FetchError(f"there is no image for {', '.join(sorted(lacking))}")
        return {
            "size": sum(file.stat().st_size for file in files),
            "digest": checksum(place / "manifest.json", "sha256"),
            "path": self.path,
        }

    def fetch(self, folder: Path) -> None:
        """Download the image: all architectures if several are required or the digest is pinned, otherwise one."""
        place = folder / FOLDER / self.path
        part = place.with_name(f"{place.name}.part")
        shutil.rmtree(part, ignore_errors=True)
        part.mkdir(parents=True)
        # Drop the tag if there is a digest, because skopeo rejects a reference with both.
        source = f"{self.name.rpartition(':')[0]}@{self.digest}" if self.digest else self.name
        run(
            "skopeo", "--override-os", "linux", "--override-arch", self.architectures[0],
            "copy", "--quiet", "--preserve-digests", "--retry-times", "3",
            *(["--all"] if self.digest or len(self.architectures) > 1 else []),
            f"docker://{source}", f"dir:{part}",
        )  # fmt: skip
        # Remove the old copy only after the download has succeeded, because it may still be usable for some
        # architectures.
        shutil.rmtree(place, ignore_errors=True)
        part.rename(place)


def _files(place: Path, name: str) -> Iterator[Path]:
    """Yield the manifest `name` and every file it references, verifying each referenced file's digest."""
    yield place / name
    manifest = json.loads((place / name).read_text(encoding="utf-8"))
    for part in manifest.get("manifests", ()):
        file = f"{_digits(part)}.manifest.json"
        _compare(place / file, part["digest"])
        yield from _files(place, file)
    if "config" in manifest:
        # Deduplicate the digests, because an image may contain the same layer twice.
        for digits in dict.fromkeys(map(_digits, [manifest["config"], *manifest["layers"]])):
            _compare(place / digits, f"sha256:{digits}")
            yield place / digits


def _digits(part: dict[str, Any]) -> str:
    algorithm, _colon, digits = str(part["digest"]).partition(":")
    if algorithm != "sha256" or not digits.isalnum():
        raise ValueError(f"the digest {part['digest']}")
    return digits


def _compare(path: Path, digest: str) -> None:
    if checksum(path, "sha256") != digest:
        raise ValueError(f"{path.name} does not match its digest")


def _architectures(place: Path) -> set[str]:
    manifest = json.loads((place / "manifest.json").read_text(encoding="utf-8"))
    if "manifests" in manifest:
        return {str(each.get("platform", {}).get("architecture")) for each in manifest["manifests"]}
    config = json.loads((place / _digits(manifest["config"])).read_text(encoding="utf-8"))
    return {str(config["architecture"])}

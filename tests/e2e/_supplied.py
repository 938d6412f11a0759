# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read an optional download bundle that the user made with k8n.cluster.bundle.

The tests serve the bundle's files and images, and build only those that it lacks.
"""

from __future__ import annotations

import json
import os
from dataclasses import dataclass, field
from pathlib import Path

from _programs import BuildError

VARIABLE = "K8N_E2E_BUNDLE"


@dataclass(frozen=True)
class Supplied:
    """A bundle's content.

    `files` maps a URL without scheme to (path, checksum). `images` maps (repository, tag) to (directory, digest).
    """

    files: dict = field(default_factory=dict)
    images: dict = field(default_factory=dict)

    def has(self, name):
        """Return True if the bundle has an image repository or a file of a GitHub project called `name`."""
        return name in dict(self.images.keys()) or any(f"/{name}/" in url for url in self.files)


def read():
    """Return the bundle that K8N_E2E_BUNDLE names, or an empty one. Raises BuildError."""
    if not os.environ.get(VARIABLE):
        return Supplied()
    root = Path(os.environ[VARIABLE]).resolve()
    try:
        manifest = json.loads((root / "manifest.json").read_text(encoding="utf-8"))
        files = {
            name: ((root / "files" / name).resolve(strict=True), entry["checksum"])
            for name, entry in manifest["files"].items()
        }
        images = {
            tuple(name.split("/", 1)[1].rsplit(":", 1)): (
                (root / "images" / entry["path"]).resolve(strict=True),
                entry["digest"],
            )
            for name, entry in manifest["images"].items()
        }
    except (OSError, ValueError, LookupError, TypeError, AttributeError) as exc:
        raise BuildError(
            f"{VARIABLE} is {root}; expected a complete directory from k8n.cluster.bundle: {exc}"
        ) from exc
    return Supplied(files, images)

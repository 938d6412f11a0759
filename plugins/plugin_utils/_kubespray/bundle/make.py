# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build a bundle: one directory with the downloads for an air-gapped cluster, and a manifest of them."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

from ..._files.state.store import StateFile, deleting
from ..settings.public import offline_overrides, public
from ..settings.values import Values
from . import fetch, offline, wanted
from .files import checksum

MANIFEST = "manifest.json"
WHEELS = "wheels"
STATE = StateFile(
    Path(MANIFEST), 1, dict, deleting("Delete the file; the downloads are kept."), oldest=0
)


def make(
    values: Values, root: Path, machines: Sequence[str], folder: Path, say: Callable[[str], None]
) -> dict[str, Any]:
    """Download the missing items, then write and return the manifest.

    The manifest is written last, so it never lists a missing item. `root` is the installed Kubespray, and `machines`
    are CPU architectures as printed by `uname -m`. Raises fetch.FetchError and OSError.
    """
    # Read the existing manifest first, so that an unreadable one fails the run before anything is downloaded.
    STATE.read(folder)
    values = public(values, root)
    # Download the files first: one of them is kubeadm, which is needed to list the images.
    files = _fetched("files", wanted.files(values, machines), folder, say)
    listed = wanted.images(values, machines, folder, root)
    images = _fetched("images", [each for each in listed if not each.optional], folder, say)
    not_included = list(offline.not_included(values, root))
    if optional := [each for each in listed if each.optional]:
        try:
            images.update(_fetched("add-on images", optional, folder, say))
        except fetch.FetchError as exc:
            # Some add-on images exist for one architecture only. Keep those that were downloaded, and list the others
            # as not included, instead of failing the whole bundle.
            images.update(fetch.missing(optional, folder)[0])
            not_included += [
                f"The bundle lacks the add-on image {line}" for line in str(exc).splitlines()
            ]
    manifest = {
        "version": STATE.version,
        "kube_version": values.text("kube_version"),
        "machines": list(machines),
        "files": files,
        "images": images,
        "variables": {
            **offline_overrides(values, root),
            **offline.variables(values, [each.name for each in optional]),
        },
        "not_included": not_included,
        "packages": wanted.packages(values),
        WHEELS: {
            path.name: {"size": path.stat().st_size, "checksum": checksum(path, "sha256")}
            for path in sorted((folder / WHEELS).glob("*"))
        },
    }
    STATE.write(folder, STATE.dumps(manifest))
    return manifest


def _fetched(
    what: str, items: Iterable[fetch.Item], folder: Path, say: Callable[[str], None]
) -> dict[str, dict[str, Any]]:
    listed = list(items)
    there, missing = fetch.missing(listed, folder)
    say(f"{len(there)} of {len(listed)} {what} are already in the bundle.")
    return dict(sorted({**there, **fetch.fetch(missing, folder, say)}.items()))

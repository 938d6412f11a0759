# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""List the files, images and packages that a cluster needs, according to Kubespray and kubeadm."""

from __future__ import annotations

import os
import shutil
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

from ansible import constants as C

from ..settings import addons, downloads
from ..settings.values import Values
from .fetch import FetchError, run
from .files import FOLDER, File
from .images import Image

# The images to drop from the output of `kubeadm config images list`, because Kubespray has its own entries for them.
_LISTED = ("coredns", "pause", "etcd")


def files(values: Values, machines: Sequence[str]) -> list[File]:
    """Return the files to download for the CPU architectures in `machines`."""
    return [
        File(entry["url"].partition("://")[2], entry["url"], entry["checksum"])
        for entry in downloads.read(values, machines)["urls"]
    ]


def images(
    values: Values, machines: Sequence[str], folder: Path, root: Path | None = None
) -> list[Image]:
    """Return the images to download for the CPU architectures in `machines`.

    kubeadm must already be in `folder`. Raises FetchError if it cannot run.
    """
    here = os.uname().machine
    wanted = downloads.read(values, machines, root)
    # Skip kubeadm's images here: `kubeadm config images list` provides them below.
    names = [each["name"] for each in wanted["images"] if each["what"] != downloads.KUBEADM]
    kubeadm = [
        folder / FOLDER / entry["url"].partition("://")[2]
        for entry in wanted["urls"]
        if entry["what"] == "kubeadm" and here in entry["machines"]
    ]
    if not kubeadm:
        raise FetchError(
            "The bundle has no kubeadm for this machine's CPU architecture, and needs it to list the images. Add "
            f"{here} to k8n_bundle_machines."
        )
    # Run a copy: the bundle may be on a USB drive that is mounted noexec or has no executable bit.
    with tempfile.TemporaryDirectory(dir=C.DEFAULT_LOCAL_TMP) as own:
        program = Path(shutil.copyfile(kubeadm[0], f"{own}/kubeadm"))
        program.chmod(0o755)
        listed = run(
            str(program), "config", "images", "list",
            "--kubernetes-version", f"v{values.text('kube_version')}",
            "--image-repository", str(values.text("kubeadm_image_repo")),
        ).split()  # fmt: skip
    names += [name for name in listed if name.rpartition("/")[2].partition(":")[0] not in _LISTED]
    architectures = tuple(str(values.on(machine).text("image_arch")) for machine in machines)
    optional = [each["name"] for each in wanted["images"] if each.get("optional")]
    for entry in wanted["urls"]:
        if entry["what"] == "argocd_install":
            manifest = folder / FOLDER / entry["url"].partition("://")[2]
            lines = addons.IMAGE_LINE.findall(manifest.read_text(encoding="utf-8"))
            optional += [each.strip("\"'") for each in lines]
    found = [Image.of(name, architectures, name in optional) for name in names + optional]
    return list({each.name: each for each in found}.values())


def packages(values: Values) -> list[str]:
    """Return the OS packages that Kubespray installs on the operating system that `values` describes."""
    listed = values.raw("pkgs")
    return [
        str(name)
        for name, conditions in (listed.items() if isinstance(listed, Mapping) else ())
        if all(values.truth(condition) is not False for condition in conditions)
    ]

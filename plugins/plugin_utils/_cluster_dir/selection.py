# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the Kubespray release that a cluster directory selects, and compare it with an installed one."""

from __future__ import annotations

import os
import shlex
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from .._inventory import deployed
from .._kubespray import collection, versions
from .._kubespray.installation import origin, release
from . import pin, record
from .pin import Pin

CONTROLLER = "ansible-playbook k8n.cluster.controller"


def selected(cluster: Path) -> Pin | None:
    """Return the release of kubespray.cfg, or None for a new cluster. Raises StateError.

    A directory without that file keeps the newest release that it has installed, initialized or deployed.
    """
    if found := pin.read(cluster):
        return found
    sample = record.STATE.read(cluster) or record.Record()
    newest = max(sample.kubespray, _deployed(cluster), key=versions.order)
    current = release.record((cluster / release.HOME / release.CURRENT).resolve()) or {}
    own = of_record(current) if current else Pin("")
    if current and versions.order(current.get("kubespray", "")) >= versions.order(newest):
        return own
    return Pin(collection.selecting(newest), own.source) if newest else None


def of_record(installation: Mapping[str, Any]) -> Pin:
    """Return the pin of an installation by k8n.cluster.controller, from its release.json."""
    found = origin.Origin(**installation["origin"])
    return pin.of_origin(found, installation.get("ansible_core", ""))


def of_installed(root: Path) -> Pin:
    """Return the pin of the Kubespray in `root`. Only k8n.cluster.controller records a commit."""
    homes = (each for each in root.resolve().parents if each.parent.match(str(release.HOME)))
    if found := next(map(release.record, homes), None):
        return of_record(found)
    return Pin(f"v{collection.read(root).version}", directory=origin.INSTALLED)


def is_installed(wanted: Pin, root: Path) -> bool:
    """Return whether the Kubespray in `root` is this release: by commit if both have one, otherwise by version."""
    there = of_installed(root)
    if wanted.directory or there.directory:
        return wanted.has_number(collection.read(root).version)
    (name, commit), found = collection.pinned(wanted.release), collection.pinned(there.release)
    return commit == found[1] if commit else name == found[0]


def refusal(cluster: Path, root: Path) -> tuple[str, Fix] | None:
    """Return the reason and the fix if the Kubespray in `root` is not the one that the cluster directory selects."""
    install = f"{CONTROLLER} -e k8n_dir={_quoted(cluster)} && . {_quoted(cluster / 'activate')}"
    commands = [on_control_node(install, purpose="To install it")]
    if wanted := pin.read(cluster):
        if is_installed(wanted, root):
            return None
        return (
            f"{cluster / pin.FILE} selects Kubespray {wanted.release}, but {of_installed(root).release} is in use.",
            Fix("Install the selected release, or change release in that file.", commands),
        )
    # Without kubespray.cfg, the user's own installation selects the release, and a newer one plans an upgrade.
    sample = (record.STATE.read(cluster) or record.Record()).kubespray
    if not sample or versions.order(sample) <= versions.order(
        number := collection.read(root).version
    ):
        return None
    return (
        f"{cluster} was initialized for Kubespray {sample}, but the older {number} is in use.",
        Fix("Install the directory's release.", commands),
    )


def request(cluster: Path, version: str, source: str) -> Pin:
    """Return what k8n.cluster.controller installs: the options, completed from the cluster directory.

    The release is empty for a new cluster without options. Raises StateError, and OriginError instead of a downgrade.
    """
    last = (pin.read(cluster) if version else selected(cluster)) or Pin("")
    last = replace(last, source=absolute(source) or last.source)
    if version:
        is_same = collection.pinned(version)[0] == collection.pinned(last.release)[0]
        return Pin(version, last.source, "", last.ansible_core if is_same else "")
    # Tolerate a damaged record: adopt repairs it, and needs a Kubespray for that.
    running, number = _deployed(cluster, adopt=True), last.number
    if number and not last.has_number(running) and versions.order(number) < versions.order(running):
        keep = f"{CONTROLLER} -e k8n_dir={_quoted(cluster)} -e kubespray_version={collection.selecting(running)}"
        raise origin.OriginError(
            Fix(
                f"{cluster / pin.FILE} selects Kubespray {last.release}, but the cluster runs {running}, and Kubespray "
                "cannot downgrade.",
                [on_control_node(keep, purpose="To select the cluster's release")],
            )
        )
    return last


def check_directory(cluster: Path, wanted: Pin, found: origin.Origin) -> None:
    """Raise OriginError if the Kubespray directory of a pin now holds another release."""
    if wanted.directory and not wanted.has_number(found.version):
        accept = f"{CONTROLLER} -e k8n_dir={_quoted(cluster)} -e kubespray_version={_quoted(wanted.directory)}"
        raise origin.OriginError(
            Fix(
                f"The cluster directory selects Kubespray {wanted.release}, but {found.place} has {found.version}. "
                f"Put {wanted.release} there, or change the cluster's release.",
                [on_control_node(accept, purpose=f"To select {found.version}")],
            )
        )


def absolute(source: str) -> str:
    """Make the path of a repository or a directory absolute. A URL is returned unchanged."""
    is_path = origin.is_folder(source) or os.path.isdir(source)
    return os.path.abspath(os.path.expanduser(source)) if is_path else source


def _deployed(cluster: Path, adopt: bool = False) -> str:
    found = deployed.STATE.read(cluster, adopt)
    return found.versions.get("kubespray", "") if found else ""


def _quoted(path: Path | str) -> str:
    return shlex.quote(str(path))

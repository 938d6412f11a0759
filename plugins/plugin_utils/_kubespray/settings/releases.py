# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The OS releases that Kubespray's README lists as supported. Kubespray itself checks only the distribution."""

from __future__ import annotations

import re
from pathlib import Path

_SECTION = re.compile(r"^## Supported Linux Distributions\n(.*?)^#", re.MULTILINE | re.DOTALL)
_ROW = re.compile(r"^- \*\*(.+?)\*\* \[?([\w., ]+)", re.MULTILINE)
# Maps a distribution's name in Kubespray's README to its ID in /etc/os-release.
_IDS = {
    "Alma Linux": "almalinux",
    "CentOS": "centos",
    "CentOS Stream": "centos",
    "Debian": "debian",
    "Fedora": "fedora",
    "Oracle Linux": "ol",
    "RHEL": "rhel",
    "Rocky Linux": "rocky",
    "Ubuntu": "ubuntu",
}
_DEBIAN = {"Buster": "10", "Bullseye": "11", "Bookworm": "12", "Trixie": "13", "Forky": "14"}


def read(root: Path) -> dict[str, list[str]] | None:
    """Map each os-release ID to its supported VERSION_ID values or major versions. None if the list is unreadable."""
    try:
        section = _SECTION.search((root / "README.md").read_text("utf-8", "replace"))
    except OSError:
        return None
    found = {}
    for names, text in _ROW.findall(section[1] if section else ""):
        versions = [_DEBIAN.get(each, each) for each in text.replace(",", " ").split()]
        if versions and all(re.fullmatch(r"\d+(\.\d+)?", each) for each in versions):
            ids = (_IDS.get(name.strip()) for name in names.split("/"))
            found.update({each: sorted(versions, key=float) for each in ids if each})
    return found or None

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Collect the current state of SELinux and AppArmor."""

from __future__ import annotations

from pathlib import Path
from typing import Any, Mapping

from .files import assignments, text

# Check both paths, since /sbin links to /usr/sbin only on merged-/usr systems.
_PARSERS = ("usr/sbin/apparmor_parser", "sbin/apparmor_parser")


def collect(_wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return the SELinux mode, the AppArmor state and the distribution family.

    "selinux" is the current mode (enforcing, permissive or disabled), not the configured one. "apparmor" is whether the
    kernel has it enabled, or None if unknown. "apparmor_parser" is whether that binary exists. "family" has ID and
    ID_LIKE from os-release. `root` is the file system root.
    """
    enabled = text(root / "sys/module/apparmor/parameters/enabled", 16)
    sys_known = (root / "sys/module").is_dir()
    return {
        "selinux": _selinux(root / "sys/fs/selinux/enforce"),
        "apparmor": enabled.startswith("Y")
        if enabled is not None
        else (False if sys_known else None),
        "apparmor_parser": any((root / parser).exists() for parser in _PARSERS),
        "family": family(text(root / "etc/os-release") or ""),
    }


def _selinux(enforce: Path) -> str:
    # selinuxfs is mounted only if the kernel has SELinux enabled.
    mode = text(enforce, 16)
    if mode is None:
        return "disabled"
    return "enforcing" if mode.strip() == "1" else "permissive"


def family(os_release: str) -> list[str]:
    """ID and ID_LIKE of an os-release."""
    values = assignments(os_release)
    return f"{values.get('ID', '')} {values.get('ID_LIKE', '')}".lower().split()

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The cloud-init settings that rewrite /etc/hosts or the hostname at boot."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any, Mapping

from .files import names, text, there

_BINARIES = ("usr/bin/cloud-init", "usr/local/bin/cloud-init")
_DISABLED = ("etc/cloud/cloud-init.disabled", "run/cloud-init/disabled")
_DROP_INS = "etc/cloud/cloud.cfg.d"
# Vendor data and user data, as cloud-init cached them. They override /etc/cloud, and only root can read them.
_INSTANCE = tuple(
    f"var/lib/cloud/instance/{kind}cloud-config.txt" for kind in ("vendor-", "vendor2-", "")
)
# Matches the cloud-init settings to report. It is a regular expression because the host may have no YAML parser. No
# other key leaves the host, because user data contains secrets.
_SETTING = re.compile(
    r"""^(manage_etc_hosts|preserve_hostname|hostname|fqdn) *: *["']?([\w.-]{1,253})""",
    re.MULTILINE,
)
_MODULE_LIST = re.compile(r"^(cloud_\w+_modules) *:(.*(?:\n(?!\w).*)*)", re.MULTILINE)
_HOSTS_MODULE = re.compile(r"update[-_]etc[-_]hosts(?!\W+once)")


def collect(_wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return "enabled" (whether cloud-init runs at boot) and, if it does, its settings.

    "settings" has the effective value and file of each setting. "hosts_module" is true if update_etc_hosts runs at
    every boot. "unreadable" lists the configuration files that could not be read.
    """
    if (
        not any(there(root / path) for path in _BINARIES)
        or any(there(root / path) for path in _DISABLED)
        or "cloud-init=disabled" in (text(root / "proc/cmdline") or "").split()
    ):
        return {"enabled": False}
    drop_ins = [f"{_DROP_INS}/{name}" for name in names(root / _DROP_INS) if name.endswith(".cfg")]
    settings, unreadable = {}, []
    modules: dict[str, str] = {}
    for path in ("etc/cloud/cloud.cfg", *drop_ins, *_INSTANCE):
        content = text(root / path)
        if content is None and there(root / path):
            unreadable.append(f"/{path}")
        content = re.sub("#.*", "", content or "")
        modules.update(_MODULE_LIST.findall(content))
        for key, value in _SETTING.findall(content):
            settings[key] = {"value": value.lower(), "file": f"/{path}"}
    return {
        "enabled": True,
        "settings": settings,
        "hosts_module": any(map(_HOSTS_MODULE.search, modules.values())),
        "unreadable": unreadable,
    }

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that cloud-init will not undo prepare's changes at the next boot."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import on_host, warn

from ..model import Check, Finding, Host, Stage, Unknown

_ID = "cloud_init_overwrites"
CHECKS = (Check(_ID, "cloud-init keeps /etc/hosts and the hostname at boot", "warn", Stage.NAMES),)
_TRUE = ("true", "yes", "on", "1")
# The command that comments out cloud-init's update_etc_hosts module. A drop-in with manage_etc_hosts: false would not
# work, because the setting usually comes from user data, which takes precedence.
_DISABLE_MODULE = (
    "find /etc/cloud -name '*.cfg' -exec sed -i '/^ *- .*update.etc.hosts/s/^/#/' {} +"
)
_PRESERVE = "echo 'preserve_hostname: true' > /etc/cloud/cloud.cfg.d/zz-preserve-hostname.cfg"


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Warn if cloud-init resets /etc/hosts or the hostname. `found` comes from module_utils/_host/cloud_init.py."""
    if not found["enabled"]:
        return
    if found["unreadable"]:
        yield Unknown(_ID, f"Cannot read {found['unreadable'][0]}.")
        return
    settings = found["settings"]
    manage = settings.get("manage_etc_hosts", {})
    # manage_etc_hosts: localhost is harmless and not reported, because cloud-init then keeps the file's other lines.
    if found["hosts_module"] and manage.get("value") in (*_TRUE, "template"):
        yield warn(
            _ID,
            f"cloud-init rewrites /etc/hosts at every boot (manage_etc_hosts in {manage['file']}), which removes the "
            "entries that prepare adds.",
            "Set manage_etc_hosts: false in the host's user data, or disable the update_etc_hosts module.",
            [on_host(_DISABLE_MODULE, purpose="To disable the module")],
        )
    yield from _hostname(settings, host)


def _hostname(settings: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Warn if cloud-init is configured with a hostname that differs from the inventory name.

    cloud-init reapplies a configured name if it differs from the metadata, or if the instance ID changes.
    preserve_hostname: false alone is harmless, because update_hostname keeps a name that was changed by other means.
    """
    name = settings.get("hostname") or settings.get("fqdn")
    preserve = settings.get("preserve_hostname", {})
    if (
        not name
        or preserve.get("value") in _TRUE
        or name["value"].split(".")[0] == host.name.split(".")[0]
    ):
        return
    message = (
        f"cloud-init sets the hostname {name['value']} ({name['file']}). If prepare or Kubespray renames the host to "
        f"{host.name}, cloud-init can revert that at boot."
    )
    if preserve.get("file", "").startswith("/var/"):
        yield warn(
            _ID,
            message,
            "Set preserve_hostname: true in the host's user data, which overrides /etc/cloud.",
        )
    else:
        yield warn(_ID, message, "Tell cloud-init to preserve the hostname.", [on_host(_PRESERVE)])

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the host's own sysctl settings do not break Kubespray's, now or at the next boot."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.k8n.cluster.plugins.module_utils._host.sysctl import parts
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Command,
    block,
    on_host,
    warn,
)

from ..._text.outside import is_word
from ..._text.words import some
from ..isolation import isolated
from ..model import Check, Finding, Host, Skipped, Stage, Unknown
from ..reasons import NO_SETTINGS
from . import refusals

_UNKNOWN, _OVERRIDDEN = "sysctl_key_unknown", "sysctl_overridden"
_IGNORE = "sysctl_ignore_unknown_keys"
CHECKS = (
    Check(_UNKNOWN, "Kubespray can reload its sysctl file", "warn", Stage.SOFTWARE, escalates=True),
    Check(_OVERRIDDEN, "Kubespray's sysctl settings survive a reboot", "warn", Stage.SOFTWARE),
)


def _wanted(host: Host) -> Mapping[str, Any]:
    return (host.settings.get("kernel") or {}).get("sysctl") or {}


def wants(host: Host) -> dict[str, Any]:
    """Return the path of Kubespray's sysctl file and the keys that Kubespray sets in it."""
    wanted = _wanted(host)
    return {
        "sysctl_file": host.variables.get("sysctl_file_path") or wanted.get("file"),
        "sysctl_keys": [each["key"] for each in wanted.get("settings", ())],
    }


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Report sysctl keys that are unknown or overridden at boot. `found` comes from module_utils/_host/sysctl.py."""
    if not wants(host)["sysctl_file"]:
        yield from (Unknown(check.id, NO_SETTINGS) for check in CHECKS)
        return
    yield from isolated(_UNKNOWN, _unknown, found, host)
    yield from isolated(_OVERRIDDEN, _overridden, found, host)


def _unknown(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    wanted, file = _wanted(host), wants(host)["sysctl_file"]
    if boolean(host.variables.get(_IGNORE, wanted.get("ignore_unknown")), strict=False):
        yield Skipped(_UNKNOWN, f"{_IGNORE} is true.")
    elif found["unknown"] is None:
        yield Unknown(_UNKNOWN, f"Cannot read {file}.")
    elif found["unknown"]:
        # An unknown key fails the run only if the file is reloaded, and Ansible's sysctl module does that only if it
        # changes a value. So block only if Kubespray will change one.
        reloads = refusals.runs(found["kubeadm"], host) and any(
            each["certain"] and found["written"].get(each["key"]) != each["value"]
            for each in wanted.get("settings", ())
        )
        yield (block if reloads else warn)(
            _UNKNOWN,
            f"{file} sets {some(found['unknown'], 5)}, which the running kernel does not have. Kubespray reloads "
            "this file whenever it changes a setting, and then fails.",
            f"Comment these lines out, load the kernel module that provides them, or set {_IGNORE}: true.",
            _comment_out(file, found["unknown"]),
        )


def _overridden(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    if not (host.is_control_plane or host.is_node):
        yield Skipped(_OVERRIDDEN, refusals.NEITHER)
        return
    values = {each["key"]: each["value"] for each in _wanted(host).get("settings", ())}
    later = {
        key: each
        for key, each in found["later"].items()
        if key in values and parts(each["value"]) != parts(values[key])
    }
    if later:
        listed = (
            f"{each['file']} sets {key} to {each['value']} instead of {values[key]}"
            for key, each in later.items()
        )
        yield warn(
            _OVERRIDDEN,
            f"At boot, Kubespray's settings are overridden: {some(listed, 5)}. After a reboot, pods can lose their "
            "network or the kubelet can refuse to start.",
            "Comment these lines out.",
            [line for key, each in later.items() for line in _comment_out(each["file"], [key])],
        )


def _comment_out(file: str, keys: Iterable[str]) -> list[Command]:
    """Return the sed command that comments out these keys, whether they are written with "." or "/"."""
    pattern = "|".join(re.sub(r"[^\w-]", ".", key, flags=re.ASCII) for key in keys)
    line = ["sed", "-Ei", "--follow-symlinks", rf"s/^\s*-?({pattern})\s*=/# &/", file]
    return [on_host(line)] if is_word(file) and file.startswith("/") else []

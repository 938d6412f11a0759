# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Render the files that Kubespray uses to sign etcd certificates on the first etcd host."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..._ansible.templates import trusted
from ..contract.declared import File
from .values import Values

_FILES = (
    ("etcd_config_dir", File.ETCD_OPENSSL, "0640"),
    ("etcd_script_dir", File.ETCD_SIGNING, "0700"),
)
# The variables that openssl.conf reads for each etcd member.
_ADDRESSES = (
    "main_ip", "main_ips", "main_access_ips", "access_ip", "access_ip6", "ip6", "fallback_ip6", "etcd_access_address",
)  # fmt: skip
# Addresses come from host facts and must be validated, because an injected line in openssl.conf can load code.
_ADDRESS = re.compile(r"[\w.:,-]+")


def files(
    root: Path, values: Values, members: Mapping[str, Mapping[str, Any]]
) -> list[dict[str, str]]:
    """Return the path, mode and content of each signing file.

    `values` are the first member's variables, without facts. `members` maps each member to its hostvars, with facts.
    """
    if values.text("cert_management") != "script":
        return []
    hostvars = {host: _addresses(variables) for host, variables in members.items()}
    values, found = values.beside({"hostvars": hostvars}), []
    for variable, file, mode in _FILES:
        name, template = Path(file).stem, (root / file).read_text("utf-8")
        content = values.evaluate(trusted(template), escape_backslashes=False)
        if not (content and (directory := values.text(variable))):
            return []
        found.append({"path": f"{directory}/{name}", "mode": mode, "content": str(content)})
    return found


def _addresses(variables: Mapping[str, Any]) -> dict[str, Any]:
    given = {name: variables[name] for name in _ADDRESSES if name in variables}
    return {name: value for name, value in given.items() if _is_address(value)}


def _is_address(value: object) -> bool:
    if isinstance(value, list):
        return all(map(_is_address, value))
    return isinstance(value, str) and bool(_ADDRESS.fullmatch(value))

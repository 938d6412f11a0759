# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build the /etc/hosts lines through which the cluster's hosts resolve each other."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from .._text.outside import address, show

# The variables that hold the address at which other hosts reach a host, in order of preference.
_ADDRESSES = ("access_ip", "ip", "access_ip6", "ip6", "ansible_host")
# Matches a name that is a single word, and so safe to write to /etc/hosts. Host naming rules are checked elsewhere.
_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,252}")


def lines(
    hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]]
) -> tuple[list[str], list[str]]:
    """Return one /etc/hosts line per host, and the errors for the hosts that get none.

    `hostvars` are the inventory's. Every value is validated in full, because root writes these lines on every host.
    """
    found, mistakes = [], []
    for host in hosts:
        variables = hostvars[host]
        name = next((name for name in _ADDRESSES if variables.get(name)), None)
        known = address(variables.get(name)) if name else None
        if not _NAME.fullmatch(host):
            mistakes.append(f"{show(host)} is not the name of a host")
        elif known:
            names = dict.fromkeys((host, host.split(".")[0]))
            found.append(f"{known} {' '.join(names)}")
        elif name:
            mistakes.append(
                f"{name} of {host} is {show(variables.get(name))}, which is not an address"
            )
        else:
            mistakes.append(f"{host} has none of {', '.join(_ADDRESSES)}")
    return found, mistakes

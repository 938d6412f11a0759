# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Does the host have a locale with which Ansible reads any name, and how is one installed?"""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Command, on_host, warn

from ..._text.outside import word
from ..model import Finding, Host

# What a host says is data: a command is made of these words only.
_LOCALE_PLACES = tuple(
    itertools.product(("etc/default/locale", "etc/locale.conf"), ("LANG", "LC_ALL"))
)
_LOCALE = re.compile(r"(?P<language>[A-Za-z]+)(_[A-Z]+)?\.(?P<charset>[\w-]+)(@\w+)?")


def judge(found: Mapping[str, Any], _host: Host) -> Iterator[Finding]:
    """found is what module_utils/_host/system.py collected."""
    named = found["locale"]
    if named["utf8"] is None:
        yield warn(
            "locale_missing",
            "The host has neither the locale C.UTF-8 nor en_US.UTF-8, so Ansible's modules cannot read names that are "
            "not ASCII.",
            "Install a UTF-8 locale.",
            _installed("en", "en_US.UTF-8", "UTF-8"),
        )
    elif named["default_exists"] is False:
        # Not localectl: since Debian 13 systemd refuses to set a locale there.
        places = [place for place in _LOCALE_PLACES if list(place) == named["default_in"]]
        file, variable = (*places, _LOCALE_PLACES[0])[0]
        there = word(named["utf8"])
        commands = [
            on_host(f"sed -i --follow-symlinks 's/^ *{variable}=.*/{variable}={there}/' /{file}")
        ]
        if name := _LOCALE.fullmatch(named["default"]):
            charset = "UTF-8" if name["charset"].lower() == "utf8" else name["charset"]
            commands += _installed(name["language"], name[0], charset)
        yield warn(
            "locale_missing",
            f"The host's default locale is {named['default']!r}, which is not installed: many commands print locale "
            "warnings.",
            f"Change the default locale to {there}, or install the missing one.",
            commands,
        )


def _installed(language: str, name: str, charset: str) -> list[Command]:
    """How to install a locale: what is not in that file Debian's locale-gen does not keep, and it takes no argument."""
    of, _dot, rest = name.partition(".")
    of += rest[rest.index("@") :] if "@" in rest else ""
    lines = {
        "apt": f"apt-get install locales && echo '{name} {charset}' >> /etc/locale.gen && localedef -i {of} -f "
        f"{charset} {name}",
        "dnf": f"dnf install glibc-langpack-{language}",
        "zypper": "zypper install glibc-locale",
    }
    return [on_host(line, purpose=f"To install it with {tool}") for tool, line in lines.items()]

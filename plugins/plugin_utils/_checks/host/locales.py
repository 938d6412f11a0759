# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the host has a UTF-8 locale, and that its default locale is installed.

Ansible needs a UTF-8 locale for non-ASCII names.
"""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Command, on_host, warn

from ..._text.outside import word
from ..model import Finding, Host

# The (file, variable) pairs that can set the default locale. Host data is untrusted, so suggested commands use only
# these, and only locale names that match _LOCALE.
_LOCALE_PLACES = tuple(
    itertools.product(("etc/default/locale", "etc/locale.conf"), ("LANG", "LC_ALL"))
)
_LOCALE = re.compile(r"(?P<language>[A-Za-z]+)(_[A-Z]+)?\.(?P<charset>[\w-]+)(@\w+)?")


def judge(found: Mapping[str, Any], _host: Host) -> Iterator[Finding]:
    """Evaluate the locale data from module_utils/_host/system.py."""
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
        # Edit the file directly: since Debian 13, localectl refuses to set the locale.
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
    """Return the commands that install a locale with apt, dnf and zypper.

    The apt command uses localedef, because Debian's locale-gen takes no argument. It also adds the locale to
    /etc/locale.gen, because locale-gen removes any that is not listed there.
    """
    of, _dot, rest = name.partition(".")
    of += rest[rest.index("@") :] if "@" in rest else ""
    lines = {
        "apt": f"apt-get install locales && echo '{name} {charset}' >> /etc/locale.gen && localedef -i {of} -f "
        f"{charset} {name}",
        "dnf": f"dnf install glibc-langpack-{language}",
        "zypper": "zypper install glibc-locale",
    }
    return [on_host(line, purpose=f"To install it with {tool}") for tool, line in lines.items()]

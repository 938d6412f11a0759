# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Let ssh find a cluster directory's known_hosts from any working directory.

The committed ansible.cfg names that file by a relative path, which ssh would resolve against the working directory.
"""

from __future__ import annotations

import os
import re
import shlex
from pathlib import Path

from ansible import constants as C
from ansible.plugins.loader import connection_loader

VARIABLE = "ansible_ssh_args"
_RELATIVE = "UserKnownHostsFile=known_hosts"


def anchored() -> str:
    """Return the configured ssh_args with an absolute path, or "" if they need none."""
    directory = Path(C.CONFIG_FILE or "ansible.cfg").absolute().parent
    if os.path.samefile(directory, ".") or not (directory / "known_hosts").is_file():
        return ""
    # Loading the plugin defines its settings.
    connection_loader.get("ssh", class_only=True)
    given = C.config.get_config_value("ssh_args", plugin_type="connection", plugin_name="ssh")
    found, count = re.subn(rf"(?<=\s){_RELATIVE}(?!\S)", lambda _match: _absolute(), given or "")
    return found if count else ""


def relative(value: str) -> str:
    """Undo anchored(), for a copy of the directory on another machine."""
    return value.replace(_absolute(), _RELATIVE)


def _absolute() -> str:
    path = Path(C.CONFIG_FILE or "ansible.cfg").absolute().with_name("known_hosts")
    return shlex.quote(f'UserKnownHostsFile="{path}"')

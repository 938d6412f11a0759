# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read this run's effective Ansible settings, each with its origin and its ansible.cfg key."""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible import constants as C
from ansible import context
from ansible.utils.path import unfrackpath

from ..._text import origins
from .config_keys import Setting
from .ssh import Ssh
from .values import Value


class InForce:
    """The effective settings. `file` is the ansible.cfg in use, if any, and `settings` are the keys set in it."""

    def __init__(self, file: str | None, settings: Iterable[Setting]) -> None:
        self._file = file
        self._set = {(setting.section, setting.key) for setting in settings}

    def setting(self, name: str) -> Value:
        """Return an ansible-core setting by its configuration name."""
        value, origin = C.config.get_config_value_and_origin(name)
        definition = C.config.get_configuration_definitions()[name]
        return Value(value, str(origin), self._key(definition))

    def forks(self) -> Value:
        """Return the number of forks, taking --forks into account."""
        resolved = self.setting("DEFAULT_FORKS")
        given = context.CLIARGS.get("forks") or resolved.value
        return resolved if given == resolved.value else Value(given, "cli: forks", resolved.key)

    def ssh(self, connection: Any, variables: Mapping[str, Any]) -> Ssh | None:
        """Return the ssh plugin's options for a host with these variables, or None for another connection plugin."""
        if connection.transport != "ssh":
            return None
        return Ssh(
            **{name: self._option(connection, name, variables) for name in Ssh.__dataclass_fields__}
        )

    def timeout(self, connection: Any, variables: Mapping[str, Any]) -> Value:
        """Return the effective connection timeout: the ssh plugin's option if it applies, or else Ansible's global one.

        Ansible passes the global timeout to the plugin as a task keyword, which overrides the ssh plugin's timeout key
        in ansible.cfg.
        """
        if connection.transport == "ssh":
            own = self._option(connection, "timeout", variables)
            # Do not rely on the reported origin alone: ansible-core 2.17 names ansible.cfg as the origin even if the
            # effective value comes from elsewhere. So also require that the values match.
            value, origin = connection.get_option_and_origin("timeout")
            counts = value == own.value and not str(origin).startswith("keyword")
            if counts or origins.of_variable(own.origin):
                return own
        return self.setting("DEFAULT_TIMEOUT")

    def cache_folder(self) -> Path | None:
        """Return the directory of a file-based fact cache, or None if none is configured."""
        place = self.setting("CACHE_PLUGIN_CONNECTION")
        if not place.value:
            return None
        basedir = place.origin if os.path.isabs(place.origin) else None
        return Path(unfrackpath(str(place.value), follow=False, basedir=basedir))

    def _option(self, connection: Any, name: str, variables: Mapping[str, Any]) -> Value:
        value = connection.get_option(name)
        definition = C.config.get_configuration_definitions("connection", "ssh")[name]
        # Check whether one of the option's variables is set. ansible-core 2.17 does not report a variable as the
        # origin, and comparing values would miss a variable that has the same value as ansible.cfg.
        by = [each["name"] for each in definition.get("vars") or () if each["name"] in variables]
        origin = f"var: {by[-1]}" if by else str(connection.get_option_and_origin(name)[1])
        return Value(value, origin, self._key(definition))

    def _key(self, definition: Mapping[str, Any]) -> origins.Key:
        """Return the setting's ansible.cfg key: the last of its aliases that the file sets, or else the first alias."""
        keys = [
            (str(each.get("section", "defaults")), str(each["key"]))
            for each in definition.get("ini") or ()
            if not each.get("deprecated")
        ]
        there = [key for key in keys if (key[0], key[1].lower()) in self._set]
        return origins.Key(*(there[-1:] or keys[:1])[0], *([self._file] if self._file else []))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build the files that a remote runner needs to run Kubespray on a batch of workers.

Unlike the payload for preflight, verify or audit, they include no copy of the cluster directory.
"""

from __future__ import annotations

import configparser
import json
import re
import threading
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible import constants as C
from ansible.plugins.loader import cache_loader

from ..._execution.lock import holder
from ..._files import private_file
from ..._kubespray import collection
from ..transport import payload
from .variables import Variables

INVENTORY = "hosts.json"
_SECTIONS = re.compile(r"defaults|(ssh_)?connection|privilege_escalation|\w+_become_plugin")
_LOCAL_OPTIONS = re.compile(
    r"vault|ask_|password_file|private_key|^fact_caching|^inventory$|^log_path$|^local_tmp$|^home$|^control_path"
)
_PREFIX = "host-"
_SETTINGS = {
    "ANSIBLE_CONFIG": payload.CONFIG,
    "ANSIBLE_BECOME": "true",
    "ANSIBLE_CACHE_PLUGIN": "jsonfile",
    "ANSIBLE_CACHE_PLUGIN_CONNECTION": "../facts",
    "ANSIBLE_CACHE_PLUGIN_PREFIX": _PREFIX,
    "ANSIBLE_CACHE_PLUGIN_TIMEOUT": "0",
    "ANSIBLE_INVENTORY_UNPARSED_FAILED": "true",
    "ANSIBLE_NOCOLOR": "true",
    holder.INHERITED: "control node",
    # Give each batch its own SSH control sockets, because stopping (fencing) one batch may close its connections.
    "ANSIBLE_SSH_CONTROL_PATH_DIR": "../cp",
}
_ADDRESSES = re.compile(r"main_|ansible_(default|all)_ipv")


def cached_facts(hosts: Sequence[str], directory: str | None) -> dict[str, Mapping[str, Any]]:
    """Return the facts that child runs have cached in `directory`, or else in the configured cache."""
    cache = (
        cache_loader.get("jsonfile", _uri=directory)
        if directory
        else cache_loader.get(C.CACHE_PLUGIN)
    )
    return {host: cache.get(host) for host in hosts if cache.contains(host)}


class Package:
    """Builds the payload of each batch from the data that all batches of a step share."""

    def __init__(
        self,
        variables: Variables,
        groups: Mapping[str, Sequence[str]],
        facts: Mapping[str, Mapping[str, Any]],
        given: payload.Given,
    ) -> None:
        self._variables, self._groups, self._facts, self._given = variables, groups, facts, given
        self._code = [*filter(None, map(collection.find, ("k8n.cluster", collection.COLLECTION)))]
        self._loading = threading.Lock()

    def write(
        self, root: Path, reached: Collection[str], extra: Mapping[str, Any], ssh: str
    ) -> None:
        """Write a batch's payload into `root`. Raises OSError.

        `reached` lists the hosts that the batch connects to. `ssh` is the ssh wrapper script from Fence.ssh().
        """
        project = root / "project"
        project.mkdir()
        keys: dict[str, str] = {}

        def send_key(path: str) -> str:
            source = Path(path).expanduser()
            if path not in keys and source.is_file():
                name = f"key-{len(keys)}"
                private_file.write(root / name, source.read_bytes())
                if (certificate := Path(f"{source}-cert.pub")).is_file():
                    private_file.write(root / f"{name}-cert.pub", certificate.read_bytes())
                keys[path] = f"../{name}"
            return keys.get(path, path)

        inventory = self._variables.inventory(self._groups, {*reached, "bastion"}, send_key)
        private_file.write(project / INVENTORY, json.dumps(inventory, default=str))
        private_file.write(root / "ssh", ssh, 0o700)
        _write_config(project)
        self._write_facts(root / "facts", reached)
        settings = {**self._given.settings, **_SETTINGS}
        variables = {**self._variables.extra, **extra, "ansible_ssh_executable": "../ssh"}
        given = self._given._replace(variables=variables, settings=settings, vaults=())
        payload.complete(root, self._code, given)

    def _write_facts(self, directory: Path, reached: Collection[str]) -> None:
        """Write the fact cache. For hosts outside the batch, keep only addresses and scalar facts.

        Kubespray needs their addresses, but not their environment or devices.
        """
        with self._loading:
            cache = cache_loader.get("jsonfile", _uri=str(directory), _prefix=_PREFIX)
        for host, facts in self._facts.items():
            kept = {
                name: value
                for name, value in facts.items()
                if host in reached or _ADDRESSES.match(name) or isinstance(value, (str, int))
            }
            cache.set(host, kept)


def _write_config(project: Path) -> None:
    source = configparser.ConfigParser(interpolation=None, inline_comment_prefixes=(";",))
    config = configparser.ConfigParser(interpolation=None)
    if C.CONFIG_FILE:
        here = Path(C.CONFIG_FILE).parent
        source.read(C.CONFIG_FILE, encoding="utf-8")
        for section in filter(_SECTIONS.fullmatch, source.sections()):
            config[section] = {
                name: value.replace(f"{here}/", "")
                for name, value in source[section].items()
                if not _LOCAL_OPTIONS.search(name)
            }
        if (here / "known_hosts").is_file():
            private_file.write(project / "known_hosts", (here / "known_hosts").read_bytes())
    with (project / payload.CONFIG).open("w", encoding="utf-8") as file:
        config.write(file)

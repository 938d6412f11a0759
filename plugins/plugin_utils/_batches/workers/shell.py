# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run short scripts on hosts with Ansible's ssh and become plugins, without the cost of a playbook."""

from __future__ import annotations

import shlex
import threading
from collections.abc import Mapping
from typing import Any

from ansible import constants as C
from ansible import context
from ansible.errors import AnsibleError
from ansible.playbook.play_context import PlayContext
from ansible.plugins.loader import become_loader, connection_loader, shell_loader

from ..._execution.lock.lease import HostError
from ..._kubespray.settings.values import Values
from ..._text.outside import printable
from .variables import UnsupportedError

_MOST_ERROR = 300


class Shell:
    """Runs scripts on hosts. `passwords` holds the prompted SSH and become passwords, from passwords.typed()."""

    def __init__(self, passwords: Mapping[str, Any]) -> None:
        keywords = {
            "password": passwords["connection"],
            "become_pass": passwords["become"],
            **{name: context.CLIARGS.get(name) for name in ("remote_user", "become_user")},
        }
        self._keywords = {name: value for name, value in keywords.items() if value}
        self._options: dict[str, dict[str, str]] = {}
        self._methods: dict[str, str] = {}
        self._loading = threading.Lock()

    def add(self, host: str, values: Values) -> None:
        """Register a host's connection and become options. Raises UnsupportedError."""
        kind = values.text("ansible_connection") or context.CLIARGS["connection"]
        if kind not in ("ssh", "ansible.builtin.ssh"):
            raise UnsupportedError(f"{host} uses the connection {kind}, and runners need ssh")
        method = values.text("ansible_become_method") or context.CLIARGS["become_method"]
        plugins = {"connection": connection_loader.get("ssh", PlayContext())}
        plugins["become"] = become_loader.get(method)
        self._methods[host] = method
        self._options[host] = {
            name: str(value)
            for kind, plugin in plugins.items()
            for name in C.config.get_plugin_vars(kind, plugin._load_name)
            if (value := values.get(name)) is not None
        }
        if self._connection(host).get_option("ssh_executable") != "ssh":
            raise UnsupportedError(f"{host} sets ssh_executable, which runners do not support")

    def _connection(self, host: str) -> Any:
        connection = connection_loader.get("ssh", PlayContext())
        connection.set_options(task_keys=self._keywords, var_options=self._options[host])
        return connection

    def run(self, host: str, script: str, as_root: bool = False) -> str:
        """Run a script on a host and return its stdout. Thread-safe. Raises HostError."""
        try:
            with self._loading:
                connection = self._connection(host)
                if as_root := as_root and connection.get_option("remote_user") != "root":
                    become, shell = become_loader.get(self._methods[host]), shell_loader.get("sh")
                    become.set_options(task_keys=self._keywords, var_options=self._options[host])
                    connection.set_become_plugin(become)
                    shell.executable = "/bin/sh"
                    script = become.build_become_command(script, shell)
            code, output, errors = connection.exec_command(
                shlex.join(["/bin/sh", "-c", script]), sudoable=as_root
            )
        except (AnsibleError, OSError) as exc:
            raise HostError(printable(" ".join(str(exc).split()))) from exc
        if code:
            # With become, SSH allocates a terminal, which merges stderr into stdout.
            text = " ".join((output + errors).decode(errors="replace").split())
            raise HostError(printable(text[-_MOST_ERROR:] or f"exit status {code}"))
        return str(output.decode(errors="replace"))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A mock connection that answers instantly from memory, so that a run measures only the control node's work."""

from __future__ import annotations

import json
import os
import re
from functools import lru_cache
from typing import Any

from ansible.plugins.connection import ConnectionBase

DOCUMENTATION = """
name: memory
short_description: For tests/bench/control_node
description: Answers for a host that has nothing to change, with the facts in the file K8N_FACTS.
"""

# Extracts the module name from the payload that Ansible sends to a host (AnsiballZ), which has the full name in quotes.
_MODULE = re.compile(rb"'ansible(?:\.modules|_collections\.[\w.]+)\.(\w+)'")
_FOLDER = re.compile(r"echo (ansible-tmp-[\d.-]+)=")
_COMMAND = {"rc": 0, "stdout": "", "stderr": "", "cmd": "", "start": "", "end": "", "delta": ""}
_ANSWERS: dict[str, dict[str, Any]] = {
    "command": _COMMAND,
    "find": {"matched": 0, "examined": 0, "files": []},
    "stat": {"stat": {"exists": False, "writeable": True}},
    "slurp": {"content": "", "encoding": "base64", "source": "/"},
}


class Connection(ConnectionBase):
    transport = "memory"
    has_pipelining = True

    def _connect(self) -> Connection:
        self._connected = True
        return self

    def exec_command(
        self, cmd: str, in_data: bytes | None = None, sudoable: bool = True
    ) -> tuple[int, bytes, bytes]:
        if in_data and (module := _MODULE.search(in_data)):
            return 0, _answer(module[1].decode()), b""
        if folder := _FOLDER.search(cmd):
            return 0, f"{folder[1]}=/tmp/{folder[1]}\n".encode(), b""
        return 0, b"", b""

    def put_file(self, in_path: str, out_path: str) -> None:
        """Discard the file."""

    def fetch_file(self, in_path: str, out_path: str) -> None:
        """Do nothing."""

    def close(self) -> None:
        self._connected = False


@lru_cache(maxsize=None)
def _answer(module: str) -> bytes:
    with open(os.environ["K8N_FACTS"], encoding="utf-8") as file:
        facts = json.load(file)
    answer = _ANSWERS.get(module, {})
    if module in facts:
        answer = {"ansible_facts": facts[module]}
    return json.dumps({"changed": False, **answer}).encode()

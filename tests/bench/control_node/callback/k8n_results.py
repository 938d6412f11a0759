# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Write each task's result on each host to the file $K8N_RESULTS, in a form that is comparable between runs."""

from __future__ import annotations

import hashlib
import json
import os
import re
from typing import Any

from ansible.plugins.callback import CallbackBase

DOCUMENTATION = """
name: k8n_results
type: aggregate
short_description: For tests/bench/control_node
description: Leaves what each task came to on each host in a file.
"""
# The parts of a result that vary between runs: temporary file names and times.
_EACH_TIME = re.compile(
    r"ansible[\w.-]*tmp[\w./-]*|\d{4}-\d\d-\d\d[ T][\d:.]+|0:00:00\.\d+|/tmp/[\w./-]+"
)


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "k8n_results"
    # Enable this callback without an entry in callbacks_enabled, which must list only the callbacks being measured.
    CALLBACK_NEEDS_ENABLED = False

    def __init__(self) -> None:
        super().__init__()
        self._lines: list[str] = []
        self._task = 0

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        self._task += 1

    def v2_playbook_on_handler_task_start(self, task: Any) -> None:
        self._task += 1

    def _ended(self, state: str, result: Any) -> None:
        # Leave warnings out of the comparison: since ansible-core 2.19, a result has one for every conversion of facts
        # to variables.
        came = {key: value for key, value in result._result.items() if key != "warnings"}
        text = json.dumps(came, sort_keys=True, default=repr)
        digest = hashlib.sha256(_EACH_TIME.sub("", text).encode()).hexdigest()[:16]
        changed = bool(result._result.get("changed"))
        self._lines.append(
            f"{self._task:04} {result._host.name} {state} {changed} {digest} {result._task.get_name()}"
        )

    def v2_runner_on_ok(self, result: Any) -> None:
        self._ended("ok", result)

    def v2_runner_on_skipped(self, result: Any) -> None:
        self._ended("skipped", result)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        self._ended("ignored" if ignore_errors else "failed", result)

    def v2_runner_on_unreachable(self, result: Any) -> None:
        self._ended("unreachable", result)

    def v2_playbook_on_stats(self, stats: Any) -> None:
        with open(os.environ["K8N_RESULTS"], "w", encoding="utf-8") as file:
            file.write("\n".join(sorted(self._lines)) + "\n")

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Print the evidence and the cause of a failed run. Ansible loads this with any playbook of the directory above."""

from __future__ import annotations

from typing import Any

from ansible import constants as C
from ansible.plugins.callback import CallbackBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import fix_options
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.failed_run import FailedRun
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import (
    ending,
    journal,
    last_screen,
)


class CallbackModule(CallbackBase):
    """Passes the events to FailedRun."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "k8n.cluster.evidence"
    CALLBACK_NEEDS_ENABLED = False

    def __init__(self) -> None:
        super().__init__()
        # The progress callback does the same by itself, before it prints its summary.
        self.disabled = C.DEFAULT_STDOUT_CALLBACK == "k8n.cluster.progress"
        self._run = FailedRun()
        self._noted = ""

    def set_play_context(self, play_context: Any) -> None:
        self._run.use_passwords(play_context)

    def v2_playbook_on_play_start(self, play: Any) -> None:
        self._run.play_started(play)

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        # Kubespray loops over the output of kubeadm init, which has the bootstrap token and the certificate key.
        # Other callbacks would print each line as an item.
        if "kubeadm_init" in str(task.loop):
            task.no_log = True

    def v2_runner_on_ok(self, result: Any) -> None:
        self._run.succeeded(result)

    def v2_runner_retry(self, result: Any) -> None:
        self._run.retried(result)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        self._run.failed(result, ignore_errors)
        if not ignore_errors:
            self._noted = self._noted or journal.take_cause()

    def v2_playbook_on_stats(self, stats: Any) -> None:
        if not stats.failures:
            return
        explanation = self._run.explain()
        # A refusal of this run has just been printed. One of a child run is followed by the parent's output.
        cause = self._run.cause(explanation) or journal.cause_of_child()
        is_child = journal.pass_cause(cause or self._noted)
        # up ends with a summary of its own.
        is_last = not is_child and not ending.is_postponed(journal.own())
        section = last_screen.cause(fix_options.added(cause), last_screen.ROWS) if is_last else []
        if text := "\n".join([explanation.text, *section]).strip("\n"):
            # The output of another callback may be meant for a program.
            self._display.display(text, stderr=not ending.has_default_callback())

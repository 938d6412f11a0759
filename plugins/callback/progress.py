# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Show the progress of a long run on one line."""

from __future__ import annotations

DOCUMENTATION = r"""
name: progress
type: stdout
short_description: Show the progress of a long run on one line
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - On a terminal, a status line shows completed and total tasks, elapsed and estimated remaining time, active and
    waiting hosts, and the current play and task. The estimate is based on the last completed run with the same plays,
    tags and limit and a similar number of hosts, so the first run has none.
  - Failures are printed immediately and in full, with host, task, file and line. Common Kubespray failures come with
    an explanation and a fix. Ignored failures take one line, and Kubespray's go only to the log.
  - Results that are ok, changed or skipped are not shown, and a C(debug) message is shown once. Kubespray's own debug
    values and expected warnings go only to the log.
  - Without a terminal, or if E(CI) is set, it prints one line per play and one every 30 seconds.
    The steps of C(apply), C(maintain) and C(restore) print no line per play.
  - The final summary has the result, the cause, the log path and the next command. After a successful
    C(k8n.cluster.verify), it also shows the nodes, the kubeconfig path and next steps.
  - The log contains all results and warnings in the format of P(ansible.builtin.default#callback). With C(-v),
    results are also shown on the screen.
  - It works with any playbook, including Kubespray's.
requirements:
  - set as C(stdout_callback) in the configuration
options:
  log_dir:
    description:
      - Directory for the logs, one per command, and for C(timings.json), which the estimate is based on. It is created
        with mode C(0700), and the files with C(0600). Logs are never deleted.
      - Defaults to C(logs) beside the active C(ansible.cfg). If there is none, or that location is not writable,
        C(logs) in the working directory is used.
    type: path
    ini:
      - section: callback_progress
        key: log_dir
    env:
      - name: K8N_PROGRESS_LOG_DIR
seealso:
  - name: Troubleshooting
    description: The guide in the collection's repository.
    link: https://github.com/k8n/cluster/blob/main/docs/troubleshooting.md
"""

EXAMPLES = r"""
ansible.cfg: |
  # Enable it for all runs from this directory.
  [defaults]
  stdout_callback = k8n.cluster.progress

shell: |
  # Enable it for one run of a Kubespray playbook.
  ANSIBLE_STDOUT_CALLBACK=k8n.cluster.progress ansible-playbook -i inventory -b kubernetes_sigs.kubespray.cluster
"""

import atexit
import os
import sys
import time
from typing import Any

from ansible import constants as C
from ansible import context
from ansible.plugins.callback import CallbackBase
from ansible.plugins.loader import callback_loader
from ansible.release import __version__ as core_version
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import fix_options, fix_paths
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.failed_run import FailedRun
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import (
    command,
    ending,
    log,
    summary,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.family import Family
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.report import Report, diffs
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.run import Call, Run
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.screen import Screen, is_live

_COLORS = {
    "error": C.COLOR_ERROR,
    "unreachable": C.COLOR_UNREACHABLE,
    "ignored": C.COLOR_DEBUG,
    **ending.COLORS,
}
# The maximum width of messages, since longer lines are hard to read.
_WIDEST = 100


class CallbackModule(CallbackBase):
    """Pass each event to the progress display (`Run`), and to Ansible's default callback for the log file."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "k8n.cluster.progress"

    def v2_playbook_on_start(self, playbook: Any) -> None:
        call = _call()
        self._failed = FailedRun()
        live = (
            is_live(sys.stdout, dict(os.environ))
            # --step and the task debugger prompt the user without a callback event, so a live progress line would
            # overwrite their prompts.
            and not context.CLIARGS.get("step")
            and not C.ENABLE_TASK_DEBUGGER
        )
        family = self._family = Family()
        stream = None
        try:
            folders = log.folder(self.get_option("log_dir"), C.CONFIG_FILE)
            family.log, stream = (
                log.reopen(family.log)
                if family.log
                else log.open_log(folders, playbook._file_name, time.time())
            )
        except OSError as exc:
            self._display.warning(f"Logging and time estimates are disabled for this run: {exc}")
        self._log = log.Log(stream, self._display.warning)
        self._log.write(_header(call))
        self._screen = Screen(
            self._display,
            live=live,
            line=self._line,
            copy=self._log.write,
            fold=self._folded,
            tick=self._log.flush,
        )
        self._log_display = log.LogDisplay(
            self._display, self._log, self._screen.say, self._screen.unseen
        )
        columns = min(self._display.columns, _WIDEST)
        report = Report(
            self._say_with_options, lambda text: self._log.write(fix_options.added(text)), columns
        )
        self._run = Run(
            playbook,
            call,
            family,
            report,
            # Do not print progress messages in a step of a plan: the parent run of apply already announces each step
            # and node.
            None if live or command.STEP in os.environ else self._say,
            columns,
        )
        self._default = callback_loader.get("ansible.builtin.default")
        self._default.set_options(
            direct={
                "display_skipped_hosts": True,
                "display_ok_hosts": True,
                "display_failed_stderr": False,
            }
        )
        self._default._display = self._log_display
        self._screen.start()
        atexit.register(self._broken_off, os.getpid())
        self._write("v2_playbook_on_start", playbook)

    def set_play_context(self, play_context: Any) -> None:
        self._failed.use_passwords(play_context)

    def _line(self, columns: int | None) -> str:
        return self._run.line(columns)

    def _folded(self, text: str) -> bool:
        return self._run.is_log_only(text)

    def _say(self, text: str, color: str | None = None) -> None:
        self._screen.say(text, _COLORS.get(color or ""))

    def _say_with_options(self, text: str, color: str | None = None) -> None:
        self._say(fix_options.added(text), color)

    def _write(self, event: str, *arguments: Any, echo: bool = False) -> None:
        """Write an event to the log through the default callback, and also to the screen if `echo` is true."""
        self._log_display.echo = echo
        # ansible-core 2.19 and later read a result's warnings from this attribute.
        self._default._current_task_result = arguments[0] if arguments else None
        getattr(self._default, event)(*arguments)

    def _verbose(self) -> bool:
        return bool(self._display.verbosity)

    def v2_playbook_on_play_start(self, play: Any) -> None:
        fix_paths.use(play)
        self._failed.play_started(play)
        self._run.play_started(play)
        self._write("v2_playbook_on_play_start", play)
        self._log.flush()

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        self._run.task_started(task)
        if self._run.state.waits_for_input:
            self._screen.pause()
        self._write("v2_playbook_on_task_start", task, is_conditional, echo=self._verbose())
        if self._run.state.waits_for_input:
            self._log.flush()

    def v2_playbook_on_handler_task_start(self, task: Any) -> None:
        self._run.task_started(task, handler=True)
        self._write("v2_playbook_on_handler_task_start", task, echo=self._verbose())

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        self._run.host_started(host.get_name(), task)

    def v2_runner_on_ok(self, result: Any) -> None:
        self._run.ended(result, self.host_label(result))
        self._failed.succeeded(result)
        self._write("v2_runner_on_ok", result, echo=self._verbose())

    def v2_runner_on_skipped(self, result: Any) -> None:
        self._run.skipped(result)
        self._write("v2_runner_on_skipped", result, echo=self._verbose())

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        self._run.failed(result, self.host_label(result), ignore_errors)
        self._failed.failed(result, ignore_errors)
        self._write("v2_runner_on_failed", result, ignore_errors)
        self._log.flush()

    def v2_runner_on_unreachable(self, result: Any) -> None:
        self._run.unreachable(result, self.host_label(result))
        self._write("v2_runner_on_unreachable", result)
        self._log.flush()

    def v2_runner_item_on_ok(self, result: Any) -> None:
        self._run.item_ended(result, self.host_label(result))
        self._write("v2_runner_item_on_ok", result, echo=self._verbose())

    def v2_runner_item_on_failed(self, result: Any) -> None:
        self._run.item_failed(result, self.host_label(result), self._get_item_label(result._result))
        self._write("v2_runner_item_on_failed", result)

    def v2_runner_item_on_skipped(self, result: Any) -> None:
        """Log nothing: Kubespray loops over the lines of kubeadm's output, one of which is the certificate key."""

    def v2_runner_retry(self, result: Any) -> None:
        self._run.retried(result, self.host_label(result))
        self._failed.retried(result)
        self._write("v2_runner_retry", result)

    def v2_runner_on_async_poll(self, result: Any) -> None:
        self._write("v2_runner_on_async_poll", result)

    def v2_runner_on_async_ok(self, result: Any) -> None:
        self._write("v2_runner_on_async_ok", result)

    def v2_runner_on_async_failed(self, result: Any) -> None:
        self._write("v2_runner_on_async_failed", result)

    def v2_on_file_diff(self, result: Any) -> None:
        for diff in diffs(result._result):
            text = self._get_diff(diff)
            if text:
                self._say(f"{self.host_label(result)}: {result._task.get_name()}\n{text.rstrip()}")
        self._write("v2_on_file_diff", result)

    def v2_playbook_on_include(self, included_file: Any) -> None:
        self._write("v2_playbook_on_include", included_file, echo=self._verbose())

    def v2_playbook_on_notify(self, handler: Any, host: Any) -> None:
        self._write("v2_playbook_on_notify", handler, host)

    def v2_playbook_on_no_hosts_matched(self) -> None:
        self._write("v2_playbook_on_no_hosts_matched")

    def v2_playbook_on_no_hosts_remaining(self) -> None:
        self._write("v2_playbook_on_no_hosts_remaining")

    def v2_playbook_on_vars_prompt(self, *arguments: Any, **options: Any) -> None:
        self._run.asks()
        self._screen.pause()

    def v2_playbook_on_stats(self, stats: Any) -> None:
        explanation = self._failed.explain()
        if explanation.text.strip():
            self._say(explanation.text)
            self._log.write(explanation.text)
        self._run.add_evidence(explanation.evidence)
        atexit.unregister(self._broken_off)
        self._write("v2_playbook_on_stats", stats)
        self._close(stats)

    def _broken_off(self, pid: int) -> None:
        """Finish the output at exit if Ctrl-C or an Ansible error stopped the run, which sends no event."""
        if pid == os.getpid():
            self._close(None)

    def _close(self, stats: Any | None) -> None:
        self._screen.stop()
        self._log_display.echo = self._verbose()
        self._log_display.display(summary.slowest(self._run.state))
        # A child run hands its summary to the parent run to print, but only if it ended normally (it has `stats`).
        # After an interruption, the parent may have exited already.
        waits = self._family.summary_waits and stats is not None
        closing = self._run.closing(
            stats, [] if waits else [*self._screen.recent], fix_options.added
        )
        waits = waits and self._family.hand_over(closing)
        for text, color in closing if self._family.prints_summary else ():
            if not waits:
                self._say(text, color)
            self._log.write(text)
        if stats is not None:
            try:
                self._run.keep()
            except StateError as exc:
                self._display.warning(f"The task timings of this run could not be saved: {exc}")
        self._log.close()


def _call() -> Call:
    options = context.CLIARGS
    argv, of_another = command.typed(sys.argv, os.environ)
    shown, hidden = command.masked(argv)
    tags, skip_tags = list(options["tags"]), list(options["skip_tags"])
    narrow = {
        "tags": [] if tags == ["all"] else tags,
        "skip_tags": skip_tags,
        "start_at": options.get("start_at_task"),
        "check": options.get("check"),
        "limit": options.get("subset"),
    }
    return Call(
        shown,
        hidden,
        tuple(command.only_once(argv)),
        tuple(f"{name}={value}" for name, value in narrow.items() if value),
        tags,
        skip_tags,
        bool(options.get("check")),
        of_another,
    )


def _header(call: Call) -> str:
    started = time.strftime("%Y-%m-%d %H:%M:%S %z")
    return f"{call.command}\nin {os.getcwd()}\nansible-core {core_version}, started {started}"

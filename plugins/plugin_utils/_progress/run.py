# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Handle the events of one playbook run, as forwarded by the progress callback."""

from __future__ import annotations

import os
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .._text.lines import printable, short
from .._text.mask import registered
from . import failure, journal, line, notice, quiet, resume, summary, timings
from .command import GENERATED
from .count import Count, chosen, tasks_of
from .family import Family
from .included import INCLUDED, WITHOUT_DOWNLOADS
from .report import Report, has_rescue, once
from .state import State

# Actions that start other ansible-playbook processes. They show their own progress and their own advice on failure.
_SITE = "k8n.cluster.__internal.setup.cluster_site"
_CLOSING = "k8n.cluster.__internal.backup.closing_snapshot"
_PARENTS = (
    "k8n.cluster.__internal.changes.cluster_apply",
    "k8n.cluster.__internal.maintenance.cluster_maintain",
    "k8n.cluster.__internal.backup.cluster_restore",
    _SITE,
    _CLOSING,
)
# Actions that prompt or pause, during which the status line must not be drawn.
_PAUSE = frozenset(
    (
        "pause",
        "ansible.builtin.pause",
        "ansible.legacy.pause",
        "k8n.cluster.__internal.setup.cluster_up",
        "k8n.cluster.__internal.setup.cluster_inputs",
        "k8n.cluster.__internal.setup.host_keys",
        *_PARENTS,
    )
)

# If a playbook contains this action, it skips Kubespray's wait for Ready nodes by itself while the network plugin is
# missing, so its resume command needs no extra variable.
_KNOWS_OF_NETWORK = "k8n.cluster.__internal.kubespray.kubeadm_state"

# The progress callback prints the text that the action _SUMMARY returns at the end of a successful run. The action
# prints the text itself unless the stdout callback is SUMMARY_AT_THE_END.
_SUMMARY = "k8n.cluster.__internal.verify.cluster_summary"
SUMMARY_AT_THE_END = "k8n.cluster.progress"

# Actions whose messages are shown to the user.
_DEBUG = frozenset(("debug", "ansible.builtin.debug", "ansible.legacy.debug"))


@dataclass(frozen=True)
class Call:
    """How ansible-playbook was invoked.

    `command` is the command line with its secrets hidden, and `hidden` is true if there were any. `once` lists the
    arguments that cannot be reused. `options` lists the options that select tasks or hosts; stored timings are looked
    up by them. `of_another` is true if `command` is that of a parent run, so that --limit and --start-at-task must not
    be added to it.
    """

    command: str
    hidden: bool
    once: tuple[str, ...]
    options: tuple[str, ...]
    tags: list[str]
    skip_tags: list[str]
    check: bool
    of_another: bool


class Run:
    """Tracks the state of a run, and produces its status line and summary."""

    def __init__(
        self,
        playbook: Any,
        call: Call,
        family: Family,
        report: Report,
        say_play: Callable[[str], None] | None,
        columns: int,
    ) -> None:
        """`say_play` prints a heading for each play; it is None if no headings are wanted, as with a live status line.

        `columns` is the width to which the summary is wrapped.
        """
        self._columns = columns
        self._call = call
        self._family = family
        self._logs = family.log.parent if family.log else None
        self._report = report
        self._say_play = say_play
        self._name = os.path.abspath(playbook._file_name)
        if Path(self._name).parent.name.startswith(GENERATED):
            self._name = Path(self._name).name
        # The failure message of an action such as cluster_apply, which explains how to resume. If it is set, it
        # replaces the generic resume command.
        self._advice = ""
        # A refused plan names its own way forward, and the same command would be refused again.
        self._is_refused = False
        self._plays = playbook.get_plays()
        self.count = Count([(play._uuid, self._tasks(play)) for play in self._plays])
        self.state = State()
        family.start(self.state, self.count)
        self._estimate = timings.Estimate(None)
        self._key = ""
        self._starts: list[tuple[str, float]] = []
        self._first_failed = ""
        self._unannounced_play = ""
        self._succeeded = False
        self._summary = ""
        self._task_path = ""
        self._first_attempt = 0
        self._directory: Path | None = None

    def _tasks(self, play: Any) -> frozenset[str]:
        call = self._call
        return frozenset(
            task._uuid for task in tasks_of(play) if chosen(task, call.tags, call.skip_tags)
        )

    def line(self, columns: int | None) -> str:
        """Return the status line for a terminal of width `columns`, or for a file if `columns` is None.

        Return "" before the first play and while the user is being prompted.
        """
        if self.state.waits_for_input or not self.state.play:
            return ""
        rest = self._estimate.rest(self.state.elapsed)
        if columns is None:
            return line.plain(self.count, self.state, rest)
        return line.live(self.count, self.state, rest, columns)

    def play_started(self, play: Any) -> None:
        """Handle the start of a play, or of its next `serial` batch."""
        self._report.task_over()
        journal.take_cause()
        self.count.play_started(play._uuid)
        self.state.play_started(registered(play.get_name().strip()))
        self._unannounced_play = self.state.play
        if not self._key:
            hosts = play.get_variable_manager().get_vars(play=play)["groups"].get("all", [])
            if hosts and (
                folder := play.get_variable_manager()
                ._inventory.get_host(hosts[0])
                .vars.get("inventory_dir")
            ):
                self._directory = Path(str(folder))
            names = [each.get_name().strip() for each in self._plays]
            self._key = timings.key(self._name, names, len(hosts), self._call.options)
            earlier = timings.load(self._logs, self._key) if self._logs else None
            self._estimate = timings.Estimate(earlier)
            # Use the built-in task counts (INCLUDED) only in a run without tag options, since tags may skip the
            # included tasks.
            whole = not self._call.skip_tags and self._call.tags == ["all"]
            self.count.likely = {
                **{index: INCLUDED.get(name, 0) for index, name in enumerate(names) if whole},
                **(timings.more(self._logs, self._key) if self._logs else {}),
            }

    def task_started(self, task: Any, handler: bool = False) -> None:
        """Handle the start of a task. With the `free` strategy, this is called once per host."""
        self._report.task_over()
        self._task_path = task.get_path() or ""
        name = registered(task.get_name().strip())
        self.state.task_started(
            task._uuid, f"handler {short(name)}" if handler else name, task.action in _PAUSE
        )
        if not handler and self.count.task_started(task._uuid):
            elapsed = self.state.elapsed
            key = timings.task_key(self.count.play, task.get_path() or "", name)
            self._starts.append((key, elapsed))
            self._estimate.task_started(key, elapsed)
        if task.action in _PARENTS:
            self._family.before_children(self.state, self.count)
        if self._unannounced_play and self._say_play:
            # Announce a play only at its first task, so that plays without hosts are not shown.
            self._say_play(
                f"PLAY {self.count.play} of {self.count.plays}: {self._unannounced_play}  "
                f"{line.position(self.count)}  {line.times(self.state, None)}"
            )
        self._unannounced_play = ""

    def is_log_only(self, text: str) -> bool:
        """Return True if this output of Ansible should go only to the log."""
        return quiet.warning(text, self._task_path)

    def host_started(self, host: str, task: Any) -> None:
        """Handle the start of a task on a host."""
        self.state.host_started(host, task._uuid)

    def asks(self) -> None:
        """Hide the status line, because Ansible is about to prompt for a variable."""
        self.state.waits_for_input = True

    def ended(self, result: Any, host: str) -> None:
        """Handle a successful task result."""
        name = self._over(result)
        if result._task.action in _PARENTS:
            self._children_ended(result, name)
        elif result._result.get("changed"):
            self.state.changed[name] += 1
        if result._task.action in _DEBUG:
            self._report.message(result, host)
        if result._task.action == _SUMMARY:
            self._summary = str(result._result.get("text", ""))
        if (
            result._task.action == "ansible.builtin.set_fact"
            and result._task.args.get("skip_downloads") is True
        ):
            self.count.likely = {
                index: min(likely, WITHOUT_DOWNLOADS.get(play.get_name().strip(), likely))
                for index, play in enumerate(self._plays)
                if (likely := self.count.likely.get(index))
            }

    def skipped(self, result: Any) -> None:
        """Handle a skipped task."""
        self._over(result)

    def item_ended(self, result: Any, host: str) -> None:
        """Handle a successful loop item."""
        if result._task.action in _DEBUG:
            self._report.message(result, host)

    def item_failed(self, result: Any, host: str, label: object) -> None:
        """Handle a failed loop item."""
        self._report.item_failed(result, host, label)

    def _over(self, result: Any) -> str:
        name: str = result._host.get_name()
        self.state.host_ended(name, result._task._uuid)
        return name

    def failed(self, result: Any, host: str, ignore: bool) -> None:
        """Handle a failed task."""
        name = self._over(result)
        noted, task = journal.take_cause(), result._task
        if task.action in _PARENTS:
            noted = self._children_ended(result, name) or noted
        is_fatal = not ignore and not has_rescue(task)
        if is_fatal and task.action in _PARENTS and not self._first_failed:
            message = printable(str(result._result.get("msg", "")))
            self._advice = "" if task.action == _SITE and noted else message
            self.state.is_explained = True
        else:
            self._report.failed(result, host, ignore)
        if is_fatal:
            self._is_refused |= result._result.get("outcome") == "refused"
            self._lost(self.state.failed, name, task, noted)

    def _children_ended(self, result: Any, host: str) -> str:
        """Merge the results of the finished child runs, and return the cause if one failed."""
        children = self._family.after_children(self.state, self.count)
        if result._result.get("changed") and not children.changed:
            self.state.changed[host] += 1
        if result._task.action == _SITE:
            self._summary = children.summary
        elif children.hosts and result._task.action != _CLOSING:
            self.state.has_own_result = True
        return children.cause

    def unreachable(self, result: Any, host: str) -> None:
        """Handle an unreachable host."""
        name = self._over(result)
        self._report.unreachable(result, host)
        if not result._task.ignore_unreachable:
            # For a delegated task, the delegate is the unreachable host.
            self._lost(self.state.unreachable, result._task.delegate_to or name, result._task)

    def _lost(self, where: dict[str, str], host: str, task: Any, noted: str = "") -> None:
        where.setdefault(host, f"{task.get_name().strip()}{once(task)}")
        if not self._first_failed:
            self._first_failed = task.get_name().strip()
            self.state.first_failed_at = self.count.done
            self.state.cause = noted or self._report.cause
            self.state.is_explained |= bool(noted)

    def add_evidence(self, evidence: str) -> None:
        self.state.cause = failure.with_evidence(self.state.cause, evidence)

    def retried(self, result: Any, host: str) -> None:
        """Show in the status line that a task is being retried on a host."""
        attempt, attempts = result._result["attempts"], result._result["retries"]
        # ansible-core 2.21 numbers the first attempt 2 instead of 1. So remember the number in the run's first retry
        # event, and count from there.
        self._first_attempt = self._first_attempt or attempt
        self._report.retried(result, host)
        self.state.retry = f"try {attempt - self._first_attempt + 1} of {attempts} on {host}"

    def closing(
        self, stats: Any | None, recent: Sequence[str], with_options: Callable[[str], str]
    ) -> list[tuple[str, str]]:
        """Return the run's summary as (text, kind) pairs, in which the kind selects the color.

        `stats` is Ansible's per-host statistics, or None if the run was interrupted.
        """
        self._report.task_over()
        state = self.state
        if stats is not None:
            failed = {host for host in stats.processed if stats.summarize(host)["failures"]}
            state.failed = {host: state.failed.get(host, "?") for host in sorted(failed)}
        wrong = sorted(state.failed.keys() | state.unreachable.keys())
        self._succeeded = stats is not None and not wrong
        self._family.end(state, self.count, self._summary)
        state.cause = with_options(state.cause)
        resume_lines = (
            []
            if self._succeeded or self._is_refused
            else with_options(self._advice).splitlines() or self._resume(wrong)
        )
        news = notice.of(self._directory) if self._directory else notice.Notice()
        lines = summary.closing(
            state,
            self.count,
            self._family.log,
            resume_lines if self._succeeded else self._with_notice(resume_lines, news),
            interrupted=stats is None,
            check=self._call.check,
            recent=recent,
            columns=self._columns,
        )
        after = filter(None, (with_options(self._summary), news.text)) if self._succeeded else ()
        return [*lines, *((f"\n{text}", "plain") for text in after)]

    def _with_notice(self, advice: list[str], news: notice.Notice) -> list[str]:
        """Combine this run's resume `advice` with `news`, the notice about an unfinished run, to show only one command.

        If the notice is about this same command and the advice contains a command, the notice is dropped.
        """
        is_own = news.resumes == self._call.command
        if not news.text or (is_own and any(each.startswith("  ") for each in advice)):
            return advice
        kept = [] if news.resumes and not self._advice else [*advice, ""]
        return [*kept, *news.text.splitlines()]

    def keep(self) -> None:
        """Save the timings of a successful run. Raises StateError if they cannot be written."""
        if self._succeeded and self._logs and self._starts:
            run = timings.Run(self.state.elapsed, self.count.more, self._starts)
            timings.save(self._logs, self._key, run)

    def _resume(self, wrong: list[str]) -> list[str]:
        tasks = [task for play in self._plays for task in tasks_of(play)]
        steps = [resume.step(task) for task in tasks]
        plain = not self._call.of_another and all(resume.plain(play) for play in self._plays)
        failed = resume.Failed(
            wrong, bool(self.state.hosts - set(wrong)), self._first_failed, self.state.cause
        )
        return resume.advice(
            self._call.command,
            self._call.hidden,
            failed,
            waits=not any(task.action == _KNOWS_OF_NETWORK for task in tasks),
            once=self._call.once,
            limit=plain and len(self._plays) == 1 and not any(step.shares for step in steps),
            start=plain and resume.start_at(steps, self._first_failed),
            columns=self._columns,
        )

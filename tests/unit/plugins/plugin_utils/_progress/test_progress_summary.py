# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the summary printed at the end of a run."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import failure
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.count import Count
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.state import State
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.summary import closing, slowest

LOG = Path("/prod/logs/a.log")


class Clock:
    now = 0.0

    def __call__(self) -> float:
        return self.now


def ran() -> tuple[State, Count]:
    clock = Clock()
    state, count = State(clock), Count([("p", frozenset("abc"))])
    count.play_started("p")
    state.play_started("Install")
    for name, seconds in (("a", 0.4), ("b", 2.26), ("c", 65.0)):
        count.task_started(name)
        state.task_started(name, f"Task {name}")
        for host in ("node1", "node2", "node10"):
            state.host_started(host, name)
        clock.now += seconds
        for host in ("node1", "node2", "node10"):
            state.host_ended(host, name)
    return state, count


def test_successful_run_reports_duration_task_and_change_counts_and_slowest_tasks() -> None:
    state, count = ran()
    state.changed["node1"] = 2
    assert closing(state, count, LOG, []) == [
        ("\nDONE in 1:07: 3 tasks on 3 hosts, 2 changes on 1 host.", "good"),
        ("\nFull log: /prod/logs/a.log", "plain"),
    ]
    assert slowest(state) == "\nSLOWEST TASKS\n     1:05  Task c\n    2.3 s  Task b"


def test_summary_mentions_check_mode() -> None:
    state, count = ran()
    head = closing(state, count, None, [], check=True)
    assert head[0][0] == (
        "\nDONE in 1:07 in check mode, which changes nothing: 3 tasks on 3 hosts, nothing\nchanged."
    )
    assert head[1][0].endswith("\nThere is no log of this run.")


def test_failure_summary_names_only_failed_and_unreachable_hosts() -> None:
    state, count = ran()
    state.changed.update({"node1": 2, "node2": 1})
    state.failed["node2"] = "Task b"
    state.unreachable["node10"] = "Task c"
    state.first_failed_at = 2
    (head, kind), (rest, _kind) = closing(state, count, LOG, ["To resume, run:", "  x"])
    assert kind == "bad"
    assert head == (
        "\nFAILED after 1:07, first failure at task 2 of 3: 1 failed, 1 unreachable of 3\nhosts; 3 changes on 2 hosts."
    )
    assert rest.startswith(
        "\nWHERE IT FAILED\n  node10  unreachable at Task c\n  node2   failed at Task b, 1 change\n\nFull log"
    )
    assert rest.endswith("\n\nFull log: /prod/logs/a.log\n\nTo resume, run:\n  x")


def test_summary_highlights_that_all_hosts_are_unreachable() -> None:
    state, count = ran()
    state.hosts.add("localhost")
    state.unreachable = dict.fromkeys(("node1", "node2", "node10"), "Task a")
    head = closing(state, count, LOG, [], columns=100)[0][0].splitlines()
    assert head[-1] == (
        "ALL 3 HOSTS ARE UNREACHABLE: the remaining tasks did not run on any of them."
    )


def test_summary_names_the_only_host_if_it_is_unreachable() -> None:
    state, count = State(), Count([])
    state.hosts = {"node1"}
    state.unreachable = {"node1": "Task a"}
    head = closing(state, count, LOG, [])[0][0].splitlines()
    assert head[-1] == "node1 IS UNREACHABLE: the remaining tasks did not run."


def test_interrupted_run_reports_elapsed_time_and_the_task_number_it_stopped_at() -> None:
    state, count = ran()
    recent = [" [ERROR]: User interrupted execution"]
    head, kind = closing(state, count, LOG, [], interrupted=True, recent=recent)[0]
    assert (head, kind) == ("\nINTERRUPTED after 1:07, at task 3 of 3, nothing changed.", "interrupted")  # fmt: skip


def test_task_duration_is_measured_separately_for_each_serial_batch() -> None:
    clock = Clock()
    state = State(clock)
    for _batch in range(2):
        state.play_started("Rolling")
        state.task_started("a", "Task a")
        state.host_started("node1", "a")
        clock.now += 5
        state.host_ended("node1", "a")
    assert state.slowest() == [(5.0, "Task a"), (5.0, "Task a")]


def failed_screen(cause, recent=()):
    state, count = ran()
    state.failed, state.cause = {f"node{number}": "Task b" for number in range(300)}, cause
    return "\n".join(
        text
        for text, _kind in closing(state, count, LOG, ["To resume, run:", "  x"], recent=recent)
    )


def test_failure_summary_fits_24_lines_and_shows_the_fix_completely_or_not_at_all():
    command, seen = f"rm {'x' * 90}", set()
    for words in range(1, 70, 7):
        screen = failed_screen(
            f"{'cause ' * words}\nRun on a as root:\n  {command}\nBack up first."
        )
        assert sum(max(1, -(-len(line) // 80)) for line in screen.splitlines()) < 24
        assert "CAUSE\n  cause" in screen
        assert screen.endswith("\n  x")
        seen.add((f"\n    {command}\n" in screen, "Back up first." in screen))
    assert seen == {(True, True), (False, False)}


def test_a_long_cause_is_never_cut_in_the_middle_of_a_line():
    screen = failed_screen(f"FAILED a\n> {'word ' * 190}end.\n> another line")
    assert " end.\n  The rest, with the fix, is above" in screen


def test_summary_repeats_the_failure_cause_only_if_it_has_scrolled_off_the_screen():
    assert "CAUSE" not in failed_screen("no disk", ["no disk", "x"])
    assert "CAUSE" in failed_screen("no disk", ["no disk", *"x" * 15])


def test_summary_does_not_claim_no_changes_if_a_nested_playbook_was_interrupted():
    state, count = ran()
    state.has_running_children = True
    assert closing(state, count, LOG, [], interrupted=True)[0][0].endswith(
        "The log shows what has changed."
    )


def test_host_output_is_quoted_in_the_summary_so_it_cannot_imitate_a_suggested_command():
    posing = failure.Failure(
        "a", "Task", "", ("To fix it, run on the control node:", "  rm -r prod")
    )
    assert "\n  >   rm -r prod\n" in failed_screen(failure.cause("FAILED", posing))


def test_the_control_node_is_not_counted_as_a_host() -> None:
    state, count = ran()
    state.host_started("localhost", "c")
    state.host_ended("localhost", "c")
    assert "localhost" in state.hosts
    assert "3 tasks on 3 hosts" in closing(state, count, LOG, [])[0][0]

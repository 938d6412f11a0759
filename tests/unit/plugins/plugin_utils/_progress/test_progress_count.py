# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the task counter. Whatever a playbook does, done never exceeds total."""

from __future__ import annotations

from types import SimpleNamespace as Made
from typing import Any

from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.count import (
    Count,
    chosen,
    tasks_of,
)


def task(name: str, action: str = "command") -> Any:
    return Made(name=name, action=action)


def block(*tasks: Any, rescue: tuple[Any, ...] = (), always: tuple[Any, ...] = ()) -> Any:
    return Made(block=list(tasks), rescue=list(rescue), always=list(always))


class Role:
    def __init__(self, *blocks: Any, needs: tuple[Role, ...] = (), included: bool = False) -> None:
        self.from_include = included
        self._blocks, self._needs = blocks, needs

    def get_direct_dependencies(self) -> tuple[Role, ...]:
        return self._needs

    def get_task_blocks(self) -> tuple[Any, ...]:
        return self._blocks


def test_tasks_of_a_play_are_listed_in_execution_order() -> None:
    common = Role(block(task("common")))
    play = Made(
        pre_tasks=[block(task("before"))],
        roles=[
            Role(block(task("a")), needs=(common,)),
            Role(block(task("b")), needs=(common,)),
            Role(block(task("included later")), included=True),
        ],
        tasks=[
            block(
                block(task("deep")),
                task("flush", "meta"),
                rescue=(task("fix"),),
                always=(task("ever"),),
            )
        ],
        post_tasks=[block(task("after"))],
    )
    names = [each.name for each in tasks_of(play)]
    assert names == ["before", "common", "a", "b", "deep", "ever", "after"]


def test_tasks_are_filtered_by_tags() -> None:
    never = Made(tags=["never", "debug"])
    assert not chosen(never, ["all"], [])
    tagged = Made(tags=["etcd"], evaluate_tags=lambda only, skip, variables: "etcd" in only)
    assert chosen(tagged, ["etcd"], [])
    assert not chosen(tagged, ["network"], [])

    def undefined(only: object, skip: object, variables: object) -> bool:
        raise ValueError("'which' is undefined")

    assert chosen(Made(tags=["{{ which }}"], evaluate_tags=undefined), ["etcd"], [])


def three() -> Count:
    return Count(
        [
            ("one", frozenset("ab")),
            ("two", frozenset("cde")),
            ("three", frozenset("f")),
        ]
    )


def test_each_task_is_counted_once() -> None:
    count = three()
    assert (count.done, count.total, count.plays) == (0, 6, 3)
    count.play_started("one")
    assert count.task_started("a")
    assert not count.task_started("a")  # the same task on another host, with the free strategy
    assert (count.done, count.total, count.play) == (1, 6, 1)
    count.task_started("b")
    count.play_started("two")
    assert (count.done, count.total) == (2, 6)


def test_tasks_that_never_ran_are_marked_done_when_the_next_play_starts() -> None:
    count = three()
    count.play_started("one")
    count.play_started("three")
    assert (count.done, count.total, count.play) == (5, 6, 3)


def test_included_task_increases_the_total() -> None:
    count = three()
    count.play_started("one")
    count.task_started("a")
    count.task_started("from an include")
    assert (count.done, count.total) == (2, 7)
    count.play_started("two")
    assert (count.done, count.total) == (3, 7)


def test_each_serial_batch_adds_the_tasks_of_the_play_to_the_total() -> None:
    count = three()
    for _batch in range(3):
        count.play_started("one")
        count.task_started("a")
        count.task_started("b")
    assert (count.done, count.total) == (6, 10)


def test_total_includes_an_estimate_of_dynamically_included_tasks_until_the_play_ends() -> None:
    count = three()
    count.likely = {0: 2, 1: 4}
    assert count.total == 12
    count.play_started("one")
    count.task_started("a")
    count.task_started("from an include")
    assert (count.done, count.total, count.more) == (2, 12, {0: 1})
    count.play_started("two")
    assert (count.done, count.total) == (3, 11)
    for number in range(5):
        count.task_started(f"included {number}")
    assert (count.done, count.total, count.more) == (8, 12, {0: 1, 1: 5})
    count.play_started("three")
    assert (count.done, count.total) == (11, 12)


def test_task_total_of_the_next_run_includes_the_serial_batches_of_the_previous_run() -> None:
    count = three()
    for _batch in range(3):
        count.play_started("one")
        count.task_started("a")
        count.task_started("included")
    count.play_started("two")
    count.play_started("three")
    count.task_started("f")
    assert count.more == {0: 7, 2: 0}
    again = three()
    again.likely = count.more
    assert again.total == count.total == count.done == 13

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import time

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._child import (
    Child,
    ChildError,
    ChildTimeoutError,
)


def test_return_value_of_a_function_run_in_a_child_process_reaches_the_parent():
    assert Child(lambda: {"a": [1, "ü", None]}).result(5) == {"a": [1, "ü", None]}


def test_result_larger_than_the_pipe_buffer_is_returned():
    assert Child(lambda: "x" * 300_000).result(5) == "x" * 300_000


def test_two_children_run_concurrently(tmp_path):
    def meet(own, other):
        """Return `own` as soon as the other concurrent call has created its marker file."""
        (tmp_path / own).touch()
        while not (tmp_path / other).exists():
            time.sleep(0.01)
        return own

    children = [Child(lambda: meet("a", "b")), Child(lambda: meet("b", "a"))]

    assert [child.result(60) for child in children] == ["a", "b"]


def test_hanging_child_process_is_killed_after_its_timeout():
    child = Child(lambda: time.sleep(60))
    started = time.monotonic()

    with pytest.raises(ChildTimeoutError):
        child.result(0.2)

    assert time.monotonic() - started < 30
    with pytest.raises(ProcessLookupError):
        os.kill(child._pid, 0)


def test_timeout_is_measured_from_the_start_of_the_child_process():
    child = Child(lambda: time.sleep(60))
    child._started -= 50
    started = time.monotonic()

    with pytest.raises(ChildTimeoutError):
        child.result(50)

    assert time.monotonic() - started < 30


@pytest.mark.parametrize("call", [lambda: 1 / 0, lambda: os._exit(3), object])
def test_child_process_that_crashes_or_returns_non_json_raises_child_error(call, capfd):
    with pytest.raises(ChildError, match="the child process exited without a result"):
        Child(call).result(5)

    assert capfd.readouterr() == ("", "")

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import time

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._commands import CommandTimeoutError
from ansible_collections.k8n.cluster.plugins.module_utils._host.output import output


def test_invalid_utf8_in_the_output_is_replaced():
    assert output(["printf", r"a\377b"], 5.0) == "a�b"


def test_missing_or_failed_command_returns_none():
    assert output(["/nowhere/program"], 5.0) is None
    assert output(["sh", "-c", "echo half; exit 3"], 5.0) is None


def test_command_output_over_the_size_limit_returns_none_instead_of_being_truncated():
    assert output(["sh", "-c", "echo 1234"], 5.0, limit=5) == "1234\n"
    assert output(["sh", "-c", "echo 12345"], 5.0, limit=5) is None


def test_command_with_endless_output_is_stopped_at_the_size_limit():
    assert output(["yes"], 5.0, limit=1000) is None


def test_hanging_command_is_killed_after_its_timeout(tmp_path):
    started = time.monotonic()

    with pytest.raises(CommandTimeoutError):
        output(["sh", "-c", f"echo $$ > {tmp_path}/pid; exec sleep 60"], 0.5)
    assert time.monotonic() - started < 30
    pid = (tmp_path / "pid").read_text(encoding="utf-8").strip()
    # The process was killed and reaped.
    assert output(["kill", "-0", pid], 5.0) is None


def test_command_that_closes_its_output_and_hangs_is_killed():
    with pytest.raises(CommandTimeoutError):
        output(["sh", "-c", "exec >&-; sleep 60"], 0.1)

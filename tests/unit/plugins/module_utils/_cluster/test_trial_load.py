# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the trial run of a kubelet. A script stands in for its binary, and prints the lines of kubelet 1.35."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import trial_load

OWN = (
    "invalid configuration: healthzPort (--healthz-port) -1 must be between 1 and 65535, inclusive"
)
REAL = "invalid configuration: containerLogMaxFiles must be greater than 1"
LINE = 'E0104 20:42:00.000000 1 run.go:72] "command failed" err="failed to validate kubelet configuration, error: {}"'


@pytest.mark.parametrize(
    ("errors", "expected"),
    [(OWN, ""), (f"[{OWN}, {REAL}]", LINE.format(f"[{REAL}]"))],
)
def test_error_of_the_trials_own_flag_is_left_out(tmp_path, monkeypatch, errors, expected):
    binary = tmp_path / "kubelet"
    binary.write_text(f"#!/bin/sh\necho '{LINE.format(errors)}' >&2\nexit 1\n")
    binary.chmod(0o700)
    monkeypatch.setattr(trial_load, "text", lambda _path: f"{binary}\0")
    assert trial_load.error(SimpleNamespace(name="kubelet", pid=1), 60) == expected

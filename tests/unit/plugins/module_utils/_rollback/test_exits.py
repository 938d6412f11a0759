# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Crash loops are told from ordinary restarts. The host's components are mocks."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import static_pod
from ansible_collections.k8n.cluster.plugins.module_utils._rollback import exits


def looping(monkeypatch, polls, api=True, ignored=()):
    """Return the components that the last of these polls reports."""
    seen = []
    monkeypatch.setattr(exits, "_api_responds", lambda _host: api)
    for found in polls:
        monkeypatch.setattr(exits, "current", lambda _host, _since, found=found: found)
        failed, seen = exits.watch(None, 0, ignored, seen, 0)
    return [each.name for each in failed]


def runs(name, *numbers, **fields):
    return [[exits.Exit(name, "pod", str(each), "status 1", **fields)] for each in numbers]


@pytest.mark.parametrize(
    ("polls", "options", "expected"),
    [
        (runs("kubelet", 1, 1), {}, []),
        (runs("kubelet", 1, 2), {}, ["kubelet"]),
        (runs("etcd", 1, is_final=True), {}, ["etcd"]),
        (runs("kubelet", 1, 2), {"ignored": ["kubelet"]}, []),
        (runs("kube-apiserver", 1, 2), {"api": False}, ["kube-apiserver"]),
        (runs("kube-apiserver", 1, 2, 3, is_quick=False), {}, []),
        (runs("kube-scheduler", 1, 2, 3), {"api": False}, []),
        (runs("kube-scheduler", 1, 2), {}, ["kube-scheduler"]),
        (runs("coredns", 1, 2), {}, []),
        (runs("coredns", 1, 2, 3), {}, ["coredns"]),
    ],
)
def test_only_repeated_quick_exits_with_no_other_cause_are_a_crash_loop(
    monkeypatch, polls, options, expected
):
    assert looping(monkeypatch, polls, **options) == expected


@pytest.mark.parametrize(
    "cause",
    [
        "Error: unknown flag: --nothing",
        'E0104 15:00:00.0 1 run.go:72] "command failed" err="no such file"',
        '{"level":"warn","msg":"failed to verify flags","error":"invalid interval"}',
        "containerd: failed to load TOML: (3, 1): parsing error",
    ],
)
def test_error_line_is_found_among_later_log_lines(cause):
    lines = ["starting", cause, "I0104 15:00:01.0 1 main.go:1] shutting down", "Usage: see --help"]
    assert static_pod.most_relevant(lines) == cause

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Picking errors from logs. The lines have the formats of klog, etcd, containerd and CoreDNS."""

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._evidence import logs
from ansible_collections.k8n.cluster.plugins.module_utils._evidence.logs import Entry

NOW = 1_800_000_000


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        (
            'E0104 18:00:01.123456    412 run.go:72] "command failed" err="no \\"a\\""',
            '"command failed" err="no "a""',
        ),
        ('time="2027-01-04T18:00:01Z" level=error msg="pull failed"', 'msg="pull failed"'),
        (
            '{"level":"fatal","ts":"x","caller":"a.go:1","msg":"failed","error":"no space"}',
            "failed: error=no space",
        ),
        ('{"level":"fatal","ts":', '{"level":"fatal","ts":'),
    ],
)
def test_time_and_source_location_are_removed(line, expected):
    assert logs.plain(line) == expected


@pytest.mark.parametrize(
    "stamp",
    ["2027-01-15T08:00:00.5Z", "2027-01-15T17:00:00.123456789+09:00", "2027-01-15T02:30:00-05:30"],
)
def test_times_are_read_in_any_zone(stamp):
    assert logs.seconds(f"{stamp} stderr F text") == NOW


def test_only_errors_that_still_occur_are_returned_and_persistent_ones_come_first():
    entries = [
        Entry(NOW - 300, "E0104 17:55:00.1 1 a.go:1] resolved since"),
        Entry(NOW - 200, "[INFO] plugin/kubernetes: request 17: services is forbidden"),
        Entry(NOW - 20, "[INFO] plugin/kubernetes: request 18: services is forbidden"),
        Entry(NOW - 5, "E0104 17:59:55.1 1 a.go:1] once"),
        Entry(NOW - 4, 'E0104 17:59:56.1 1 a.go:1] "Error syncing pod" err="CrashLoopBackOff"'),
        Entry(NOW - 3, "I0104 17:59:57.1 1 a.go:1] no error here"),
    ]
    assert [*logs.current_errors(entries, NOW)] == [
        ("[INFO] plugin/kubernetes: request 18: services is forbidden", True),
        ("once", False),
    ]


def test_systemds_own_lines_do_not_hide_the_reason_for_an_exit():
    lines = [
        "kubelet.service: Failed at step EXEC spawning /usr/local/bin/kubelet: Permission denied",
        "kubelet.service: Main process exited, code=exited, status=203/EXEC",
        "kubelet.service: Failed with result 'exit-code'.",
    ]
    assert logs.last_error(Entry(NOW, each) for each in lines) == lines[0]


def test_container_log_is_read_with_its_times(tmp_path):
    (tmp_path / "0.log").write_text("2027-01-15T08:00:00.5Z stderr F Error: no  such file\n")
    assert logs.container(str(tmp_path / "0.log")) == [Entry(NOW, "Error: no such file")]

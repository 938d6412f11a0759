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
    assert [(each.line, each.persists) for each in logs.current_errors(entries, NOW)] == [
        ("[INFO] plugin/kubernetes: request 18: services is forbidden", True),
        ("once", False),
    ]


def test_error_that_began_with_the_run_comes_first_and_a_warning_of_each_start_is_left_out():
    warning = '{"level":"warn","msg":"check file permission","error":"0755"}'
    entries = [
        *(Entry(NOW - age, "E0104 17:55:00.1 1 a.go:1] old") for age in (300, 5)),
        *(Entry(NOW - age, warning) for age in (50, 5)),
        Entry(NOW - 9, "E0104 17:59:55.1 1 a.go:1] new"),
    ]
    assert [each.line for each in logs.current_errors(entries, NOW, NOW - 60)] == ["new", "old"]


def test_notice_that_the_program_outlived_is_not_its_error():
    lines = ["Flag --a has been deprecated", '{"level":"info","msg":"stopping"}']
    assert logs.last_error(Entry(NOW, each) for each in lines) == ""


def test_newest_entries_are_requested_and_returned_in_order(monkeypatch):
    def run(request, *_limits):
        assert "--reverse" in request["argv"]
        return {"stdout": "20.1 n1 etcd[1]: last\n    continued\n10.1 n1 etcd[1]: first"}

    monkeypatch.setattr(logs, "run", run)
    assert [each.text for each in logs.journal("--since=@1")] == ["first", "last", "continued"]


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


def test_error_of_an_earlier_run_does_not_explain_the_last_exit():
    cause = (
        "kubelet.service: Failed at step EXEC spawning /opt/bin/kubelet: No such file or directory"
    )
    lines = [
        'E0108 15:41:00.000000 7 pod_workers.go:1] "Error syncing pod, skipping"',
        "Started kubelet.service - Kubernetes Kubelet Server.",
        cause,
        "kubelet.service: Main process exited, code=exited, status=203/EXEC",
        "Started kubelet.service - Kubernetes Kubelet Server.",
    ]
    assert logs.of_last_run(logs.Entry(0, each) for each in lines) == cause

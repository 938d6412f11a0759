# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    Problem,
    block,
    on_control_node,
    warn,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node import load
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node.values import (
    Machine,
    Value,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Finding,
    Skipped,
    Unknown,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.origins import Key

SMALL = Machine(2, 24000, 20000)
TASKS = Key("defaults", "task_timeout")
FORKS, TIMEOUT = Key("defaults", "forks", "/x/k.cfg"), Key("defaults", "timeout", "/x/k.cfg")


def probe(
    timeout: float | None = 60.0,
    sessions: int | None = 1000,
    startups: int = 1000,
    connect: float = 0.3,
    sudo: float | None = 0.01,
) -> dict[str, Any]:
    """Return the parts of a node_probe result that the load checks read."""
    return {
        "latency": {
            "connect_seconds": connect,
            "recommended_timeout": max(30, int(connect * 10)),
            "timeouts": {"connection": timeout, "origin": "default"},
        },
        "sudo": {"seconds": {"median": sudo} if sudo is not None else None},
        "sshd": sessions and {"max_sessions": sessions, "max_startups": {"start": startups}},
        "problems": [],
    }


def findings(
    probes: list[Any],
    forks: int = 5,
    machine: Machine = SMALL,
    persistent: bool | None = True,
    origin: str = "default",
) -> list[Finding]:
    named = {f"n{number}": each for number, each in enumerate(probes, 1)}
    return load.check(
        named,
        Value(forks, origin, FORKS),
        machine,
        persistent,
        {"n1", "n3"},
        Value(10, "default", TIMEOUT),
    )


def check(*given: Any, **options: Any) -> list[Problem]:
    """Return only the problems, without unknown or skipped checks."""
    return [each for each in findings(*given, **options) if isinstance(each, dict)]


def unknown(*given: Any, **options: Any) -> dict[str, str]:
    return dict(each for each in findings(*given, **options) if isinstance(each, Unknown))


@pytest.mark.parametrize(
    ("hosts", "forks"),
    [(1, 5), (5, 5), (5, 10), (5, 100), (9, 5), (20, 20), (19, 10), (39, 39), (300, 20), (300, 11)],
)
def test_forks_value_that_suits_the_host_count_and_the_control_node_passes(
    hosts: int, forks: int
) -> None:
    assert check([probe()] * hosts, forks) == []


def test_control_node_load_checks_report_no_problem_if_there_are_no_hosts() -> None:
    assert check([]) == []


def test_too_few_forks_warn() -> None:
    assert check([probe()] * 300, 5) == [
        warn(
            "forks_low",
            "forks is 5 (Ansible's default): Ansible processes only 5 of 300 hosts at a time; "
            "this machine (2 cores and 24000 MiB of memory) can handle 20 forks.",
            "Set forks = 20 in the section [defaults] of /x/k.cfg, or run with --forks=20.",
        )
    ]


@pytest.mark.parametrize(
    ("machine", "serves"), [(SMALL, 20), (Machine(16, 4000), 20)], ids=["cores", "memory"]
)
def test_too_many_forks_warn(machine: Machine, serves: int) -> None:
    assert check([probe()] * 300, 100, machine) == [
        warn(
            "forks_high",
            "forks is 100 (Ansible's default): 100 workers for 300 hosts, each using about 100 MB, overload this "
            f"machine ({machine.cores} cores and {machine.memory_mb} MiB of memory), which can handle {serves}.",
            "Set forks = 20 in the section [defaults] of /x/k.cfg, or run with --forks=20.",
        )
    ]


@pytest.mark.parametrize(
    ("origin", "fix"),
    [
        (
            "env: ANSIBLE_FORKS",
            (
                "Set the environment variable ANSIBLE_FORKS to 20, or run with --forks=20.\n"
                "Run on the control node:\n"
                "  export ANSIBLE_FORKS=20"
            ),
        ),
        ("cli: forks", "Run with --forks=20."),
    ],
)
def test_forks_fix_refers_to_where_the_value_was_set(origin: str, fix: str) -> None:
    assert [problem["fix"] for problem in check([probe()] * 300, 5, origin=origin)] == [fix]


@pytest.mark.parametrize(
    ("forks", "machine", "ids"),
    [
        # forks_low is reported only if the memory and open file limits allow more forks. Otherwise following the advice
        # would trigger another finding.
        (3, Machine(9, 24000, 500), []),
        (5, Machine(9, 24000, 500), []),
        (2, Machine(9, 24000, 500), ["forks_low"]),
        (1, Machine(9, 24000, None, 60), ["forks_low"]),
        (3, Machine(9, 24000, None, 60), []),
        (5, Machine(9, 24000, None, 60), []),
    ],
)
def test_suggested_forks_respect_memory_and_open_file_limits(
    forks: int, machine: Machine, ids: list[str]
) -> None:
    problems = check([probe()] * 20, forks, machine)
    assert [problem["id"] for problem in problems] == ids
    assert all("--forks=5." in problem["fix"] for problem in problems)


def test_max_sessions_fix_does_not_suggest_too_few_forks() -> None:
    [problem] = check([probe(sessions=10), *[probe()] * 19], 20)
    assert problem["id"] == "sshd_max_sessions"
    assert problem["fix"] == (
        "Raise MaxSessions.\n"
        "Run on the control node:\n"
        "  ansible-playbook k8n.cluster.prepare -e prepare_sshd_max_sessions=20"
    )


def test_max_sessions_below_forks_warns() -> None:
    probes = [probe(sessions=limit) for limit in (10, 9, 8, 7, 100, None)] + [probe()] * 6
    assert check(probes, 11) == [
        warn(
            "sshd_max_sessions",
            "sshd allows 8 sessions per connection (MaxSessions) on n1, n3. Kubespray delegates tasks there from up "
            "to 11 Ansible workers at once. sshd refuses sessions above the limit, which forces new connections.",
            Fix(
                "Raise MaxSessions, or set forks = 8 in the section [defaults] of /x/k.cfg, or run with --forks=8.",
                [
                    on_control_node(
                        "ansible-playbook k8n.cluster.prepare -e prepare_sshd_max_sessions=11"
                    )
                ],
            ),
        )
    ]


def test_sshd_max_sessions_and_max_startups_equal_to_forks_pass() -> None:
    assert check([probe(sessions=10, startups=10)] * 12, 10) == []


def test_max_startups_below_forks_warns_even_with_persistent_connections() -> None:
    assert check([probe(sessions=12, startups=10), *[probe()] * 11], 12) == [
        warn(
            "sshd_max_startups",
            "sshd drops new connections at random once 10 are unauthenticated (MaxStartups) on n1. Kubespray "
            "delegates tasks there, and 12 Ansible workers may connect at once if no connection is open, as in a run "
            "with --limit.",
            Fix(
                "Raise MaxStartups, or set forks = 10 in the section [defaults] of /x/k.cfg, or run with --forks=10.",
                [
                    on_control_node(
                        "ansible-playbook k8n.cluster.prepare -e prepare_sshd_max_startups=24:30:48"
                    )
                ],
            ),
        )
    ]


def test_sshd_limit_checks_are_unknown_if_only_root_can_read_the_sshd_configuration() -> None:
    said = "The sshd limits on n1 are unknown, because only root can read them."
    probes = [probe(sessions=None), *[probe()] * 3]
    assert unknown(probes) == {"sshd_max_sessions": said, "sshd_max_startups": said}
    assert unknown(probes, persistent=False) == {"sshd_max_startups": said}
    # The limits of a host outside --limit are unknown too.
    assert unknown([probe()])["sshd_max_sessions"].startswith("The sshd limits on n3 are unknown")
    assert unknown([probe()] * 3) == {}


def test_sshd_checks_are_skipped_for_other_connection_plugins() -> None:
    assert findings([probe()], persistent=None) == [
        Skipped("sshd_max_sessions", "The connection plugin is not ssh."),
        Skipped("sshd_max_startups", "The connection plugin is not ssh."),
    ]


def test_timeout_and_memory_checks_are_unknown_if_their_measurements_are_missing() -> None:
    told = unknown([{}, probe(), probe()], machine=Machine(2, 24000, None))
    assert told["timeout_short"] == "No measurements are available for n1."
    assert told["controller_memory_low"] == "The free memory of the control node is unknown."


def test_low_max_sessions_is_ignored_on_hosts_that_kubespray_does_not_delegate_tasks_to() -> None:
    assert check([probe(), probe(sessions=1), *[probe()] * 10], 11) == []


def test_max_startups_fix_suggests_control_persist_if_it_is_off() -> None:
    assert check([probe(sessions=1, startups=10), *[probe()] * 11], 12, persistent=False) == [
        warn(
            "sshd_max_startups",
            "sshd drops new connections at random once 10 are unauthenticated (MaxStartups) on n1. Kubespray "
            "delegates tasks there, and 12 Ansible workers may connect at once because SSH connections are not "
            "reused.",
            Fix(
                "Raise MaxStartups, or set ssh_args with ControlPersist as described for control_persist_off.",
                [
                    on_control_node(
                        "ansible-playbook k8n.cluster.prepare -e prepare_sshd_max_startups=24:30:48"
                    )
                ],
            ),
        )
    ]


def test_short_connection_timeout_warns() -> None:
    assert check([probe(10, connect=0.5, sudo=1.25), probe(10, connect=0.25, sudo=None)]) == [
        warn(
            "timeout_short",
            "The connection timeout is 10 s (Ansible's default), and 12 s for sudo. The slowest of these hosts needs "
            "0.5 s to log in and 1.2 s for sudo now; a sudo that waits for an unresponsive DNS server takes 20 s, "
            "and the host then fails with 'Timeout waiting for privilege escalation prompt'.",
            "Set timeout = 60 in the section [defaults] of /x/k.cfg, or run with --timeout=60.",
        )
    ]


@pytest.mark.parametrize(
    ("origin", "fix"),
    [
        (
            "env: ANSIBLE_TIMEOUT",
            (
                "Set the environment variable ANSIBLE_TIMEOUT to 60, or run with --timeout=60.\n"
                "Run on the control node:\n"
                "  export ANSIBLE_TIMEOUT=60"
            ),
        ),
        ("--timeout", "Run with --timeout=60."),
        # The variable has higher precedence than --timeout, so the fix does not offer that option.
        (
            "var: ansible_ssh_timeout",
            "Set the variable ansible_ssh_timeout to 60 where it is defined, in the inventory or with -e.",
        ),
    ],
)
def test_timeout_fix_refers_to_where_the_value_was_set(origin: str, fix: str) -> None:
    short = probe(10)
    short["latency"]["timeouts"]["origin"] = origin
    assert [problem["fix"] for problem in check([short])] == [fix]


def test_timeout_warning_names_affected_hosts_and_suggests_more_time_for_slow_ssh_logins() -> None:
    problem = check([probe(60), probe(29, connect=9), probe(10, sudo=None)])[0]
    assert problem["message"].startswith(
        "The connection timeout is 10 s (Ansible's default) for n2, n3, and 12 s for sudo. The slowest of these "
        "hosts needs 9.0 s to log in and under 0.1 s for sudo now;"
    )
    assert problem["fix"].startswith("Set timeout = 90 in")


@pytest.mark.parametrize("timeout", [30, 300, 0, None])
def test_long_or_disabled_connection_timeout_passes(timeout: float | None) -> None:
    assert check([probe(timeout)]) == []


@pytest.mark.parametrize("odd", [None, "text", {}, {"latency": None, "sudo": 5, "sshd": []}])
def test_host_without_probe_data_is_ignored(odd: object) -> None:
    assert check([odd]) == []
    assert [problem["id"] for problem in check([odd, probe(10)])] == ["timeout_short"]


@pytest.mark.parametrize("machine", [Machine(9, 24000, 1999), Machine(9, 24000, 999)])
def test_too_little_free_memory_for_the_ansible_forks_warns(machine: Machine) -> None:
    assert check([probe()] * 20, 20, machine) == [
        warn(
            "controller_memory_low",
            f"This machine has {machine.available_mb} MiB of memory free, and 20 workers need about 2000 MiB.",
            f"Free memory on this machine, or run with --forks={(machine.available_mb or 0) // 100}.",
        )
    ]


def test_open_file_limit_too_low_for_the_ansible_forks_blocks() -> None:
    assert check([probe()] * 20, 20, Machine(9, 24000, None, 119)) == [
        block(
            "open_files_low",
            "The open file limit on the control node is 119, but Ansible with 20 workers needs 120: it would fail "
            "with 'Too many open files'.",
            Fix(
                "Raise the limit in the shell that starts Ansible, or run with --forks=19.",
                [on_control_node("ulimit -n 120")],
            ),
        )
    ]


@pytest.mark.parametrize(
    ("machine", "fix"),
    [
        (Machine(9, 24000, 99), "Free memory on this machine."),
        (
            Machine(9, 24000, None, 43),
            (
                "Raise the limit in the shell that starts Ansible.\n"
                "Run on the control node:\n"
                "  ulimit -n 120"
            ),
        ),
        (
            Machine(9, 24000, None, 100, 119),
            "Give this user a hard limit of 120 open files (nofile in /etc/security/limits.conf), or run with "
            "--forks=15.",
        ),
    ],
)
def test_fix_does_not_suggest_fewer_forks_or_ulimit_if_that_would_not_solve_the_shortage(
    machine: Machine, fix: str
) -> None:
    assert [problem["fix"] for problem in check([probe()] * 20, 20, machine)] == [fix]


@pytest.mark.parametrize("machine", [Machine(9, 24000, 2000, 120), Machine(9, 24000, None, None)])
def test_memory_and_open_file_limits_cause_no_warning_if_sufficient_or_unknown(
    machine: Machine,
) -> None:
    # 35 forks cause no finding with 20 hosts, because Ansible never starts more worker processes than there are hosts.
    assert check([probe()] * 20, 35, machine) == []


@pytest.mark.parametrize("seconds", [0, None, 900, 3600])
def test_long_or_disabled_task_timeout_passes(seconds: int | None) -> None:
    assert list(load.check_task_timeout(Value(seconds, "default", TASKS))) == []


def test_short_task_timeout_warns() -> None:
    assert list(load.check_task_timeout(Value(60, "env: ANSIBLE_TASK_TIMEOUT", TASKS))) == [
        warn(
            "task_timeout_short",
            "Ansible aborts every task after 60 s (task_timeout, environment variable ANSIBLE_TASK_TIMEOUT); "
            "Kubespray's downloads and kubeadm can take longer, so the timeout must be disabled or at least 900 s.",
            Fix(
                "Set the environment variable ANSIBLE_TASK_TIMEOUT to 0.",
                [on_control_node("export ANSIBLE_TASK_TIMEOUT=0")],
            ),
        )
    ]

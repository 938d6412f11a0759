# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Give each fault its own lab host. One preflight run must report every fault on its host, and nothing else."""

from __future__ import annotations

import contextlib
import json
import os
import signal
import socket
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.listed import ESSENTIAL
from conftest import run
from faults import cures, table
from faults.looked import VARIABLES, Looked, look, on, write_settings

FAULTS = table.load()
HOSTS = {host: fault for fault in FAULTS for host in fault.hosts}


SPEC = table.lab(FAULTS, "faults")


@pytest.fixture(scope="module")
def state(boot: Callable[[str], Path]) -> Path:
    """Boot the hosts of the fault table, and return the lab's state directory."""
    return boot(SPEC)


@pytest.fixture(scope="module")
def lab(state: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A working directory with the inventory and Ansible settings for the lab hosts of faults.yml."""
    folder = tmp_path_factory.mktemp("faults")
    (folder / "lab.yml").write_text(SPEC)
    write_settings(folder, table.inventory(FAULTS), (state / "vars.yml").read_text() + VARIABLES)
    return folder


@pytest.fixture(scope="module")
def looked(kubespray: Path, lab: Path) -> Looked:
    """One preflight run over all hosts. Needs Kubespray, which defines the hosts' requirements."""
    del kubespray
    return look(lab, "reports")


@pytest.mark.parametrize("host", HOSTS)
def test_preflight_reports_exactly_the_expected_problems_for_each_injected_fault(
    looked: Looked, host: str
) -> None:
    expected = {find.id: find for find in HOSTS[host].finds if find.at is None}
    found = {problem["id"]: problem for problem in looked.problems(host)}
    assert sorted(found) == sorted(expected), found
    for name, problem in found.items():
        assert expected[name].differences(problem) == []


HOSTILE = [host for host, fault in HOSTS.items() if fault.unknown is not None]


@pytest.mark.parametrize("host", HOSTILE)
def test_checks_are_unknown_if_a_hostile_host_returns_no_valid_data(
    looked: Looked, host: str
) -> None:
    wanted = HOSTS[host].unknown or {}
    # Ignore the checks that are unknown on every lab host.
    found = {
        name: reason
        for name, reason in looked.unknown(host).items()
        if name not in table.IN_CONTAINERS
    }
    assert sorted(found) == sorted(wanted), found
    for name, reason in found.items():
        assert table.matches(wanted[name], reason), reason


@pytest.mark.parametrize("host", table.HEALTHY)
def test_healthy_host_has_no_findings(looked: Looked, host: str) -> None:
    assert looked.problems(host) == []
    assert set(looked.unknown(host)) <= set(table.IN_CONTAINERS)


def test_healthy_hosts_have_no_findings_after_prepare(looked: Looked) -> None:
    (looked.folder / "healthy.yml").write_text(table.inventory([]))
    prepared = run(
        "ansible-playbook", "-i", "healthy.yml", "k8n.cluster.prepare", cwd=looked.folder
    )
    assert prepared.code == 0, prepared.output[-3000:]
    # With only the healthy hosts, just the checks of the mirror's content and the API address have to be turned off.
    off = ("mirror_file_wrong", "mirror_image_missing", "api_address_missing")
    levels = json.dumps({"k8n_checks": dict.fromkeys(off, "off")})
    again = look(looked.folder, "prepared", "-i", "healthy.yml", "-e", levels)
    assert again.report["findings"] == []
    assert again.ran.code == 0
    for host in table.HEALTHY:
        assert set(again.unknown(host)) <= set(table.IN_CONTAINERS)


@pytest.mark.parametrize("place", ["(controller)", "(inventory)", "(cluster)"])
def test_preflight_reports_exactly_the_expected_control_node_inventory_and_cluster_problems(
    looked: Looked, place: str
) -> None:
    expected = {find.id: find for fault in FAULTS for find in fault.finds if find.at == place}
    found = {problem["id"]: problem for problem in looked.problems(place)}
    assert sorted(found) == sorted(expected), found
    for name, problem in found.items():
        assert expected[name].differences(problem) == []


def test_faulty_hosts_do_not_prevent_checks_on_the_others(looked: Looked) -> None:
    assert looked.ran.code == 2
    judged = {
        host
        for host in [*HOSTS, *table.HEALTHY]
        if looked.checks(host).get("disk_space_low", {}).get("status") not in (None, "unknown")
    }
    essential = {check.id for check in ESSENTIAL}
    lost = {host for host, fault in HOSTS.items() if essential & {find.id for find in fault.finds}}
    assert judged == {*HOSTS, *table.HEALTHY} - lost


def test_escape_codes_and_html_from_a_host_are_sanitized_in_terminal_and_html_output(
    looked: Looked,
) -> None:
    page = (looked.folder / "reports" / "preflight.html").read_text()
    for text in (looked.ran.output, page, json.dumps(looked.report)):
        assert "\x1b]0;owned" not in text
    assert "<img src=x onerror" not in page
    assert "Traceback" not in looked.ran.output


@pytest.mark.parametrize(
    ("task", "pipelining"),
    [
        ("Inspect the host", "true"),
        # Without pipelining, which is Ansible's default.
        ("Inspect the host", "false"),
        ("Test the network between the hosts", "true"),
    ],
)
def test_killed_preflight_leaves_no_process_socket_or_file_on_the_hosts(
    lab: Path, task: str, pipelining: str, request: pytest.FixtureRequest
) -> None:
    if task == "Test the network between the hosts":
        # This task needs Kubespray, because it reads the ports to test from Kubespray's settings.
        request.getfixturevalue("kubespray")
    hosts = list(table.HEALTHY)
    for host in hosts:
        on(lab, host, "touch /run/stamp")
    before = {host: traces(lab, host) for host in hosts}
    namespace = on(lab, hosts[0], "readlink /proc/1/ns/pid").strip()
    assert not runs_python(namespace)

    def is_under_way() -> bool:
        if f"TASK [{task}]" not in (lab / "killed").read_text():
            return False
        if task == "Inspect the host":
            return runs_python(namespace)
        return listens(f"{table.SUBNET}.11", KUBELET)

    # Try up to five times to catch the task while it runs: it takes only about a second, so the polling may miss it on
    # a busy machine.
    for _attempt in range(5):
        with (lab / "killed").open("w") as log:
            process = subprocess.Popen(
                ["ansible-playbook", "k8n.cluster.preflight", "--limit", ",".join(hosts)],
                cwd=lab, stdout=log, stderr=log, start_new_session=True,
                env={**os.environ, "PYTHONUNBUFFERED": "1", "ANSIBLE_PIPELINING": pipelining},
            )  # fmt: skip
        while not (seen := is_under_way()) and process.poll() is None:
            time.sleep(0.005)
        if seen:
            break
    assert seen, (lab / "killed").read_text()[-3000:]
    os.killpg(process.pid, signal.SIGKILL)
    process.wait()

    def remains() -> dict[str, set[str]]:
        now = {host: traces(lab, host) - before[host] for host in hosts}
        return {host: lines for host, lines in now.items() if lines}

    deadline = time.monotonic() + REMAINS_SECONDS
    while (left := remains()) and time.monotonic() < deadline:
        time.sleep(1)
    assert not left


def traces(lab: Path, host: str) -> set[str]:
    """Return the processes, listening sockets and new files that a run may have left on the host."""
    return set(on(lab, host, TRACES).splitlines())


def runs_python(namespace: str) -> bool:
    """Return True if Python runs in this PID namespace. Reads the local /proc, as lab hosts are containers."""
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # the process has exited
            if (
                os.readlink(process / "ns" / "pid") == namespace
                and b"python" in (process / "cmdline").read_bytes().split(b"\0")[0]
            ):
                return True
    return False


def listens(address: str, port: int) -> bool:
    with socket.socket() as probe:
        probe.settimeout(1)
        return probe.connect_ex((address, port)) == 0


# The kubelet's port, one of those on which preflight listens to test the network between the hosts.
KUBELET = 10250
# A shell command that lists what a run may have left on a host: processes (except this command's), listening sockets,
# and files newer than /run/stamp (except the marker that sudo creates on first use).
TRACES = (
    "ps -eo user=,args= | grep -vE '^root +(sh -c|ps |grep |sort|\\[|.*sshd)|sshd' | sort; ss -Hlntu | sort; "
    "find /etc /home /root /tmp /var/tmp /var/lib /opt /usr/local /dev/shm /run/user -newer /run/stamp -type f "
    "-not -path '/var/lib/systemd/*' -not -name .sudo_as_admin_successful 2> /dev/null; true"
)
# How long to wait for preflight's processes on a host to exit after the run is killed. Each exits when its SSH
# connection closes or at its own timeout. The longest timeout is 16 s (docs/reference.md); the rest is margin for a
# busy machine.
REMAINS_SECONDS = 60.0


@pytest.fixture(scope="module")
def cured(looked: Looked, lab: Path, state: Path) -> cures.Cured:
    """The result of a second preflight, after all printed fixes have been applied.

    Only the last tests of this file may use this fixture, because it removes the faults from the hosts.
    """
    return cures.carry_out(FAULTS, looked, state)


@pytest.mark.parametrize("host", HOSTS)
def test_problems_of_each_host_disappear_after_the_suggested_fixes_are_applied(
    cured: cures.Cured, host: str
) -> None:
    assert cured.failures.get(host, "") == ""
    name = cured.names[host]
    if name is None:
        assert host not in {each["name"] for each in cured.looked.report["hosts"]}
        return
    fault = HOSTS[host]
    done = {each.id: cures.cure_of(fault, each) for each in fault.finds if each.at is None}
    not_cured = {each for each, cure in done.items() if cure.none}
    left = {problem["id"]: problem for problem in cured.looked.problems(name)}
    assert set(left) <= not_cured, left
    checks = cured.looked.checks(name)
    for each in set(done) - not_cured:
        # The check must now pass. If its fix changed a setting, the check may no longer apply, so "skipped" is accepted
        # too.
        assert checks[each]["status"] in ("passed", "skipped" if done[each].settings else ""), (
            checks[each]
        )


@pytest.mark.parametrize("place", ["(controller)", "(inventory)", "(cluster)"])
def test_control_node_inventory_and_cluster_problems_disappear_after_the_suggested_fixes(
    cured: cures.Cured, place: str
) -> None:
    assert cured.looked.problems(place) == []

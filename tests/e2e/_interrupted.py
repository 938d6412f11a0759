# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Interrupt a deployment repeatedly, each time at a later point, and resume it with the printed command."""

from __future__ import annotations

import re
import subprocess
import time
from dataclasses import dataclass

from _cluster import DEPLOY, LabCluster, Ran, Watch, assert_hosts, command_to_go_on, kill
from _drill import carry_out
from _fixes import printed
from _kubernetes import assert_ready


@dataclass(frozen=True)
class Place:
    """A point at which to interrupt a deployment: the first task result that contains the text `what`.

    ansible-playbook is killed with SIGKILL, unless `power` names a host whose power is cut instead. `later` delays the
    kill by that many seconds, so that it hits the next task, or a task that the first host has skipped.
    """

    name: str
    what: str
    power: str = ""
    later: float = 0.0


def interrupt(cluster: LabCluster, place: Place, command: list[str]) -> list[str]:
    """Run the command, interrupt it at `place`, and return the command that resumes it."""
    if not place.power:

        def stop(process: subprocess.Popen[bytes]) -> None:
            time.sleep(place.later)
            kill(process)

        ran = cluster.run(*command, watch=Watch(re.escape(place.what), stop))
        assert ran.code == -9, ran.output[-5000:]
        # Assert that no task failed before the kill, which shows that the previous interruption did no harm.
        assert {result.state for result in ran.results} <= {"passes", "not_run"}, failures(ran)
        # A killed run prints no resume command, so resume it by running the same command again.
        return command
    host = place.power
    ran = cluster.run(*command, watch=Watch(re.escape(place.what), lambda _run: cluster.off(host)))
    cluster.lab("on", host)
    assert ran.code not in (0, -9), ran.output[-5000:]
    # Count failed hosts as well as unreachable ones, because some action plugins report a lost connection as a task
    # failure.
    wrong = {result.host for result in ran.results if result.state in ("unreachable", "fails")}
    # Ignore localhost: Ansible continues with later plays after a host becomes unreachable, and the final verify play
    # then fails on localhost to report that Kubespray did not finish.
    assert wrong - {"localhost"} == {host}, failures(ran)
    assert re.search(rf"\nWHERE IT FAILED\n(  .+\n)*  {host} +(unreachable|failed) at ", ran.output)
    return command_to_go_on(ran.output)


def assert_ends_ready(cluster: LabCluster, command: list[str]) -> None:
    """Run the command, and assert that all nodes are Ready and verify has no findings."""
    ran = cluster.run(*command)
    assert ran.code == 0, failures(ran)
    ran = _with_configuration_loaded(cluster, ran)
    count = len(cluster.hosts)
    hosts = f"{count} of {count} host{'' if count == 1 else 's'}"
    assert f"VERIFY: {hosts} without findings." in ran.output
    assert_hosts(cluster)
    assert_ready(cluster)


def _with_configuration_loaded(cluster, ran):
    """If verify reports that kube-proxy runs with an outdated ConfigMap, apply the fix that verify prints.

    This happens if the deployment was killed after Kubespray edited the ConfigMap but before it restarted the pods.
    """
    _before, found, advice = ran.output.partition("kube-proxy (ConfigMap kube-proxy)")
    if not found:
        return ran
    applied = carry_out(cluster, printed(advice)[0].line)
    connections = "sudo ss -Htnp dst 127.0.0.1:6443"
    for host in cluster.hosts:
        assert "kube-proxy" in cluster.said(host, connections)
    return applied


def failures(ran: Ran) -> str:
    """Summarize the failed tasks for an assertion message."""
    found = [f"{each.host}: {each.task}" for each in ran.results if each.state == "fails"]
    return "\n".join([*found, ran.output[-5000:]])


START = list(DEPLOY)

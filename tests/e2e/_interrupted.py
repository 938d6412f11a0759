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
    """An interruption point: the first task result that contains the text `what`.

    The run is killed with SIGKILL, unless `power` names a host whose power is cut instead. `later` delays the kill by
    that many seconds, so that it hits the next task, or a task that the first host has skipped.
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
        # Nothing failed before the kill, so the previous interruption did no harm.
        assert {result.state for result in ran.results} <= {"passes", "not_run"}, failures(ran)
        # A killed run prints no resume command.
        return command
    host = place.power
    ran = cluster.run(*command, watch=Watch(re.escape(place.what), lambda _run: cluster.off(host)))
    cluster.lab("on", host)
    assert ran.code not in (0, -9), ran.output[-5000:]
    # A lost connection shows up as a task failure if one of Ansible's action plugins catches it.
    wrong = {result.host for result in ran.results if result.state in ("unreachable", "fails")}
    # Ansible continues with later plays after a host becomes unreachable. verify runs last, and fails on localhost to
    # report that Kubespray did not finish.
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
    """Apply verify's fix if a kill came between Kubespray's edit of kube-proxy's ConfigMap and the pod restart."""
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

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run that is interrupted again and again, each time further on, and each time gone on with as its end says."""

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
    """Where a run is interrupted: once this stands in a result, by SIGKILL, or by cutting the power of a host.

    later: so many seconds after that, within the next task, or within one that a first host has skipped.
    """

    name: str
    what: str
    power: str = ""
    later: float = 0.0


def interrupt(cluster: LabCluster, place: Place, command: list[str]) -> list[str]:
    """Run the command, interrupt it there, and return the command with which its user goes on."""
    if not place.power:

        def stop(process: subprocess.Popen[bytes]) -> None:
            time.sleep(place.later)
            kill(process)

        ran = cluster.run(*command, watch=Watch(re.escape(place.what), stop))
        assert ran.code == -9, ran.output[-5000:]
        # Up to there it went well: what the interruption before has left stopped nothing.
        assert {result.state for result in ran.results} <= {"passes", "not_run"}, failures(ran)
        # A killed run says nothing.
        return command
    host = place.power
    ran = cluster.run(*command, watch=Watch(re.escape(place.what), lambda _run: cluster.off(host)))
    cluster.lab("on", host)
    assert ran.code not in (0, -9), ran.output[-5000:]
    # A lost connection is a failure of the task where an action plugin of Ansible's own catches it.
    wrong = {result.host for result in ran.results if result.state in ("unreachable", "fails")}
    # After a host that became unreachable Ansible goes on with later plays; verify is the last, and says on the control
    # node that Kubespray did not finish.
    assert wrong - {"localhost"} == {host}, failures(ran)
    assert re.search(rf"\nWHERE IT FAILED\n(  .+\n)*  {host} +(unreachable|failed) at ", ran.output)
    return command_to_go_on(ran.output)


def assert_ends_ready(cluster: LabCluster, command: list[str]) -> None:
    """The command ends with Ready nodes and nothing that verify has against them."""
    ran = cluster.run(*command)
    assert ran.code == 0, failures(ran)
    ran = _with_configuration_loaded(cluster, ran)
    count = len(cluster.hosts)
    hosts = f"{count} of {count} host{'' if count == 1 else 's'}"
    assert f"VERIFY: {hosts} without findings." in ran.output
    assert_hosts(cluster)
    assert_ready(cluster)


def _with_configuration_loaded(cluster, ran):
    """A kill can fall between Kubespray's edit of kube-proxy's ConfigMap and its restart of the pods."""
    _before, found, advice = ran.output.partition("kube-proxy (ConfigMap kube-proxy)")
    if not found:
        return ran
    applied = carry_out(cluster, printed(advice)[0].line)
    connections = "sudo ss -Htnp dst 127.0.0.1:6443"
    for host in cluster.hosts:
        assert "kube-proxy" in cluster.said(host, connections)
    return applied


def failures(ran: Ran) -> str:
    """What failed, for a person who reads why a test did."""
    found = [f"{each.host}: {each.task}" for each in ran.results if each.state == "fails"]
    return "\n".join([*found, ran.output[-5000:]])


START = list(DEPLOY)

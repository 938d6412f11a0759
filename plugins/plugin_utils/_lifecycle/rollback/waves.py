# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Split a Kubespray run into waves of hosts, so that a bad setting reaches only one host at first."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import zip_longest

from ..playbooks import InWaves

_GROWTH = 4


def split(
    run: InWaves, control_plane: Sequence[str], etcd: Sequence[str], one_by_one: bool = False
) -> list[list[str]]:
    """Return the hosts of each wave.

    A wave has at most one control plane or etcd host. Workers go first, in waves of 1, 4, 16 and so on. The first
    control plane host goes last: kubeconfigs point at it, and Kubespray changes the cluster's objects from there.
    `etcd` has the members that the run may restart.
    """
    chosen = {*run.hosts}
    servers = [
        [host] for host in reversed(control_plane) if host in chosen or run.control_plane_first
    ]
    members = [[host] for host in etcd if host in chosen and host not in control_plane]
    workers = [host for host in run.hosts if host not in {*control_plane, *etcd}]
    first, *rest = [*_growing(workers, 1 if one_by_one else _GROWTH)] or [[]]
    if run.control_plane_first:
        # Change the control plane first, because nodes may depend on the change, such as a new name in its certificate.
        waves = [*servers, first, *members, *rest]
    elif one_by_one:
        waves = [first, *rest, *members, *servers]
    else:
        # Change one worker alone. After that, each control plane or etcd host can share its wave with a group of
        # workers.
        pairs = zip_longest(reversed([*members, *servers]), reversed(rest), fillvalue=list[str]())
        waves = [first, *reversed([[*core, *others] for core, others in pairs])]
    return [each for each in waves if each]


def _growing(hosts: Sequence[str], factor: int) -> Iterator[list[str]]:
    start, size = 0, 1
    while start < len(hosts):
        yield [*hosts[start : start + size]]
        start, size = start + size, size * factor

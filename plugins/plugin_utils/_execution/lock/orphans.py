# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Wait for the commands that an interrupted run has left running on a host, such as kubeadm."""

from __future__ import annotations

import re
import time
from collections.abc import Callable
from typing import NamedTuple

# Wait slightly longer than the 600 s after which Kubespray times out a kubeadm command.
WAIT_SECONDS, _POLL_SECONDS = 660, 3
# Lists all processes, with a flag for those that are Ansible tasks. The arguments are matched on the host and not
# printed, because they can contain secrets. The "python && sleep 0" pattern matches a pipelined module.
_LIST = (
    'echo; ps -ww -e -o pid= -o ppid= -o etimes= -o comm= -o args= | awk \'{print "k8n", $1, $2, $3, '
    "/BECOME-SUCCES[S]|Ansiball[Z]|async_wrappe[r]|python[0-9.]* && slee[p] 0/, $4}'"
)
_LINE = re.compile(r"^k8n (\d{1,9}) (\d{1,9}) (\d{1,12}) ([01]) ([\w.-]{1,16})\r?$", re.MULTILINE)
# Wrapper processes are not waited for: they may wait forever for input from a control node that has lost power.
_WRAPPER = re.compile(r"(?:ba|da|c|tc|z)?sh|ssh|su|sudo|timeout|(?:platform-)?python[\d.]*")


class _Process(NamedTuple):
    parent: int
    age: int
    is_task: bool
    name: str


def find(output: str, seconds: float) -> dict[int, str]:
    """Return {pid: name} for the commands of Ansible tasks that started within the last `seconds`."""
    found = {
        int(pid): _Process(int(parent), int(age), task == "1", name)
        for pid, parent, age, task, name in _LINE.findall(output)
        if int(age) <= seconds
    }
    tasks = {pid for pid, each in found.items() if each.is_task or each.name == "kubeadm"}
    for _level in range(10):
        tasks |= {pid for pid, each in found.items() if each.parent in tasks}
    return {
        pid: found[pid].name for pid in sorted(tasks) if not _WRAPPER.fullmatch(found[pid].name)
    }


def wait(
    execute: Callable[[str], str], since: float, waiting: Callable[[dict[int, str]], None]
) -> dict[int, str]:
    """Wait for the commands started after the time `since`, and return those that still run at the deadline.

    `since` is when the interrupted run began. Raises HostError.
    """
    deadline = time.monotonic() + WAIT_SECONDS
    if running := find(execute(_LIST), time.time() - since):
        waiting(running)
    while running and time.monotonic() < deadline:
        time.sleep(_POLL_SECONDS)
        running = find(execute(_LIST), time.time() - since)
    return running

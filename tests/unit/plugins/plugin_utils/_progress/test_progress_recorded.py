# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that compare the estimated task total with the final one, using a recorded first installation.

RECORDED is the callback's output to a file in `make demo`, with three hosts and Kubespray v2.31.0. Each total in it is
the number of tasks known at that moment.
"""

from __future__ import annotations

import re
from typing import NamedTuple

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.count import Count
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.included import INCLUDED

RECORDED = """\
PLAY 1 of 32: Kubespray and this command line  1/753  0:00
PLAY 2 of 32: The inventory  2/753  0:00
PLAY 4 of 32: Preflight, before prepare fixes what it can  5/753  0:00
PLAY 6 of 32: Prepare the hosts  17/754  0:05
PLAY 7 of 32: The inventory  48/778  0:18
PLAY 9 of 32: Preflight  51/778  0:18
PLAY 10 of 32: Kubespray and this command line  60/778  0:23
PLAY 12 of 32: What Kubespray's own checks would see  62/778  0:24
PLAY 13 of 32: Kubespray's own checks stay on, unless every failing one is waived  67/778  0:45
PLAY 14 of 32: What an earlier run has left unfinished  68/778  0:45
PLAY 15 of 32: Check Ansible version  72/778  0:46
PLAY 16 of 32: Inventory setup and validation  75/778  0:46
PLAY 18 of 32: Bootstrap hosts for Ansible  105/778  0:48
PLAY 19 of 32: Gather facts  124/784  1:01
PLAY 20 of 32: Prepare for etcd install  130/784  1:06
172/784 | 1:37
208/784 | 2:07
260/785 | 2:37
313/801 | 3:07
326/814 | 3:37
341/829 | 4:07
353/841 | 4:37
363/851 | 5:08
373/861 | 5:38
391/870 | 6:08
418/896 | 6:38
502/980 | 7:08
590/1068 | 7:38
698/1176 | 8:08
PLAY 21 of 32: Add worker nodes to the etcd play if needed  745/1223  8:29
PLAY 22 of 32: Install etcd  747/1223  8:31
768/1239 | 9:01
770/1241 | 9:31
784/1253 | 10:01
808/1272 | 10:36
814/1277 | 11:06
826/1286 | 11:36
PLAY 23 of 32: Install Kubernetes nodes  842/1297  12:06
882/1297 | 12:37
PLAY 24 of 32: Install the control plane  885/1298  12:45
962/1309 | 13:16
PLAY 25 of 32: Invoke kubeadm and install a CNI  969/1309  13:25
1015/1311 | 13:56
PLAY 27 of 32: Patch Kubernetes for Windows  1028/1317  14:25
PLAY 28 of 32: Install Kubernetes apps  1033/1317  14:28
PLAY 29 of 32: Apply resolv.conf changes now that cluster DNS is up  1209/1317  14:54
1274/1317 | 15:25
PLAY 31 of 32: What the hosts say of the cluster  1309/1318  15:44
PLAY 32 of 32: The cluster is what the inventory says  1311/1318  15:54
1318/1318 | 15:56
"""
_LINE = re.compile(
    r"(?:PLAY \d+ of \d+: (?P<play>.+)  )?(?P<done>\d+)/(?P<known>\d+) (?:\|)? ?(?P<time>[\d:]+)"
)


class Moment(NamedTuple):
    """One line of RECORDED. `play` is the name of the play that starts there, if any."""

    play: str
    done: int
    known: int
    seconds: int


def moments() -> list[Moment]:
    found = []
    for line in RECORDED.splitlines():
        match = _LINE.match(line)
        assert match, line
        minutes, seconds = match["time"].split(":")
        found.append(
            Moment(
                match["play"] or "",
                int(match["done"]),
                int(match["known"]),
                60 * int(minutes) + int(seconds),
            )
        )
    return found


def replayed(included: dict[str, int], earlier: Count | None = None) -> tuple[list[int], Count]:
    """Replay the recording through a Count, and return the total at each moment and the final Count.

    `included` maps a play's name to its expected number of included tasks. `earlier` is the Count of a previous run.
    """
    recorded = moments()
    starts = [moment for moment in recorded if moment.play]
    plays = []
    for start, following in zip(starts, [*starts[1:], recorded[-1]], strict=True):
        size = following.done - start.done + (following is recorded[-1])
        foreseen = size - (following.known - start.known)
        plays.append((start.play + str(start.done), frozenset(map(str, range(foreseen)))))
    count = Count(plays)
    count.likely = {index: included.get(start.play, 0) for index, start in enumerate(starts)}
    if earlier:
        count.likely = earlier.more
    found = []
    foreseen = 0
    known = sum(len(tasks) for _identity, tasks in plays)
    for moment in recorded:
        if moment.play:
            count.play_started(moment.play + str(moment.done))
            foreseen = 0
        while known + sum(count.more.values()) < moment.known:
            count.task_started(f"included {sum(count.more.values())}")
        while count.done < moment.done:
            count.task_started(str(foreseen))
            foreseen += 1
        # Allow a small difference: handlers are not counted, so a play that starts with one begins a task earlier than
        # its recorded line shows.
        assert abs(count.done - moment.done) <= 2, moment
        found.append(count.total)
    assert abs(count.total - recorded[-1].known) <= 2
    return found, count


def worst(totals: list[int]) -> float:
    """Return the largest relative error of the total after the first minute."""
    end = moments()[-1].known
    seen = zip(moments(), totals, strict=True)
    return max(abs(total - end) / end for moment, total in seen if moment.seconds >= 60)


def test_estimated_task_total_of_a_first_run_is_within_five_percent_after_a_minute() -> None:
    assert worst(replayed({})[0]) > 0.4
    assert worst(replayed(INCLUDED)[0]) < 0.05


@pytest.mark.parametrize("share", [0.6, 1.4])
def test_estimated_task_total_is_within_20_percent_if_include_counts_are_40_percent_off(
    share: float,
) -> None:
    included = {play: round(share * number) for play, number in INCLUDED.items()}
    assert worst(replayed(included)[0]) < 0.2


def test_task_total_is_exact_from_the_start_if_a_previous_run_was_recorded() -> None:
    _totals, first = replayed(INCLUDED)
    assert set(replayed({}, first)[0]) == {first.total}

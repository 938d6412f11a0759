# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Time the real Kubespray under different Ansible settings, on hosts that are already converged.

It runs the installed Kubespray's cluster.yml up to and including the etcd play, with these settings: (a) no
ansible.cfg, (b) Kubespray's own ansible.cfg, (c) a real user's ansible.cfg, (d) the one that k8n.cluster.init writes,
and (e) init's with an earlier commit of this collection. Run as root; see tests/bench/README.md.
"""

from __future__ import annotations

import argparse
import os
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, nullcontext
from pathlib import Path
from typing import NamedTuple

import page
from runs import ROOT, Bench, Cost, set_up

# Import `runs` first: it adds tests/e2e to sys.path, which the imports below need.
# isort: split
import _closed
import _place
import _release
from _cluster import LabCluster

DELAY = [sys.executable, str(ROOT / "tests" / "lab" / "delay.py")]


class Place(NamedTuple):
    """A set of hosts: their number, their network, and the added round-trip time in milliseconds."""

    hosts: int
    network: str
    milliseconds: int = 0

    def addresses(self) -> list[str]:
        return [f"{self.network}.{number}" for number in range(11, 11 + self.hosts)]


PLACES = {
    "near": Place(3, "10.121.1"),
    "far": Place(3, "10.121.1", 50),
    "many": Place(20, "10.122.1"),
    "many-far": Place(20, "10.122.1", 50),
}
SETTINGS = {
    "a": "no ansible.cfg",
    "b": "Kubespray's own ansible.cfg",
    "c": "a real user's ansible.cfg",
    "d": "k8n.cluster.init's ansible.cfg",
    "e": "(d) as of 2026-11-30",
}


def main(places: Sequence[str], settings: Sequence[str], rounds: int, release: str) -> int:
    """Print a table of measurements for each set of hosts named in `places`.

    If `release` is set, use that Kubespray release instead of the installed one.
    """
    kubespray = set_up()
    if release and (why := _release.missing(release)):
        sys.exit(why)
    # Entries of PLACES with the same network differ only in latency, so boot their hosts only once.
    for network in dict.fromkeys(PLACES[name].network for name in places):
        its = [PLACES[name] for name in places if PLACES[name].network == network]
        with ExitStack() as stack:
            folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="k8n-")))
            first, *_others = its
            hosts = LabCluster(folder, f"bench-{first.hosts}", first.addresses())
            if release:
                cluster = _closed.cluster_of(release, stack, print, kubespray, hosts, {})
            else:
                cluster = _closed.cluster(stack, _place.make(print), kubespray, hosts, {})
            bench = Bench(cluster, folder, kubespray, release)
            bench.converge()
            for place in its:
                with far_away(place) if place.milliseconds else nullcontext():
                    report(place, bench.versions(), bench.measure(settings, rounds))
    return 0


@contextmanager
def far_away(place: Place) -> Iterator[None]:
    """Add `place.milliseconds` of round-trip time to SSH connections to the hosts during the block."""
    process = subprocess.Popen(
        [*DELAY, f"{place.network}.0/24", str(place.milliseconds)], stdout=subprocess.PIPE
    )
    assert process.stdout
    process.stdout.readline()
    try:
        yield
    finally:
        process.terminate()
        process.wait()


def report(place: Place, versions: tuple[str, str], costs: Mapping[str, Sequence[Cost]]) -> None:
    """Print the median times of each ansible.cfg variant, relative to Kubespray's own (variant "b").

    If "b" was not measured, the first variant is the baseline. If both "b" and init's variant "d" were measured, also
    write them to .cache/bench.md.
    """
    core, kubespray = versions
    far = f"{place.milliseconds} ms away" if place.milliseconds else "near"
    hosts = f"{place.hosts}, {far}"
    print(f"\nhosts: {hosts}; Kubespray {kubespray}, ansible-core {core}, {os.cpu_count()} cores")
    medians: dict[str, page.Median] = {}
    base = costs.get("b") or next(iter(costs.values()))
    wall = statistics.median(cost.wall for cost in base)
    print(
        f"{'':<34} {'wall s':>7} {'from':>6} {'to':>6} {'ratio':>5} {'CPU s':>6}  tasks ok changed skipped; all skip"
    )
    for each, its in costs.items():
        walls = [cost.wall for cost in its]
        median = statistics.median(walls)
        cpu = statistics.median(cost.cpu for cost in its)
        medians[each] = page.Median(median, cpu)
        count = its[-1].counted
        skipping = statistics.median(cost.counted["skipping_seconds"] for cost in its)
        print(
            f"({each}) {SETTINGS[each]:<30} {median:7.1f} {min(walls):6.1f} {max(walls):6.1f} {median / wall:5.2f}"
            f" {cpu:6.1f}  {count['tasks']} {count['ok']} {count['changed']} {count['skipped']};"
            f" {count['skipped_everywhere']}, {skipping:.1f}",
            flush=True,
        )
    if {"b", "d"} <= set(medians):
        page.write(core, hosts, kubespray, len(costs["d"]), medians)


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("places", nargs="*", default=list(PLACES), help=", ".join(PLACES))
    parser.add_argument("--only", default="abcd", help="the settings to measure")
    parser.add_argument("--rounds", type=int, default=3, help="runs of each")
    parser.add_argument("--release", default="", help="another Kubespray, by its tag or branch")
    return parser.parse_args()


if __name__ == "__main__":
    given = arguments()
    sys.exit(main(given.places, list(given.only), given.rounds, given.release))

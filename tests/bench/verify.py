# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measure the cost of verify's workload test, which sends traffic between test pods.

It always counts the network probes and the control node's memory for 30 and 300 simulated nodes. If the cluster of
`make demo` is up, it also compares verify's wall time with that at the commit BASELINE.
"""

from __future__ import annotations

import os
import statistics
import subprocess
import sys
import tempfile
import time
import tracemalloc
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [
    str(ROOT / "tests/sessions"),
    str(ROOT / "tests/unit/plugins/plugin_utils/_checks/deployed"),
]
DEMO = ROOT / ".demo"
# The commit of this collection's last release in which verify did not start test pods yet.
BASELINE = "80658399"
TARGET, ROUNDS = 3.0, 5


def simulated(nodes: int) -> tuple[int, int]:
    """Simulate verify's workload test on `nodes` nodes. Return the number of network probes and the peak bytes."""
    from simulated_workload import Simulation, cluster_of

    test = Simulation(cluster_of(nodes))
    tracemalloc.start()
    assert test.verify() == {}
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    return len(test.workload.probes), peak


def timed(collections: str, expected: str) -> float:
    """Return the seconds of one verify run on the demo cluster. Exit unless its output contains `expected`."""
    command = [str(Path(sys.executable).parent / "ansible-playbook"), "k8n.cluster.verify", "-b"]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": collections}
    started = time.monotonic()
    done = subprocess.run(
        command, cwd=DEMO, env=environment, capture_output=True, text=True, check=False
    )
    if done.returncode or expected not in done.stdout:
        sys.exit(done.stdout[-3000:] + done.stderr[-1000:])
    return time.monotonic() - started


def live(collections: str) -> float:
    """Run verify alternately from the commit BASELINE and from this checkout, and return the ratio of the medians.

    The first round only opens the SSH connections, and is not counted.
    """
    from _environment import this_collection_at

    with tempfile.TemporaryDirectory() as folder:
        old = this_collection_at(BASELINE, Path(folder))
        rounds = [
            (
                timed(f"{old}{os.pathsep}{collections}", "VERIFY:"),
                timed(collections, "Workload test passed"),
            )
            for _round in range(ROUNDS + 1)
        ]
    before, now = map(statistics.median, zip(*rounds[1:]))
    print(f"verify at {BASELINE} (baseline)   {before:5.1f} s")
    print(
        f"verify with the workload test   {now:5.1f} s, ratio {now / before:.2f} (at most {TARGET:g})"
    )
    return now / before


def main() -> None:
    from _environment import COLLECTIONS_PATH, this_collection_alone

    sys.path.insert(0, str(this_collection_alone()))
    for nodes in (30, 300):
        probes, peak = simulated(nodes)
        print(
            f"{nodes:3} simulated nodes: {probes / nodes:.1f} probes and {peak / nodes / 1024:.1f} KiB per node"
        )
    if not (DEMO / "kubectl").exists():
        print("Wall time not measured: it needs the cluster of `make demo`.")
    elif live(COLLECTIONS_PATH) > TARGET:
        sys.exit(1)


if __name__ == "__main__":
    main()

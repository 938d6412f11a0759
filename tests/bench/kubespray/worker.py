# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How long one more worker takes by apply, against facts.yml and scale.yml under Kubespray's own ansible.cfg.

As root; see tests/bench/README.md.
"""

from __future__ import annotations

import tempfile
from contextlib import ExitStack
from pathlib import Path

from runs import Bench, set_up

# runs has put tests/e2e on the path.
# isort: split
import _closed
import _measured
import _place
from _cluster import APPLY, DEPLOY, PLAN, LabCluster, well
from _kubernetes import assert_ready

ADDRESSES = ["10.123.1.11", "10.123.1.12", "10.123.1.13"]


def main() -> None:
    """Deploy one host, add a new one in each way, and print the seconds."""
    kubespray = set_up()
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="k8n-")))
        hosts = LabCluster(folder, "bench-worker", ADDRESSES)
        cluster = _closed.cluster(stack, _place.make(print), kubespray, hosts, {})
        bench = Bench(cluster, folder, kubespray)
        cluster.listed(ADDRESSES[:1])
        well(cluster.run(*DEPLOY))

        cluster.listed(ADDRESSES[:2])
        well(cluster.run(*PLAN))
        applied = cluster.run(*APPLY)
        well(applied)
        for play, seconds in _measured.plays(applied).items():
            print(f"{seconds:5} s  {play}")

        cluster.listed(ADDRESSES)
        limit = ["--limit", [*cluster.hosts][-1]]
        # Not counted: by hand somebody has made the host fit before.
        bench.run("d", ["k8n.cluster.prepare", *limit])
        runs = (["kubernetes_sigs.kubespray.facts"], ["kubernetes_sigs.kubespray.scale", *limit])
        by_hand = sum(bench.run("b", ["-b", *run]).wall for run in runs)
        assert_ready(cluster)

        well(cluster.run("ansible-playbook", "k8n.cluster.adopt", "-b"))
        nothing = cluster.run(*APPLY)
        assert "PLAN: nothing to do." in well(nothing)
    print(f"apply with nothing to do, three hosts: {nothing.seconds:.1f} s")
    print(
        f"by hand {by_hand:.0f} s : apply {applied.seconds:.0f} s = {by_hand / applied.seconds:.2f}"
    )


if __name__ == "__main__":
    main()

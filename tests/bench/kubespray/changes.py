# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Time a deployment and several changes on three hosts, and compare them with plain Kubespray.

This collection's times include its checks, and Kubespray uses its own ansible.cfg. Run as root; see
tests/bench/README.md.
"""

from __future__ import annotations

import shutil
import sys
import tempfile
import time
from contextlib import ExitStack
from functools import partial
from pathlib import Path

from runs import PLAYBOOK, Bench, set_up

# Import `runs` first: it adds tests/e2e to sys.path, which the imports below need.
# isort: split
import _closed
import _measured
import _place
from _cluster import ADOPT, APPLY, DEPLOY, PLAN, LabCluster, well
from _kubernetes import assert_ready
from stages.rollback import AUDIT_POLICY, ONE_LOG_FILE

ADDRESSES = [f"10.123.1.{last}" for last in range(11, 16)]
# The initial cluster. The other two addresses join later as workers.
CLUSTER = ADDRESSES[:3]
# The seconds of each successful change of a setting, by component.
SUCCEEDED: dict[str, float] = {}
COLLECTION = "Collect the cluster state from the hosts"


def timed(bench: Bench, *command: str) -> float:
    """Run one of our commands over new connections. Print the seconds by play and by kind, and return the total."""
    bench.disconnect()
    ran = bench.cluster.run(*command)
    well(ran)
    bench.disconnect()
    for play, seconds in _measured.plays(ran).items():
        print(f"{seconds:5} s  {play}", flush=True)
    print(_measured.split(ran), flush=True)
    return ran.seconds


def applied(bench: Bench) -> float:
    """Run plan, then time apply. apply plans again, so its time includes one plan."""
    assert "PLAN: 1 step." in well(bench.cluster.run(*PLAN))
    return timed(bench, *APPLY)


def worker(bench: Bench) -> tuple[float, float]:
    cluster = bench.cluster
    cluster.listed(ADDRESSES[:-1])
    ours = applied(bench)
    cluster.listed(ADDRESSES)
    limit = ["--limit", [*cluster.hosts][-1]]
    # Prepare the new host outside the measurement, because plain Kubespray expects a host that is already prepared.
    bench.run("d", ["k8n.cluster.prepare", *limit])
    runs = (["kubernetes_sigs.kubespray.facts"], ["kubernetes_sigs.kubespray.scale", *limit])
    baseline = sum(bench.run("b", ["-b", *run]).wall for run in runs)
    assert_ready(cluster)
    return ours, baseline


def control_plane_setting(bench: Bench) -> tuple[float, float]:
    cluster = bench.cluster
    settings = cluster.directory / "group_vars" / "k8s_cluster" / "zz-bench-api.yml"
    first = next(iter(cluster.hosts))
    settings.write_text("event_ttl_duration: 2h\n", encoding="utf-8")
    ours = SUCCEEDED["control plane"] = applied(bench)
    assert "--event-ttl=2h" in cluster.said(first, "pgrep -a kube-apiserver")
    settings.write_text("event_ttl_duration: 3h\n", encoding="utf-8")
    baseline = bench.run("b", ["-b", PLAYBOOK, "-e", '{"upgrade_cluster_setup": true}']).wall
    assert "--event-ttl=3h" in cluster.said(first, "pgrep -a kube-apiserver")
    well(cluster.run(*ADOPT))
    return ours, baseline


def first_deployment(bench: Bench) -> tuple[float, float]:
    cluster = bench.cluster
    cluster.listed(CLUSTER)
    bench.run("d", ["k8n.cluster.prepare"])
    began = time.monotonic()
    bench.run("b", ["-b", PLAYBOOK])
    assert_ready(cluster)
    baseline = time.monotonic() - began
    for host in cluster.hosts:
        cluster.reinstall(host)
    shutil.copyfile(cluster.state / "known_hosts", cluster.directory / "known_hosts")
    ours = timed(bench, *DEPLOY)
    assert_ready(cluster)
    return ours, baseline


def unchanged(bench: Bench) -> tuple[float, float]:
    ours = timed(bench, "ansible-playbook", "k8n.cluster.converge")
    assert "nothing changed" in bench.cluster.outputs[-1]
    baseline = bench.run("b", ["-b", PLAYBOOK]).wall
    well(bench.cluster.run(*ADOPT))
    return ours, baseline


def kubelet_setting(bench: Bench) -> tuple[float, float]:
    settings = bench.cluster.directory / "group_vars" / "k8s_cluster" / "zz-bench.yml"
    settings.write_text("kubelet_max_pods: 99\n", encoding="utf-8")
    ours = SUCCEEDED["kubelet"] = applied(bench)
    assert_max_pods(bench.cluster, 99)
    settings.write_text("kubelet_max_pods: 98\n", encoding="utf-8")
    baseline = bench.run("b", ["-b", PLAYBOOK, "--tags", "download,facts,node"]).wall
    assert_max_pods(bench.cluster, 98)
    well(bench.cluster.run(*ADOPT))
    return ours, baseline


def failed_setting(component: str, variables: dict, bench: Bench) -> tuple[float, float]:
    """The baseline is the successful change of the same component, earlier in this run."""
    if component not in SUCCEEDED:
        sys.exit(f"This operation needs its baseline. Select both with: '{component} setting'")
    bench.cluster.set_variables(**variables)
    well(bench.cluster.run(*PLAN))
    bench.disconnect()
    ran = bench.cluster.run(*APPLY)
    assert "ROLLED BACK." in ran.output, ran.output[-5000:]
    bench.cluster.set_variables(**dict.fromkeys(variables))
    return ran.seconds, SUCCEEDED[component]


def planning(bench: Bench) -> tuple[float, float]:
    """Return the seconds of a whole plan run and, as the baseline, of its part that collects the hosts' state."""
    bench.cluster.set_variables(kubelet_logfiles_max_nr=6)
    bench.disconnect()
    began = time.time()
    ran = bench.cluster.run(*PLAN)
    assert "PLAN: 1 step." in well(ran)
    bench.cluster.set_variables(kubelet_logfiles_max_nr=None)
    return ran.seconds, max(each.at for each in ran.results if each.play == COLLECTION) - began


def compiled_modules(bench: Bench) -> tuple[float, float]:
    """Return the seconds of a part of cluster.yml and, as the baseline, of the same without that callback."""
    seconds = []
    for enabled in ("true", "false"):
        bench.environment["K8N_COMPILED_MODULES"] = enabled
        seconds.append(bench.run("d", ["-b", PLAYBOOK, "--tags", "preinstall"]).wall)
    del bench.environment["K8N_COMPILED_MODULES"]
    return seconds[0], seconds[1]


def assert_max_pods(cluster: LabCluster, count: int) -> None:
    for host in cluster.hosts:
        cluster.said(host, f"sudo grep -x 'maxPods: {count}' /etc/kubernetes/kubelet-config.yaml")


# The operations to time, as (name, function, highest allowed ratio to the baseline). Each starts from the cluster that
# the previous one leaves.
OPERATIONS = (
    ("first deployment", first_deployment, 0.5),
    ("an unchanged cluster", unchanged, 0.05),
    ("one control plane setting", control_plane_setting, 0.35),
    ("a failed control plane setting", partial(failed_setting, "control plane", AUDIT_POLICY), 1.2),
    ("one kubelet setting", kubelet_setting, 0.6),
    ("a failed kubelet setting", partial(failed_setting, "kubelet", ONE_LOG_FILE), 1.2),
    ("planning", planning, 2),
    ("the callback compiled_modules", compiled_modules, 0.95),
    ("one more worker", worker, 0.5),
)


def main() -> int:
    """Time the selected operations and print a table. Return 1 if one exceeds its target ratio."""
    chosen = [each for each in OPERATIONS if any(word in each[0] for word in sys.argv[1:] or [""])]
    if not chosen:
        sys.exit(f"No such operation. Choose from: {', '.join(each[0] for each in OPERATIONS)}")
    kubespray = set_up()
    rows = ["| operation | seconds | baseline | ratio | target |", "|---|---|---|---|---|"]
    missed = []
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="k8n-")))
        hosts = LabCluster(folder, "bench-changes", ADDRESSES)
        cluster = _closed.cluster(stack, _place.make(print), kubespray, hosts, {})
        bench = Bench(cluster, folder, kubespray, whole=True)
        if OPERATIONS[0] not in chosen:
            cluster.listed(CLUSTER)
            well(cluster.run(*DEPLOY))
        for name, measure, target in chosen:
            ours, baseline = measure(bench)
            rows.append(
                f"| {name} | {ours:.0f} | {baseline:.0f} | {ours / baseline:.2f} | {target} |"
            )
            print(rows[-1], flush=True)
            if ours / baseline > target:
                missed.append(name)
    print("", *rows, *(f"Target missed: {name}" for name in missed), sep="\n")
    return int(bool(missed))


if __name__ == "__main__":
    sys.exit(main())

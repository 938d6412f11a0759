# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Time a Kubernetes upgrade of four hosts that is interrupted and resumed, compared with plain Kubespray.

Run as root; see tests/bench/README.md.
"""

from __future__ import annotations

import sys
import time
from functools import partial

from runs import kubesprays_config, set_up

# Import `runs` first: it adds tests/e2e to sys.path, which the imports below need.
# isort: split
import _default
import _measured
from _cluster import APPLY, PLAN, Watch, kill, well
from _life import Life, Stage, living
from _release import collection
from stages import upgrades

FIRST = Stage(upgrades.up_with_previous_kubernetes, checkpoint=True)
# The task at which the upgrade is killed. The time until the resumed run reaches this task again counts as repeated
# work.
INTERRUPTED = "Check api is up"
BASELINE = (
    "ANSIBLE_CONFIG=~/plain.cfg ansible-playbook -i cluster.k8n.yml -b -K "
    "kubernetes_sigs.kubespray.upgrade_cluster -e '{kubeadm_ignore_preflight_errors: [CreateJob, SystemVerification]}'"
)
# A command that replaces a feature gate which the new Kubernetes version has removed. Plain Kubespray would otherwise
# start the new version with that gate.
REPLACE_GATE = (
    "kubectl -n kube-system get cm kubeadm-config kubelet-config kube-proxy -o yaml "
    f"| sed s/{upgrades.GATE}/RotateKubeletServerCertificate/ | kubectl replace -f -"
)
say = partial(print, flush=True)


def before_upgrade(life: Life):
    life.go_to(FIRST)
    cluster = life.leave()
    cluster.configure(cluster.newest_place)
    return cluster


def report(name, ran):
    """Print the time of a run by play and by kind, and for how long it kept each node cordoned."""
    cordoned, uncordoned = (
        {
            each.host: each.at
            for each in ran.results
            if each.task.endswith(task) and each.state == "passes"
        }
        for task in (": Cordon node", ": Uncordon node")
    )
    out = {
        host: round(uncordoned[host] - at) for host, at in cordoned.items() if host in uncordoned
    }
    say(f"{name}: {ran.seconds:.0f} s", _measured.split(ran), _measured.plays(ran))
    say(f"{name}, seconds out of service: {out}")


def baseline(cluster):
    cluster.said(_default.FIRST, REPLACE_GATE)
    config = kubesprays_config(collection.DEFAULT_VERSION)
    (cluster.home / "plain.cfg").write_text(config, encoding="utf-8")
    well(ran := cluster.paste(BASELINE))
    # Ansible ignores an ANSIBLE_CONFIG that it cannot find, and would use ours.
    assert "PLAY [" in ran.output, "The baseline did not run with Kubespray's ansible.cfg."
    assert upgrades.is_upgraded(cluster)
    report("baseline", ran)
    return ran.seconds


def ours(cluster):
    """Upgrade with apply, killing and resuming it once.

    Return the seconds of the whole upgrade, of its etcd step, and of the work that the resumed run repeats.
    """
    well(cluster.run(*PLAN))
    killed = cluster.run(*APPLY, watch=Watch(INTERRUPTED, kill))
    report("until the interruption", killed)
    (etcd,) = cluster.state_file("steps.json")["seconds"].values()
    began = time.time()
    well(resumed := cluster.run(*APPLY))
    assert upgrades.is_upgraded(cluster)
    report("resume", resumed)
    repeated = next(each.at for each in resumed.results if INTERRUPTED in each.task) - began
    return killed.seconds + resumed.seconds - repeated, etcd, repeated


def main():
    """Run the benchmark, and return 1 if a time target is missed."""
    set_up()
    with living(
        _default.described(say, upgrades.PREVIOUS, upgrades.UPGRADED), [FIRST], say
    ) as life:
        life.run(FIRST)
        say(f"up: {(up := life.cluster.up_seconds):.0f} s")
        plain = baseline(before_upgrade(life))
        whole, etcd, repeated = ours(before_upgrade(life))
    rows = [
        ("whole upgrade", whole, plain, 0.65),
        ("etcd step", etcd, up, 0.25),
        ("repeated work", repeated, up, 0.15),
    ]
    say("| | seconds | baseline | ratio | target |\n|---|---|---|---|---|")
    for name, seconds, base, target in rows:
        say(f"| {name} | {seconds:.0f} | {base:.0f} | {seconds / base:.2f} | {target} |")
    return int(any(seconds / base > target for _name, seconds, base, target in rows))


if __name__ == "__main__":
    sys.exit(main())

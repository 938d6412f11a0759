# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run cluster operations, such as scaling or a restore, in a seeded random order, and disrupt each with a fault."""

from __future__ import annotations

import base64
import json
import random
import shlex
import time
from collections.abc import Callable
from typing import NamedTuple

from _cluster import APPLY, DEPLOY, ETCDCTL, KILLED, SNAPSHOT, UP, VERIFY, Watch, kill, well
from _default import ADDRESSES, FIRST, SECOND, SPARE, THIRD
from _drill import follow_advice, resume_command, steps
from _invariants import verify
from _kubernetes import KUBECTL, has_restarted, items, kubectl, ready, settles
from stages import maintenance, recovery, upgrades, workers

_BOOT_SECONDS = 90
_APPROVED = ("-e", "k8n_auto_approve=true")
_KUBECONFIG = ("ansible-playbook", "k8n.cluster.kubeconfig")


class Operation(NamedTuple):
    """A playbook command that is ready to run, such as an apply or a restore.

    `points` holds regular expressions for the tasks at which a test may kill the command. `is_done` returns True if the
    command's change has taken effect.
    """

    command: tuple
    points: tuple
    is_done: Callable


def scale(cluster):
    """Add the spare worker, or remove it."""
    if SPARE in cluster.hosts:
        cluster.listed(ADDRESSES[:3])
        steps(cluster)
        points = ("Drain node", "/roles/reset/")
    else:
        workers.list_spare(cluster)
        points = ("/roles/container-engine/", "/roles/kubernetes/node-label/")
    return Operation(
        (*APPLY, "-e", f"k8n_reset={cluster.called}"),
        points,
        lambda: ready(cluster) == {*cluster.hosts},
    )


def setting(cluster):
    """Change a setting of the kubelet with site.yml, without a saved plan."""

    def capacities():
        return {int(node["status"]["capacity"]["pods"]) for node in items(cluster, "nodes")}

    wanted = max(capacities()) + 1
    cluster.set_variables(kubelet_max_pods=wanted)
    points = ("Write kubelet config file", "Record the deployed hosts")
    return Operation((*DEPLOY, *_APPROVED), points, lambda: capacities() == {wanted})


def harden(cluster):
    """Turn on the audit log with `up`. An earlier personal kubeconfig must keep working."""
    well(cluster.run(*_KUBECONFIG, "-b", "-e", "k8n_kubeconfig_user=dev"))
    personal = shlex.quote((cluster.directory / "artifacts/users/dev.conf").read_text())
    cluster.set_variables(kubernetes_audit=True)

    def is_done():
        cluster.said(
            FIRST,
            f"echo {personal} > /run/dev.conf && kubectl --kubeconfig /run/dev.conf get pods",
        )
        return "--audit-policy-file" in cluster.said(FIRST, "pgrep -a kube-apiserver")

    points = ("Write api audit policy yaml", "Record the deployed hosts")
    return Operation((*UP, "-e", "k8n_dir=.", *_APPROVED), points, is_done)


def encrypt(cluster):
    """Encrypt the Secrets of an unencrypted cluster with converge."""
    cluster.set_variables(kube_encrypt_secret_data=True)
    steps(cluster)

    def is_done():
        stored = cluster.said(FIRST, f"{ETCDCTL} get /registry/secrets/ --prefix -w json")
        values = [base64.b64decode(each["value"]) for each in json.loads(stored)["kvs"]]
        return all(each.startswith(b"k8s:enc:") for each in values)

    points = ("Write secrets for encrypting secret data at rest", "Record the deployed hosts")
    return Operation(("ansible-playbook", "k8n.cluster.converge", "-b"), points, is_done)


def renew(cluster):
    maintenance.expire_soon(cluster)
    steps(cluster)
    points = ("/playbooks/renew.yml", "/tasks/renew.yml")
    return Operation(APPLY, points, lambda: maintenance.is_renewed(cluster))


def maintain(cluster):
    """Prepare a run of the maintain playbook with a task that labels a namespace.

    The label proves that the task ran. A file would not, because the test may reinstall the host.
    """
    task = {
        "name": "Label the namespace",
        "ansible.builtin.raw": f"{KUBECTL} label namespace default maintained=yes",
        "delegate_to": FIRST,
    }
    (cluster.directory / "work.yml").write_text(json.dumps([task]))
    kubectl(cluster, "label namespace default maintained-")
    command = (
        *maintenance.MAINTAIN[:3],
        "--limit",
        THIRD,
        "-e",
        "k8n_maintain_tasks=work.yml k8n_maintain_reboot=never",
    )
    points = ("Cordon and drain the node", task["name"])
    return Operation(command, points, lambda: items(cluster, "namespaces -l maintained"))


def restore(cluster):
    # Take a new snapshot to restore from, because the deployment's snapshot does not contain the sample application.
    well(cluster.run(*SNAPSHOT))
    kubectl(cluster, "create configmap not-in-the-snapshot")
    given = f"k8n_snapshot=latest k8n_restore_cluster={cluster.called}"
    command = ("ansible-playbook", "k8n.cluster.restore", "-b", "-e", given)
    points = ("Stop all etcd members", "/tasks/ask.yml")
    return Operation(
        command, points, lambda: "not-in-the" not in kubectl(cluster, "get configmaps")
    )


def upgrade(cluster):
    cluster.configure(cluster.newest_place, upgrades.both_versions(cluster))
    steps(cluster)
    points = ("Wait for etcd up", "Record the upgraded nodes")
    return Operation(APPLY, points, lambda: upgrades.is_upgraded(cluster))


OPERATIONS = (scale, setting, harden, renew, maintain, restore)
FAULTS = ("killed run", "power loss", "power loss of all hosts", "reinstalled host")


class Turn(NamedTuple):
    """One cluster operation, such as scaling or a restore, combined with one fault from FAULTS.

    The operation is killed at the task with the index `point`, and the fault may then cut the power. With the fault
    "reinstalled host", the operation finishes first and `host` is reinstalled afterwards.
    """

    operation: Callable
    fault: str
    host: str
    point: int

    def __str__(self):
        return f"{self.operation.__name__} with {self.fault} ({self.host}, point {self.point})"

    def __call__(self, cluster):
        command, points, is_done = self.operation(cluster)
        if self.fault == "reinstalled host":
            well(cluster.run(*command))
            if self.host == FIRST:
                recovery.lose_the_control_plane_host(cluster)
            else:
                cluster.reinstall(self.host)
            follow_advice(cluster)
            assert "host_changed" not in verify(cluster, "-e", "k8n_verify_workload=false")[1]
        else:
            assert cluster.run(*command, watch=Watch(points[self.point], kill)).code in KILLED
            if self.fault != "killed run":
                hosts, since = (
                    [self.host] if self.fault == "power loss" else [*cluster.hosts],
                    time.time(),
                )
                recovery.power_cycle(cluster, hosts)
                # Wait for the pods to restart, but do not fail if they never do: the interrupted operation may have
                # stopped some components.
                settles(lambda: has_restarted(cluster, hosts, since), _BOOT_SECONDS)
            _resume(cluster)
        assert is_done()


def _resume(cluster):
    """Resume a killed run with the command that verify prints, because the killed run itself printed none."""
    output = cluster.run(*VERIFY, "-e", "k8n_verify_workload=false").output
    if command := resume_command(output):
        well(cluster.paste(command))
    else:
        follow_advice(cluster)


def play(life, say, seed, choices=OPERATIONS):
    for turn in sequence(seed, choices):
        say(f"seed {seed}: {turn}")
        life.checked(turn)


def sequence(seed, choices=OPERATIONS):
    """Return up to five Turns that `seed` fixes, with no operation twice. Five have each fault at least once."""
    chance = random.Random(seed)
    operations, faults = (
        chance.sample(each, len(each)) for each in (choices, (*FAULTS, chance.choice(FAULTS)))
    )
    return [
        Turn(*each, chance.choice((FIRST, SECOND, THIRD)), chance.randrange(2))
        for each in zip(operations, faults)
    ]

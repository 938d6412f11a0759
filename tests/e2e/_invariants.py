# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks that must pass after every stage of a life cycle test, such as that the sample application kept its data."""

from __future__ import annotations

import io
import json
import re
import shlex
import subprocess
import tarfile
from contextlib import contextmanager
from functools import partial

import _application
from _background import repeated
from _cluster import PLAN, VERIFY
from _faults import problems
from _kubernetes import apply, items, kubectl

_KEYS = "/etc/ssl/etcd/ssl/ca*.pem /etc/kubernetes/ssl/{*ca.*,sa.*,secrets_encryption.yaml}"
# Maps each kind of loss to a regular expression for the warning that a playbook prints before it causes that loss. The
# warnings have no machine-readable form.
_ANNOUNCED = {
    "volume": r"installs [^.]*{host}[^.]*\. Node objects are kept; local volumes are not restored"
    r"|Persistent volumes are not restored\. The control plane is rebuilt on [^.]*{host}",
    "kubeconfig": "existing kubeconfig files and service account tokens stop working"
    "|Copies of admin.conf keep the old address",
    "downtime": "all containers restart|Newer pods are stopped|RESET: the whole cluster",
}


def remember(cluster, only=None):
    """Save the sample application's state and the kubeconfig, for comparison after later stages.

    If `only` is given, update just the entries that it names. The data is stored in the lab's state directory, which
    every checkpoint includes.
    """
    now = {
        **_application.state(cluster),
        "kubeconfig": (cluster.directory / "artifacts/admin.conf").read_text(),
    }
    kept = (
        now
        if only is None
        else {**_baseline(cluster), **{name: now[name] for name in only if name in now}}
    )
    (cluster.state / "application.json").write_text(json.dumps(kept))


def _baseline(cluster):
    return json.loads((cluster.state / "application.json").read_text())


def verify(cluster, *options):
    """Run verify, and return the run and the check ids of its findings."""
    report = cluster.directory / "reports/verify.json"
    report.unlink(missing_ok=True)
    ran = cluster.run(*VERIFY, "-e", "k8n_report_dir=reports", *options)
    assert report.exists(), ran.output[-5000:]
    return ran, {each.check for each in problems(json.loads(report.read_text()))}


@contextmanager
def violations(cluster):
    """Yield a dictionary that, after the block, maps each violated invariant to its evidence."""
    found, power_losses = {}, cluster.power_losses
    cluster.outputs.clear()
    with repeated(partial(_application.outage, cluster)) as outages:
        yield found
    printed = " ".join("".join(cluster.outputs).split())
    broken = {
        **_of_application(cluster),
        **_of_cluster(cluster),
        "snapshot": _snapshot_lacks(cluster),
    }
    # Ignore downtime during a stage that cut a host's power, because no playbook can warn of that. The application must
    # still respond after the stage.
    broken["downtime"] = [*filter(None, outages)] if cluster.power_losses == power_losses else []
    broken["service"] = _application.outage(cluster)
    host = _application.volume_host(cluster)
    announced = [
        name for name, text in _ANNOUNCED.items() if re.search(text.format(host=host), printed)
    ]
    if announced:
        remember(cluster, announced)
    found.update((name, why) for name, why in broken.items() if why and name not in announced)


def _of_application(cluster):
    # Apply the application's manifest again, as a deployment pipeline would. That must not empty the application's
    # Secret.
    apply(cluster, _application.manifest(cluster))
    before = _baseline(cluster)
    found = {
        name: now != before[name] and (before[name], now)
        for name, now in _application.state(cluster).items()
    }
    read = f"echo {shlex.quote(before['kubeconfig'])} > ~/first.conf && kubectl --kubeconfig ~/first.conf get nodes"
    done = cluster.on_host(cluster.groups()["kube_control_plane"][0], read)
    return {**found, "kubeconfig": done.returncode and done.stderr[-300:]}


def _of_cluster(cluster):
    locks = [
        cluster.said(host, "find /tmp -maxdepth 1 -name '*k8n-lock.*'") for host in cluster.hosts
    ]
    verified, findings = verify(cluster)
    planned = cluster.run(*PLAN)
    return {
        "verify": (verified.code or "snapshot_cannot_rebuild" in findings)
        and verified.output[-4000:],
        "plan": (planned.code or cluster.state_file("plan.json")["steps"])
        and planned.output[-4000:],
        "cordon": [
            each["metadata"]["name"]
            for each in items(cluster, "nodes")
            if each["spec"].get("unschedulable")
        ],
        "lock": "".join(locks),
    }


def _snapshot_lacks(cluster):
    """Return the parts of the live cluster's state that the newest snapshot lacks.

    This reads the snapshot archive directly, instead of trusting verify's snapshot check.
    """
    newest = max((cluster.directory / ".k8n/snapshots").glob("*.tar.gz*"))
    content = (
        subprocess.check_output(["age", "-d", "-i", cluster.age_key, newest])
        if newest.suffix == ".age"
        else newest.read_bytes()
    )
    with tarfile.open(fileobj=io.BytesIO(content)) as tar:
        manifest = json.load(tar.extractfile("manifest.json"))
        recorded = json.load(tar.extractfile("cluster-directory/.k8n/deployed.json"))
    sums = cluster.said(
        cluster.groups()["kube_control_plane"][0], f"sudo bash -c 'sha256sum {_KEYS}; true'"
    )
    assert "sa.key" in sums
    lacks = [
        path
        for digest, path in map(str.split, sums.splitlines())
        if manifest["sha256"].get(path[1:]) != digest
    ]
    version = json.loads(kubectl(cluster, "get --raw /version"))["gitVersion"]
    lacks += {version} - {f"v{manifest['cluster']['kubernetes']}"}
    return [*lacks, *{each["name"] for each in recorded["hosts"]} ^ {*cluster.hosts}]

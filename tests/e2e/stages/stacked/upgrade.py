# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cluster is deployed with the previous Kubespray release, and upgraded."""

from __future__ import annotations

import os
import re
import shlex
import subprocess
import tempfile
from pathlib import Path

import _invariants
from _asked import api, ask_a_service, assert_no_request_lost, outages
from _cluster import DEPLOY, NO_DOWNLOADS, PLAN, SNAPSHOT, apply_until, assert_hosts, well
from _drill import refusals, resume_command, steps
from _environment import this_collection_alone, this_collection_at
from _fixes import printed
from _kubernetes import assert_ready, assert_web, kubectl
from _release import DEFAULT, LAST_RELEASE, REPOSITORY
from _stacked import ADDRESSES, CONTROL_PLANE, FIRST, SECOND
from _upgrade import OLD, assert_upgraded, cordoned, drained, versions

KEEP_ONE = ("-e", "k8n_snapshots_kept=1")


def deploy_previous_release(cluster):
    """Deploy with the last release of this collection and its Kubespray, then update only the collection."""
    with tempfile.TemporaryDirectory() as folder:
        collections = this_collection_at(LAST_RELEASE[1], Path(folder))
        given = (f"kubespray_version={OLD}", f"k8n_kubespray_source={REPOSITORY.resolve()}")
        _controller(cluster, collections, *given)
    cluster.update()
    cluster.layout(CONTROL_PLANE, control_plane=CONTROL_PLANE, etcd=CONTROL_PLANE)
    cluster.sets("workers", "all")
    cluster.sets("vars", NO_DOWNLOADS)
    cluster.set_variables(kube_encrypt_secret_data=True)
    well(cluster.run(*DEPLOY, "-e", "k8n_fetch_kubeconfig=true"))
    assert (
        versions(cluster)
        == {f"v{cluster.versions['kubernetes']}"}
        != {f"v{cluster.place.kubernetes}"}
    )
    assert_hosts(cluster)
    assert_ready(cluster)
    assert_web(cluster)
    kubectl(cluster, "delete daemonset,service web --cascade=foreground")
    _update_the_collection(cluster)


def _controller(cluster, collections, *variables):
    """Run the controller playbook of the collection in `collections`, in a shell without an activated cluster."""
    options = [f"-e{each}" for each in (f"k8n_dir={cluster.directory}", *variables)]
    subprocess.run(
        ["ansible-playbook", "k8n.cluster.controller", *options],
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(collections), "PYTHONPATH": ""},
        cwd=cluster.folder, stdin=subprocess.DEVNULL, check=True,
    )  # fmt: skip


def _update_the_collection(cluster):
    """Follow "Update the collection" in docs/upgrade.md. The directory keeps its Kubespray, and nothing is to do."""
    pin = cluster.directory / "kubespray.cfg"
    assert not pin.exists()
    _controller(cluster, this_collection_alone())
    well(cluster.run("ansible-playbook", "k8n.cluster.init", "-e", "k8n_dir=."))
    ran, findings = _invariants.verify(cluster)
    well(ran)
    assert "host_changed" not in findings
    assert f"release = {OLD}@" in pin.read_text()
    assert steps(cluster) == []
    assert cluster.state_file("plan-result.json")["outcome"] == "no_changes"


def upgrade(cluster):
    """Upgrade to the default Kubespray release, without a failed request to a Service.

    The upgrade is refused at first. Once it runs, it is killed while it drains the second host, and then resumed.
    """
    ask_a_service(cluster, FIRST)
    _merge_the_new_release(cluster)
    assert steps(cluster) == [("upgrade",)]
    for noise in ("OVERWRITTEN", "Not reviewed", "SUSE", "dnf", '"[]"'):
        assert noise not in cluster.outputs[-1]
    with outages(cluster, FIRST, api(ADDRESSES[:3])) as away:
        apply_until(cluster, rf'Drain node", .*"host": "{SECOND}"')
        assert cordoned(cluster) == f"node/{SECOND}"
        snapshots = {*cluster.directory.glob(".k8n/snapshots/*.tar.gz")}
        ran, findings = _invariants.verify(cluster, "-e", "k8n_verify_workload=false")
        _no_way_back(cluster)
        well(resumed := cluster.paste(f"{resume_command(ran.output)} {shlex.join(KEEP_ONE)}"))
    assert findings & {"upgrade_unfinished", "host_changed", "node_cordoned"} == {
        "upgrade_unfinished"
    }
    assert drained(resumed) == CONTROL_PLANE[1:]
    assert_upgraded(cluster, cluster.place)
    assert max(away, default=0) <= 1
    assert_no_request_lost(cluster, FIRST)
    well(cluster.run(*SNAPSHOT, *KEEP_ONE))
    assert all(each.exists() for each in snapshots)


def _merge_the_new_release(cluster):
    """Change one line of kubespray.cfg, as a pull request does. plan refuses until the release is installed."""
    well(cluster.run("ansible-playbook", "k8n.cluster.controller", "-e", "k8n_dir=."))
    assert steps(cluster) == []
    assert DEFAULT in well(cluster.run("ansible-playbook", "k8n.cluster.upgrade_path"))
    pin = cluster.directory / "kubespray.cfg"
    pin.write_text(re.sub(r"(?m)^release = .*", f"release = {DEFAULT}", pin.read_text()))
    refused = cluster.run(*PLAN)
    assert refused.code == 2
    (install,) = (each.line for each in printed(refused.output) if each.purpose == "To install it")
    well(cluster.paste(install))
    assert "ansible_core = 2.19." in pin.read_text()
    cluster.update()


def _no_way_back(cluster):
    """The previous release is refused once a control plane host runs the new Kubernetes."""
    cluster.use(OLD)
    assert cluster.place.kubernetes in str(refusals(cluster))
    deployed = cluster.run(*DEPLOY)
    assert (deployed.code, deployed.kubespray_began()) == (2, False)
    assert "upgrade_unfinished" in _invariants.verify(cluster, "-e", "k8n_verify_workload=false")[1]
    cluster.use(DEFAULT)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cluster is deployed with the previous Kubespray release, and upgraded."""

from __future__ import annotations

import shlex

import _invariants
from _asked import api, ask_a_service, assert_no_request_lost, outages
from _cluster import DEPLOY, NO_DOWNLOADS, SNAPSHOT, apply_until, assert_hosts, well
from _default import RELEASE
from _drill import refusals, resume_command, steps
from _fixes import printed
from _kubernetes import assert_ready, assert_web, kubectl
from _stacked import ADDRESSES, CONTROL_PLANE, FIRST, SECOND
from _upgrade import OLD, assert_upgraded, cordoned, drained, versions

KEEP_ONE = ("-e", "k8n_snapshots_kept=1")


def deploy_previous_release(cluster):
    cluster.use(OLD)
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


def upgrade(cluster):
    """Upgrade to the next Kubespray release, without a failed request to a Service.

    The upgrade is refused at first. Once it runs, it is killed while it drains the second host, and then resumed.
    """
    ask_a_service(cluster, FIRST)
    cluster.use(RELEASE)
    _stale_variable_and_v2_key(cluster)
    assert steps(cluster) == [("upgrade_etcd", *CONTROL_PLANE), ("upgrade",)]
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


def _stale_variable_and_v2_key(cluster):
    login = "--cacert $ETCDCTL_CACERT --cert $ETCDCTL_CERT --key $ETCDCTL_KEY"
    put = f"curl --fail {login} -X PUT -d value=x $ETCDCTL_ENDPOINTS/v2/keys/coreos.com/network"
    cluster.said(FIRST, f"sudo sh -c '. /etc/etcd.env; {put}'")
    variable, key = map(str, refusals(cluster, "-e", "ingress_nginx_enabled=true"))
    assert "ingress_nginx_enabled" in variable
    assert "coreos.com" in key
    (fix,) = (each.line for each in printed(cluster.outputs[-1]) if each.where == FIRST)
    cluster.said(FIRST, f"sudo sh -c {shlex.quote(fix)}")


def _no_way_back(cluster):
    """A rollback to the previous release is refused, because etcd 3.5 cannot use the data of 3.6."""
    cluster.use(OLD)
    assert cluster.place.versions()["etcd"] in str(refusals(cluster))
    deployed = cluster.run(*DEPLOY)
    assert (deployed.code, deployed.kubespray_began()) == (2, False)
    assert "upgrade_unfinished" in _invariants.verify(cluster, "-e", "k8n_verify_workload=false")[1]
    assert f"kubespray_version={RELEASE}" in well(
        cluster.run("ansible-playbook", "k8n.cluster.upgrade_path")
    )
    cluster.use(RELEASE)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The default cluster is installed and reset."""

from __future__ import annotations

import re

import _application
import _invariants
from _cluster import DEPLOY, assert_etcd_healthy, well
from _default import FIRST, HARDENED, SECOND, THIRD, UBUNTU_LIKE
from _fixes import printed
from _hardened import assert_hardened
from _kubernetes import assert_ready, items, kubectl, ready
from _place import name_server
from _release import DEFAULT

from . import protections
from .protections import RECORD

OWN_RULE = "-A INPUT -p tcp -m tcp --dport 5432 -j DROP"
RESET = ("ansible-playbook", "k8n.cluster.reset", "-b", "-e")


def up(cluster):
    """Run `up`, which stops at the hardened host's firewall. Run the printed commands, and then `up` again."""
    stopped = cluster.deploy()
    assert stopped.code == 2, stopped.output[-5000:]
    follow_preflight(cluster, stopped.output, {HARDENED: "firewall-cmd", UBUNTU_LIKE: "/etc/cloud"})
    ran = cluster.deploy()
    well(ran)
    assert_hardened(cluster, HARDENED)
    assert f"release = {DEFAULT}\n" in (cluster.directory / "kubespray.cfg").read_text()
    assert "Workload test passed: pods ran on 3 of 3 nodes" in ran.output
    # The retry keeps the first run's choice.
    mode = "iptables" if cluster.network_plugin == "calico" else "nftables"
    assert f"kube-proxy will use {mode} mode" in stopped.output
    for host in cluster.hosts:
        assert cluster.said(host, "curl -s http://127.0.0.1:10249/proxyMode") == mode
    result = ran.output.rpartition("PLAY RECAP")[2]
    assert "The kubeconfig is " in result
    assert result.rstrip().endswith(" && . ./activate")
    assert_ready(cluster)
    assert_etcd_healthy(cluster, [FIRST, SECOND, THIRD])
    (node,) = items(cluster, "nodes -l node-role.kubernetes.io/control-plane")
    assert node["metadata"]["name"] == FIRST
    assert any(
        cluster.network_plugin in each["metadata"]["name"]
        for each in items(cluster, "daemonsets -A")
    )
    for name in ("coredns", "nodelocaldns") if cluster.has_nodelocaldns else ("coredns",):
        config = kubectl(cluster, f"-n kube-system get cm {name} -o yaml")
        assert f"forward . {name_server(cluster.gateway)}" in config
    assert "password is required" in cluster.shell("sudo -n true").output
    assert len([*(cluster.directory / ".k8n/snapshots").glob("*.auto.tar.gz")]) == 1
    copy_snapshots(cluster)


def follow_preflight(cluster, output, subjects):
    """On each host in `subjects`, run the printed commands that contain the given text.

    That leaves out the advice for warnings that only a busy test machine causes.
    """
    for host, text in subjects.items():
        lines = [each.line for each in printed(output) if each.where == host and text in each.line]
        assert lines, output[-5000:]
        cluster.provision(host, lines)


def copy_snapshots(cluster):
    """Enable snapshot copies on other hosts, as verify advises."""
    ran, findings = _invariants.verify(cluster, "-e", "k8n_verify_workload=false")
    assert "snapshot_single_copy" in findings
    assert cluster.on_host(SECOND, "test -e /var/backups/k8n").returncode
    for fix in (each for each in printed(ran.output) if each.purpose.startswith("To copy")):
        well(cluster.paste(fix.line))
    assert cluster.said(SECOND, "stat -c %U:%a /var/backups/k8n/*/*") == "root:600"
    assert (
        "snapshot_single_copy"
        not in _invariants.verify(cluster, "-e", "k8n_verify_workload=false")[1]
    )


def reset_and_deploy(cluster):
    """Reset the cluster and deploy it again. Of the sample application, only the local volume survives.

    The host's own firewall stays. site.yml must fetch a new kubeconfig, and take a snapshot that has the new keys.
    """
    volume = _application.state(cluster)["volume"]
    assert cluster.run(*RESET, "k8n_reset=another").code == 2
    assert ready(cluster) == {*cluster.hosts}
    # Simulate a reboot, which clears Kubespray's download directory.
    cluster.said(THIRD, "rm -rf /tmp/releases")
    # Kubespray's reset leaves the table of kube-proxy's nftables mode behind. Create it if the mode is iptables.
    cluster.said(SECOND, "nft add table ip kube-proxy")
    cluster.said(SECOND, f"iptables {OWN_RULE}")
    snapshots = cluster.directory / ".k8n/snapshots"
    before, record = {*snapshots.glob("*.tar.gz")}, (cluster.directory / RECORD).read_text()
    well(cluster.run(*RESET, "k8n_reset=prod"))
    assert len({*snapshots.glob("*.tar.gz")} - before) == 1
    assert [*cluster.directory.glob("credentials/*.creds")] == []
    rules = cluster.said(SECOND, "iptables-save")
    assert OWN_RULE in rules
    assert not re.search("KUBE-|FLANNEL-|cali-", rules), rules
    for path in ("/etc/kubernetes", "/var/lib/etcd/member", "/usr/local/bin/kubelet"):
        cluster.said(FIRST, f"test ! -e {path}")
    assert not cluster.is_deployed
    for host in cluster.hosts:
        resolvers = cluster.on_host(host, "cat /etc/resolv.conf /run/systemd/resolve/*.conf").stdout
        assert "nameserver 10.233." not in resolvers
        assert "nameserver 169.254." not in resolvers
        cluster.said(host, "getent hosts quay.io")
        assert "kube-proxy" not in cluster.said(host, "nft list tables")

    well(cluster.run(*DEPLOY, "-e", "k8n_fetch_kubeconfig=true"))
    for host in cluster.hosts:
        assert cluster.said(host, "curl -s http://127.0.0.1:10249/proxyMode") != "ipvs"
    protections.two_clusters_stay_apart(cluster, record, before)
    _application.install(cluster)
    assert _application.state(cluster)["volume"] == volume
    _invariants.remember(cluster)

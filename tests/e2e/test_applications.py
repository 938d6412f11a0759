# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A StatefulSet that starts slowly keeps a ready endpoint while the default cluster is maintained and upgraded."""

from __future__ import annotations

import json

import pytest
from _cluster import VERIFY, well
from _default import FIRST, SECOND, THIRD
from _fixes import printed
from _kubernetes import items, settles
from _slow import always_served, stateful_set
from test_maintain import QUICK_SHUTDOWN, Firmware, repeated

MAINTAIN = ("ansible-playbook", "k8n.cluster.maintain", "-b", "-e", "k8n_maintain_reboot=always")
UPGRADE = ("ansible-playbook", "k8n.cluster.kubespray", "-b", "-e", "k8n_playbook=upgrade_cluster")
# The next version of a package, in a repository on the host.
PUBLISH = """set -e; mkdir -p /srv/updates/p/DEBIAN; cd /srv/updates
printf 'Package: k8n-e2e\\nVersion: {0}\\nArchitecture: all\\nMaintainer: e2e\\nDescription: e2e\\n' > p/DEBIAN/control
dpkg-deb -b p {0}.deb
(cat p/DEBIAN/control; stat -c 'Size: %s' {0}.deb; echo Filename: ./{0}.deb) > Packages
echo SHA256: $(sha256sum {0}.deb | head -c 64) >> Packages
echo 'deb [trusted=yes] file:/srv/updates ./' > /etc/apt/sources.list.d/updates.list"""


@pytest.fixture(scope="module")
def cluster(default_cluster):
    with stateful_set(default_cluster):
        yield default_cluster


def powered(cluster):
    """Starts rebooted hosts again. A real host would also reset the control node's old connections."""
    power = Firmware(cluster, "")

    def poll():
        power.poll()
        while power.started:
            cluster.on_host(FIRST, f"ss -K dst {cluster.hosts[power.started.pop()]}")

    return repeated(poll)


def test_pods_without_masquerading_are_reported(cluster):
    if cluster.network_plugin != "calico":
        pytest.skip("K8N_E2E_BUNDLE supplies no Calico.")
    patch = """calicoctl.sh patch ippool default-pool -p '{"spec": {"natOutgoing": %s}}'"""
    cluster.said(FIRST, patch % "false")
    ran = cluster.run(*VERIFY)
    cluster.said(FIRST, patch % "true")
    assert "pod_egress_failed" in well(ran)
    assert "pod_egress_failed" not in well(cluster.run(*VERIFY))


def test_the_binaries_reject_arguments_before_anything_changes(cluster):
    wrong = {
        "kubelet_feature_gates": ["DynamicKubeletConfig=true"],
        "kube_kubeadm_apiserver_extra_args": {"insecure-port": 0, "event-ttl": "1h"},
        "kube_apiserver_enable_admission_plugins": ["NodeRestriction", "PodSecurityPolicy"],
    }
    ran = cluster.run(*UPGRADE, "--tags", "kubelet", "-e", json.dumps(wrong))
    assert ran.code
    for text in (
        "gate: DynamicKubeletConfig",
        "args: --insecure-port.",
        "plugins: PodSecurityPolicy.",
    ):
        assert text in ran.output
    assert "DynamicKubelet" not in cluster.said(SECOND, "cat /etc/kubernetes/kubelet-config.yaml")


def test_a_second_container_runtime_is_not_uninstalled(cluster):
    """A mock of Docker: only its unit runs."""
    command = (*UPGRADE[:3], "--tags", "validate-container-engine")
    cluster.said(SECOND, "systemd-run --unit docker sleep infinity")
    refused = cluster.run(*command)
    assert refused.code
    assert cluster.said(SECOND, "systemctl is-active docker") == "active"
    (fix,) = printed(refused.output)
    cluster.said(fix.where, fix.line)
    well(cluster.run(*command))


def test_the_drains_of_an_upgrade_wait(cluster):
    (cluster.directory / "gate.yml").write_text("- ansible.builtin.shell: echo >> /run/gate")
    cluster.said(THIRD, "rm -f /run/gate")
    with always_served(cluster):
        output = well(
            cluster.run(
                *UPGRADE, "--tags", "pre-upgrade,post-upgrade", "-e", "k8n_workload_gate=gate.yml"
            )
        )
    assert "StatefulSet default/slow (1 of 2 ready)" in output
    assert cluster.said(THIRD, "wc -l < /run/gate").strip() == "2"


@pytest.mark.parametrize("month", [1, 2])
def test_maintenance_from_the_control_plane_host(cluster, month):
    """The operator finishes the first roll by hand, and resumes the second."""
    for host in cluster.hosts:
        cluster.said(host, QUICK_SHUTDOWN)
        cluster.said(host, f"{PUBLISH.format(0)}; dpkg -i 0.deb; {PUBLISH.format(month)}")
    command = (*MAINTAIN, "-e", "k8n_maintain_update=true upgrade_node_pause_seconds=1")
    logs = {*cluster.directory.glob("logs/*.log")}
    with always_served(cluster), powered(cluster):
        stopped = cluster.run(*command).output
        assert "so you must reboot it yourself" in stopped, stopped[-5000:]
    (log,) = {*cluster.directory.glob("logs/*.log")} - logs
    assert log.read_text().count("Pausing for 1 seconds") == len(cluster.hosts)
    assert stopped.count("Full log: ") == 1
    cluster.off(FIRST)
    cluster.lab("on", FIRST)
    cluster.attach()
    if month == 1:
        assert settles(lambda: cluster.on_host(FIRST, f"kubectl uncordon {FIRST}").returncode == 0)
    else:
        well(cluster.run(*command))
        assert not (cluster.directory / ".k8n/maintain.json").exists()

    assert not any(node["spec"].get("unschedulable") for node in items(cluster, "nodes"))
    for host in cluster.hosts:
        assert cluster.said(host, "dpkg-query -W k8n-e2e").split()[1] == str(month)

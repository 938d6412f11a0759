# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stages that renew certificates, drain nodes and reboot hosts of the default cluster.

A StatefulSet with slowly starting pods must keep at least one ready endpoint during them.
"""

from __future__ import annotations

from contextlib import nullcontext

from _background import QUICK_SHUTDOWN, Firmware, repeated
from _cluster import APPLY, well
from _default import FIRST, THIRD
from _drill import resume_command, steps
from _faults import Broken, Fault
from _kubernetes import items, settles
from _slow import always_served, stateful_set

from .recovery import power_loss

MAINTAIN = ("ansible-playbook", "k8n.cluster.maintain", "-b", "-e", "k8n_maintain_reboot=always")
UPGRADE = ("ansible-playbook", "k8n.cluster.kubespray", "-b", "-e", "k8n_playbook=upgrade_cluster")
KUBELET = "/var/lib/kubelet/pki/kubelet"
# A shell script that publishes version {0} of a test package in a local apt repository on a host.
PUBLISH = """set -e; mkdir -p /srv/updates/p/DEBIAN; cd /srv/updates
printf 'Package: k8n-e2e\\nVersion: {0}\\nArchitecture: all\\nMaintainer: e2e\\nDescription: e2e\\n' > p/DEBIAN/control
dpkg-deb -b p {0}.deb
(cat p/DEBIAN/control; stat -c 'Size: %s' {0}.deb; echo Filename: ./{0}.deb) > Packages
echo SHA256: $(sha256sum {0}.deb | head -c 64) >> Packages
echo 'deb [trusted=yes] file:/srv/updates ./' > /etc/apt/sources.list.d/updates.list"""


def powered(cluster):
    """Return a context manager that powers rebooted hosts back on."""
    return repeated(Firmware(cluster, "").poll)


def expire_soon(cluster):
    Broken(cluster, FIRST, FIRST).make(Fault("certificate_soon"), "inject")
    cluster.said(
        FIRST,
        f"openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=x -days 5 -keyout {KUBELET}.key -out {KUBELET}.crt",
    )


def is_renewed(cluster):
    paths = ("/etc/kubernetes/ssl/front-proxy-client.crt", f"{KUBELET}.crt")
    return not any(
        cluster.on_host(FIRST, f"openssl x509 -noout -checkend {300 * 86400} -in {each}").returncode
        for each in paths
    )


def renew(cluster):
    expire_soon(cluster)
    others, scheduler = (
        "systemctl show -P MainPID containerd etcd",
        "crictl pods --name kube-scheduler --state ready -q",
    )
    before = {each: cluster.said(FIRST, each) for each in (others, scheduler)}
    assert steps(cluster) == [("renew", FIRST)]
    well(cluster.run(*APPLY))
    assert is_renewed(cluster)
    assert [each for each in before if cluster.said(FIRST, each) != before[each]] == [scheduler]


def drains_of_an_upgrade(cluster):
    (cluster.directory / "gate.yml").write_text("- ansible.builtin.shell: echo >> /run/gate")
    cluster.said(THIRD, "rm -f /run/gate")
    with stateful_set(cluster), always_served(cluster):
        output = well(
            cluster.run(
                *UPGRADE, "--tags", "pre-upgrade,post-upgrade", "-e", "k8n_workload_gate=gate.yml"
            )
        )
    assert "StatefulSet default/slow (1 of 2 ready)" in output
    assert cluster.said(THIRD, "wc -l < /run/gate").strip() == "2"


def maintain(cluster):
    """Run rolling maintenance twice. The first run is finished by hand after it stops, and the second is resumed."""
    with stateful_set(cluster):
        _roll(cluster, 1, always_served(cluster))
    _roll(cluster, 2, nullcontext())


def _roll(cluster, month, watching):
    for host in cluster.hosts:
        cluster.said(host, QUICK_SHUTDOWN)
        cluster.said(host, f"{PUBLISH.format(0)}; dpkg -i 0.deb; {PUBLISH.format(month)}")
    command = (*MAINTAIN, "-e", "k8n_maintain_update=true upgrade_node_pause_seconds=1")
    logs = {*cluster.directory.glob("logs/*.log")}
    with watching, powered(cluster):
        stopped = cluster.run(*command).output
        assert "so you must reboot it yourself" in stopped, stopped[-5000:]
    (log,) = {*cluster.directory.glob("logs/*.log")} - logs
    assert log.read_text().count("Pausing for 1 seconds") == len(cluster.hosts)
    assert stopped.count("Full log: ") == 1
    power_loss(cluster, [FIRST])
    if month == 1:
        assert settles(lambda: cluster.on_host(FIRST, f"kubectl uncordon {FIRST}").returncode == 0)
        assert steps(cluster) == []
        assert not (cluster.directory / ".k8n/operation.json").exists()
    else:
        well(cluster.paste(resume_command(stopped)))
        assert not (cluster.directory / ".k8n/maintain.json").exists()

    assert not any(node["spec"].get("unschedulable") for node in items(cluster, "nodes"))
    for host in cluster.hosts:
        assert cluster.said(host, "dpkg-query -W k8n-e2e").split()[1] == str(month)

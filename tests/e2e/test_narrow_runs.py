# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Eight kinds of setting are applied by tags and limits. A full cluster.yml then changes no managed file."""

from __future__ import annotations

import pytest
import yaml
from _cluster import ADOPT, APPLY, PLAN, well
from _kubernetes import items, kubectl, whole
from _shared import three

WORKER = "node-10-107-1-11"
ALL, ONE = "group_vars/k8s_cluster", f"host_vars/{WORKER}"
TAINT = "narrow=yes:PreferNoSchedule"
MANAGED = (
    "/etc/kubernetes /etc/containerd /etc/nginx /etc/cni /etc/ssl/etcd /etc/etcd.env /etc/crictl.yaml /etc/nerdctl "
    "/etc/systemd/system /etc/sysctl.d /etc/modules-load.d /usr/local/bin /opt/cni/bin"
)
# Every full run makes backups and a new join token.
VOLATILE = ("~", ".old", "/kubeadm-client.conf")


@pytest.fixture(scope="module")
def cluster(closed):
    return whole(three(closed))


def downloaded(ran):
    return any(
        "kubespray.download : " in each.task and each.state == "passes" for each in ran.results
    )


def apply(cluster, directory, options, **settings):
    for name, value in settings.items():
        path = cluster.directory / directory / f"zz-{name}.yml"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(yaml.safe_dump({name: value}), encoding="utf-8")
    assert f"Kubespray's cluster.yml {options}\n" in well(cluster.run(*PLAN))
    ran = cluster.run(*APPLY)
    assert "DONE: 1 of 1 steps" in well(ran)
    print(f"{options}: {ran.seconds:.0f} s")
    if "download" in options:
        assert not downloaded(ran)
    return ran


def hosts_with(cluster, text, path):
    return {
        host
        for host in cluster.hosts
        if not cluster.on_host(host, f"sudo grep -qF -e '{text}' {path}").returncode
    }


def state(cluster):
    """Mode, owner and checksum of each file, and what the settings change in the API."""
    found = {}
    for host in cluster.hosts:
        for part, action in (
            ("content", "-exec sha256sum {} +"),
            ("mode", r"-printf '%m:%u:%g %p\n'"),
        ):
            listed = cluster.said(
                host, f"sudo find $(sudo ls -d {MANAGED} 2>/dev/null) -type f {action}"
            )
            for value, path in (line.split(maxsplit=1) for line in listed.splitlines()):
                if not path.endswith(VOLATILE):
                    found[host, path, part] = value
        assert (host, "/etc/kubernetes/kubelet.env", "content") in found
    for node in items(cluster, "nodes"):
        found["node", node["metadata"]["name"]] = (
            node["metadata"]["labels"],
            node["spec"].get("taints"),
        )
    for each in items(cluster, "deployments,daemonsets -n kube-system"):
        found[each["kind"], each["metadata"]["name"]] = each["spec"]["template"]
    return found


def test_kubelet_configuration(cluster):
    apply(cluster, ALL, "--tags download,kubelet", kubelet_logfiles_max_nr=7)
    assert hosts_with(
        cluster, "containerLogMaxFiles: 7", "/etc/kubernetes/kubelet-config.yaml"
    ) == {*cluster.hosts}


def test_kubelet_flag_label_taint_and_load_balancer_of_one_host(cluster):
    ran = apply(
        cluster,
        ONE,
        f"--limit {WORKER} --tags download,haproxy,kubelet,nginx,node-label,node-taint",
        kubelet_custom_flags=["--registry-qps=7"],
        node_labels={"narrow": "yes"},
        node_taints=[TAINT],
        loadbalancer_apiserver_keepalive_timeout="7m",
    )
    assert {each.host for each in ran.results if "/roles/kubernetes/" in each.place} == {WORKER}
    assert hosts_with(cluster, "--registry-qps=7", "/etc/kubernetes/kubelet.env") == {WORKER}
    assert hosts_with(cluster, "keepalive_timeout 7m", "/etc/nginx/nginx.conf") == {WORKER}
    (node,) = items(cluster, "nodes -l narrow=yes")
    assert "narrow" in [each["key"] for each in node["spec"]["taints"]]


def test_containerd_configuration_and_registry_mirror(cluster):
    mirrors = [
        {
            "host": "http://{{ registry_host }}",
            "capabilities": ["pull", "resolve"],
            "skip_verify": True,
        }
    ]
    apply(
        cluster,
        ALL,
        "--tags container-engine,facts",
        containerd_max_container_log_line_size=17000,
        containerd_registries_mirrors=[
            {"prefix": prefix, "mirrors": mirrors}
            for prefix in ("{{ registry_host }}", "images.example")
        ],
    )
    assert hosts_with(cluster, "= 17000", "/etc/containerd/config.toml") == {*cluster.hosts}
    assert hosts_with(cluster, "resolve", "/etc/containerd/certs.d/images.example/hosts.toml") == {
        *cluster.hosts
    }


def test_coredns(cluster):
    apply(cluster, ALL, "--tags coredns,etcd_metrics", dns_memory_limit="277Mi")
    assert "277Mi" in kubectl(cluster, "-n kube-system get deployment coredns -o jsonpath={.spec}")


def test_a_full_run_changes_nothing_more(cluster):
    assert "PLAN: nothing to do." in well(cluster.run(*PLAN))
    before = state(cluster)
    full = cluster.run("ansible-playbook", "k8n.cluster.kubespray", "-b", "-e", "k8n_full_run=true")
    well(full)
    assert downloaded(full)
    after = state(cluster)
    assert {key for key in {*before, *after} if before.get(key) != after.get(key)} == set()

    # Later files expect no taint.
    (cluster.directory / ONE / "zz-node_taints.yml").unlink()
    kubectl(cluster, f"taint node {WORKER} {TAINT}-")
    well(cluster.run(*ADOPT))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stages that change and remove Kubespray settings on the default cluster.

A changed setting must take effect. Removing one must delete its files and objects, unless someone else changed them.
"""

from __future__ import annotations

import re

import yaml
from _cluster import ADOPT, KUBESPRAY, PLAN, SNAPSHOT, well
from _default import FIRST, SECOND, THIRD
from _drill import change, refusals, steps
from _kubernetes import items, kubectl, settles
from _place import MOCK_AUTOSCALER

GATE = "MaxUnavailableStatefulSet=true"
REGISTRY = "10.107.70.1:5000"
HERE = [{"host": f"http://{REGISTRY}", "capabilities": ["pull", "resolve"], "skip_verify": True}]
MIRRORS = [{"prefix": each, "mirrors": HERE} for each in (REGISTRY, "images.example")]
HOSTS_TOML = "/etc/containerd/certs.d/images.example/hosts.toml"
TAINT = "narrow=yes:PreferNoSchedule"
MANAGED = (
    "/etc/kubernetes /etc/containerd /etc/nginx /etc/cni /etc/ssl/etcd /etc/etcd.env /etc/crictl.yaml /etc/nerdctl "
    "/etc/systemd/system /etc/sysctl.d /etc/modules-load.d /usr/local/bin /opt/cni/bin"
)
# Path suffixes to ignore when comparing hosts. Every full Kubespray run changes the backups, the join token and the
# image list, Flannel's pod resets the owner of its CNI plugin, and every change records its snapshot.
VOLATILE = (
    "~", ".old", "/kubeadm-client.conf", "/kubeadm-images.yaml", "/opt/cni/bin/flannel", "/k8n-last-snapshot.json",
)  # fmt: skip
# Manual edits to make on a host, as path: (sed script, new text). One more edit adds RECORD to the Corefile. A language
# model chose the edits without knowing how this collection detects them.
EDITS = {
    "/etc/kubernetes/kubelet-config.yaml": ("s/^maxPods: .*/{}/", "maxPods: 150"),
    "/etc/kubernetes/manifests/kube-apiserver.yaml": (
        "s/node-port-range=.*/{}/",
        "node-port-range=20000-32767",
    ),
    "/etc/etcd.env": (
        "/^ETCD_QUOTA_BACKEND_BYTES=/d; $a {}",
        "ETCD_QUOTA_BACKEND_BYTES=4294967296",
    ),
    "/etc/containerd/config.toml": ("s/log_line_size *=.*/{}/", "log_line_size = 65536"),
}
COREFILE, RECORD = "-n kube-system get configmap coredns", "192.0.2.10 git.corp.example"


def downloaded(ran):
    return any(
        "kubespray.download : " in each.task and each.state == "passes" for each in ran.results
    )


def hosts_with(cluster, text, path):
    return {
        host
        for host in cluster.hosts
        if not cluster.on_host(host, f"sudo grep -qF -e '{text}' {path}").returncode
    }


def state(cluster):
    """Return the mode, owner and checksum of each managed file, and the API fields that the settings affect."""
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


def differences(before, after):
    """Return the old and the new value of each entry that differs between two results of `state`."""
    pairs = {key: (before.get(key), after.get(key)) for key in {*before, *after}}
    return {key: (old, new) for key, (old, new) in pairs.items() if old != new}


def _narrow(cluster, tags, restarts, **variables):
    """Apply changed variables, and assert that the change is applied with only the Kubespray tags `tags`.

    Also assert that nothing is downloaded, and that exactly the systemd units in `restarts` restart on the host THIRD.
    """

    def started():
        units = ("containerd", "etcd", "kubelet")
        return {unit: cluster.said(THIRD, f"systemctl show -P MainPID {unit}") for unit in units}

    containers = "crictl ps -q --name 'kube-proxy|web'"
    before, running = started(), cluster.said(THIRD, containers)
    step, ran = change(cluster, **variables)
    assert step["tags"] == tags
    assert "download" not in tags or not downloaded(ran)
    assert {unit for unit, pid in started().items() if pid != before[unit]} == restarts
    assert cluster.said(THIRD, containers) == running
    return ran


def kubelet_setting_in_waves(cluster):
    _step, ran = change(cluster, kubelet_max_pods=99)
    assert "WAVE 2" in ran.output
    for node in items(cluster, "nodes"):
        assert node["status"]["allocatable"]["pods"] == "99"


def narrow_settings(cluster):
    """Apply eight kinds of setting with partial Kubespray runs (--tags and --limit).

    A full run of cluster.yml afterwards must change no file, which shows that the partial runs were complete.
    """
    of_host = {
        "kubelet_max_pods": 99,
        "kubelet_custom_flags": ["--registry-qps=7"],
        "node_labels": {"narrow": "yes"},
        "node_taints": [TAINT],
        "loadbalancer_apiserver_keepalive_timeout": "7m",
    }
    well(cluster.paste("mkdir -p host_vars"))
    (cluster.directory / f"host_vars/{THIRD}.yml").write_text(yaml.safe_dump(of_host))
    ran = _narrow(
        cluster, "download,facts,haproxy,kubelet,nginx,node-label,node-taint", {"kubelet"}
    )
    assert {each.host for each in ran.results if "/roles/kubernetes/" in each.place} == {THIRD}
    assert hosts_with(cluster, "--registry-qps=7", "/etc/kubernetes/kubelet.env") == {THIRD}
    assert hosts_with(cluster, "keepalive_timeout 7m", "/etc/nginx/nginx.conf") == {THIRD}
    (node,) = items(cluster, "nodes -l narrow=yes")
    assert "narrow" in [each["key"] for each in node["spec"]["taints"]]
    assert node["status"]["allocatable"]["pods"] == "99"

    _narrow(
        cluster, "container-engine,coredns,etcd_metrics,facts", {"containerd"},
        containerd_max_container_log_line_size=17000, containerd_registries_mirrors=MIRRORS, dns_memory_limit="277Mi",
    )  # fmt: skip
    assert hosts_with(cluster, "= 17000", "/etc/containerd/config.toml") == {*cluster.hosts}
    # The registry images.example does not exist, so the pull succeeds only if containerd uses the configured mirror.
    cluster.said(THIRD, "crictl pull images.example/e2e-tools:1")
    assert "277Mi" in kubectl(cluster, "-n kube-system get deployment coredns -o jsonpath={.spec}")

    before = state(cluster)
    full = cluster.run(*KUBESPRAY, "-e", '{"k8n_full_run": true, "force_etcd_cert_refresh": false}')
    well(full)
    assert downloaded(full)
    changed = differences(before, state(cluster))
    assert not changed, changed


def leftovers(cluster):
    """Removing a setting deletes its files and values, unless the user edited them or Kubespray still sets them."""
    settings = {
        "containerd_registries_mirrors": MIRRORS,
        "additional_sysctl": [
            {"name": "net.ipv4.tcp_fin_timeout", "value": 45},
            {"name": "net.ipv4.ip_forward", "value": 1},
        ],
        "auto_renew_certificates": True,
        "node_labels": {"rack": "one"},
    }
    change(cluster, **settings)
    cluster.said(FIRST, "systemctl is-active k8s-certs-renew.timer")
    cluster.said(SECOND, f"echo 'dial_timeout = \"9s\"' >> {HOSTS_TOML}")
    kubectl(cluster, f"label --overwrite node {SECOND} rack=mine")

    change(cluster, **dict.fromkeys(settings))
    assert hosts_with(cluster, "resolve", HOSTS_TOML) == {SECOND}
    assert hosts_with(cluster, "tcp_fin_timeout", "/etc/sysctl.d/99-sysctl.conf") == set()
    assert hosts_with(cluster, "ip_forward", "/etc/sysctl.d/99-sysctl.conf") == {*cluster.hosts}
    assert cluster.on_host(FIRST, "systemctl is-active k8s-certs-renew.timer").returncode
    assert kubectl(cluster, "get nodes -l rack -o name") == f"node/{SECOND}"
    assert "pending" not in {
        each["status"] for each in cluster.state_file("plan-result.json")["applied"].values()
    }


def leftover_objects(cluster):
    """Disabling an add-on deletes its objects, unless another tool such as Argo CD manages a field of one of them.

    The add-on is the DNS autoscaler, with a mock in place of its real image.
    """
    repository, tag = cluster.place.tools(cluster.gateway, MOCK_AUTOSCALER).rsplit(":", 1)
    mock = {"dnsautoscaler_image_repo": repository, "dnsautoscaler_image_tag": tag}
    objects = "-n kube-system deployment,serviceaccount,configmap dns-autoscaler --ignore-not-found"
    create = "kubectl -n kube-system create configmap dns-autoscaler --field-manager=cluster-proportional-autoscaler"
    for is_taken_over in (False, True):
        cluster.on_host(FIRST, create)
        change(cluster, enable_dns_autoscaler=True, **mock)
        assert len(items(cluster, objects)) == 3
        if is_taken_over:
            kubectl(
                cluster,
                "-n kube-system label --field-manager=argocd-controller deployment dns-autoscaler team=a",
            )
        change(cluster, enable_dns_autoscaler=False)
        assert len(kubectl(cluster, f"get {objects} -o name").split()) == 3 * is_taken_over
        assert (
            cluster.state_file("plan-result.json")["applied"]["enable_dns_autoscaler"]["status"]
            == "in effect"
        )
    kubectl(cluster, f"delete {objects}")


def feature_gate_and_addon(cluster):
    """Apply a feature gate, which Kubespray's cluster.yml alone would not do, and enable the registry add-on.

    That add-on holds data, so plan refuses to disable it, and the test deletes its objects by hand.
    """
    change(cluster, kube_feature_gates=[GATE], registry_enabled=True)
    assert GATE in cluster.said(FIRST, "ps -ww -C kube-apiserver -o args=")
    assert settles(lambda: "1/1" in kubectl(cluster, "-n kube-system get pods -l k8s-app=registry"))
    cluster.set_variables(registry_enabled=False)
    assert cluster.run(*PLAN).code == 2
    assert cluster.said(FIRST, "ls /etc/kubernetes/addons/registry")
    kubectl(
        cluster, "-n kube-system delete rs/registry svc/registry cm/registry-config sa/registry"
    )
    well(cluster.run(*ADOPT))
    well(cluster.run(*SNAPSHOT))


def manual_edits(cluster):
    """The adopt playbook reports manual edits, and plan refuses to overwrite them.

    With the variables that adopt prints, Kubespray keeps the edits.
    """
    assert "OVERWRITTEN" not in well(cluster.run(*ADOPT))
    hosts = rf"s/^\( *\)prometheus :9153$/&\n\1hosts {{\n\1  {RECORD}\n\1  fallthrough\n\1}}/"
    kubectl(cluster, f"{COREFILE} -o yaml | sed '{hosts}' | kubectl replace -f -")
    for path, (script, line) in EDITS.items():
        cluster.said(FIRST, f"sed -i '{script.format(line)}' {path}")
    cluster.said(FIRST, "systemctl restart etcd containerd kubelet")
    assert settles(lambda: "range=20000" in kubectl(cluster, "-n kube-system get pods -o yaml"))
    output = well(cluster.run(*ADOPT, "-e", "k8n_verify_wait_seconds=300"))
    of_host, of_all = re.findall(r"merge this into .+?:\n(.+?\n)\n", output, re.DOTALL)
    cluster.set_variables(kubelet_logfiles_max_nr=6)
    assert refusals(cluster)
    assert steps(cluster, "-e", "k8n_confirm=manual_edits")
    well(cluster.paste("mkdir -p host_vars"))
    (cluster.directory / f"host_vars/{FIRST}.yml").write_text(of_host)
    change(cluster, k8n_full_run=True, **yaml.safe_load(of_all))
    for path, (_script, line) in EDITS.items():
        assert hosts_with(cluster, line, path) == {FIRST}
    assert RECORD in kubectl(cluster, f"{COREFILE} -o jsonpath={{.data}}")

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The production cluster is created, loses hosts and its control node, and renews its certificates."""

from __future__ import annotations

import json
import shutil
import subprocess
import time

import _invariants
import yaml
from _cluster import APPLY, ETCDCTL, LAB, SNAPSHOT, well
from _drill import steps
from _fixes import printed
from _kubernetes import items, kubectl, ready, settles
from _place import name_server
from _production import ADDRESSES, FIRST, OTHER_WORKER, SECOND, SPARE, THIRD, WORKER, documented
from _release import DEFAULT, REPOSITORY

KEY = "sudo sha256sum /etc/kubernetes/ssl/secrets_encryption.yaml"
WORD = "only-the-api-can-read-this"


def as_client(cluster, kubeconfig, *arguments):
    """Run kubectl on the test machine, which is outside the cluster."""
    command = [cluster.place.built["kubernetes"].programs["kubectl"], "--kubeconfig", kubeconfig]
    options = ["--request-timeout=2s", f"--cache-dir={cluster.folder}/kubectl"]
    return subprocess.run(
        [*command, *options, *arguments], capture_output=True, text=True, check=False
    )


def admin_conf_works(cluster):
    path = cluster.directory / "artifacts/admin.conf"
    return as_client(cluster, path, "get", "--raw", "/api/v1/nodes").returncode == 0


def status(cluster):
    ran, findings = _invariants.verify(cluster, "-e", "k8n_verify_workload=false")
    well(ran)
    assert not findings & {"api_address_down", "hardening_not_in_effect", "snapshot_outdated"}, (
        ran.output
    )
    report = json.loads((cluster.directory / "reports/verify.json").read_text())
    assert {each["checks"]["hardening_not_in_effect"]["status"] for each in report["hosts"]} == {
        "passed"
    }
    assert ran.output.splitlines()[-6].startswith("API address:")
    return report["status"]


def holder(cluster):
    if not cluster.has_kube_vip:
        return FIRST
    (found,) = (
        host
        for host in cluster.hosts
        if cluster.said(host, f"ip address show to {cluster.api_address}")
    )
    return found


def up(cluster):
    cluster.directory.parent.mkdir(exist_ok=True)
    cluster.install(DEFAULT)
    variables = {
        **cluster.place.group_vars(cluster.gateway),
        "z-login.yml": yaml.safe_dump(cluster.login()),
    }
    line = (
        documented("k8n.cluster.up").replace("10.10.1.", "10.107.71.").replace("=admin", "=server")
    )
    if not cluster.has_kube_vip:
        line = line.replace("-e k8n_api_address=10.107.71.100", "")
        balancer = {"address": cluster.gateway, "port": 6443}
        variables["z-haproxy.yml"] = yaml.safe_dump({"loadbalancer_apiserver": balancer})
    for name, text in variables.items():
        (cluster.directory / "group_vars/k8s_cluster").mkdir(parents=True, exist_ok=True)
        (cluster.directory / "group_vars/k8s_cluster" / name).write_text(text)
    line += f" -e k8n_known_hosts={cluster.state}/known_hosts -e k8n_kubespray_source={REPOSITORY}"
    if cluster.has_kube_vip:
        taken = cluster.paste(f"cd .. && {line.replace(cluster.api_address, ADDRESSES[5])}")
        assert taken.code == 2 and "is in use" in taken.output, taken.output
        assert not (cluster.directory / "cluster.k8n.yml").exists()
    well(cluster.paste(f"cd .. && {line}"))
    back_up(cluster)
    assert_production(cluster)


def back_up(cluster):
    subprocess.run(["age-keygen", "-o", cluster.age_key], check=True)
    cluster.offsite.mkdir()
    settings = {
        "k8n_snapshot_recipients": subprocess.check_output(
            ["age-keygen", "-y", cluster.age_key], text=True
        ).split(),
        "k8n_snapshot_upload": f"cp {{file}} {cluster.offsite}",
    }
    (cluster.directory / "group_vars/all/backup.yml").write_text(yaml.safe_dump(settings))
    well(
        cluster.paste(documented("cluster.snapshot").replace("~/backup.key", str(cluster.age_key)))
    )


def assert_knows_the_last_upload(cluster):
    digest = subprocess.check_output(["sha256sum", max(cluster.offsite.iterdir())], text=True)
    assert status(cluster)["last_snapshot"]["sha256"] == digest.split()[0]


def assert_production(cluster):
    assert_knows_the_last_upload(cluster)
    holders = status(cluster)["api_address"]["holders"]
    assert holders == ([holder(cluster)] if cluster.has_kube_vip else [])
    assert admin_conf_works(cluster)
    if cluster.has_kube_vip:
        assert "server: https://localhost:" in cluster.said(
            WORKER, "sudo cat /etc/kubernetes/kubelet.conf"
        )
    untainted = {
        each["metadata"]["name"]
        for each in items(cluster, "nodes")
        if not each["spec"].get("taints")
    }
    assert untainted == {WORKER, OTHER_WORKER}
    cluster.said(SECOND, "sudo test -s /var/log/kubernetes/audit/kube-apiserver-audit.log")
    anonymous = (
        "curl -sk https://localhost:6443/api/v1/namespaces/kube-public/configmaps/cluster-info"
    )
    assert json.loads(cluster.said(SECOND, anonymous))["code"] == 403
    # CoreDNS has dnsPolicy Default, and no shell.
    pod = items(cluster, "pods -n kube-system -l k8s-app=kube-dns")[0]
    servers = cluster.said(
        pod["spec"]["nodeName"], "sudo cat /proc/$(pgrep -xo coredns)/root/etc/resolv.conf"
    )
    assert f"nameserver {name_server(cluster.gateway)}" in servers and "127.0.0.53" not in servers


def holder_loses_its_link(cluster):
    host = holder(cluster)
    link = [*LAB, "exec", cluster.spec, host, "sh", "-c"]
    route = cluster.said(host, "ip route show default")
    subprocess.run([*link, "ip link set eth0 down"], check=True)
    began = time.monotonic()
    try:
        while not admin_conf_works(cluster) and time.monotonic() - began < 60:
            time.sleep(0.2)
        seconds = time.monotonic() - began
    finally:
        subprocess.run([*link, f"ip link set eth0 up; ip route replace {route}"], check=True)
    print(f"The kubeconfig worked again after {seconds:.1f} s.")
    assert seconds < 20
    assert settles(lambda: ready(cluster) == {*cluster.hosts} and status(cluster))
    assert not cluster.has_kube_vip or status(cluster)["api_address"]["holders"] == [
        holder(cluster)
    ] != [host]


def maintain_renews(cluster):
    """With a threshold above one year, all certificates are due."""
    kubeconfig = cluster.directory / "artifacts/admin.conf"
    kube_vip = "sudo /usr/local/bin/crictl pods --name kube-vip --state ready -q"
    serial = "sudo openssl x509 -noout -serial -in /etc/kubernetes/ssl/apiserver.crt"
    commands = [serial, kube_vip] if cluster.has_kube_vip else [serial]

    def state():
        of_hosts = (
            cluster.said(host, each) for host in (FIRST, SECOND, THIRD) for each in commands
        )
        return {kubeconfig.read_text(), *of_hosts}

    before, given = (
        state(),
        {"k8n_thresholds": {"certificate_days": 400}, "k8n_maintain_reboot": "never"},
    )
    (tasks := cluster.folder / "nothing.yml").write_text("- ansible.builtin.command: 'true'")
    maintain = ("ansible-playbook", "k8n.cluster.maintain", "-b", "-e")
    limit = ("--limit", f"{FIRST},{SECOND},{THIRD}")
    planned = cluster.run(*maintain, json.dumps({**given, "k8n_maintain_update": True}), "--check")
    assert "Pending packages, before" in well(planned)
    well(cluster.run(*maintain, json.dumps({**given, "k8n_maintain_tasks": str(tasks)}), *limit))
    assert not before & state()
    assert admin_conf_works(cluster)


def control_plane_host_replaced(cluster):
    """Replace a dead host from a directory without the encryption key, as in a clone."""
    key, members = cluster.said(FIRST, KEY), [FIRST, SECOND, SPARE]
    shutil.rmtree(cluster.directory / "credentials")
    cluster.off(THIRD)
    assert settles(lambda: THIRD not in ready(cluster))
    cluster.layout(
        [FIRST, SECOND, WORKER, OTHER_WORKER, SPARE], control_plane=members, etcd=members
    )
    shutil.copyfile(cluster.state / "known_hosts", cluster.directory / "known_hosts")
    assert steps(cluster) == [("leave", THIRD), ("forget", THIRD), ("join", SPARE)]
    well(cluster.run(*APPLY))
    assert ready(cluster) == {*cluster.hosts}
    assert [cluster.said(host, KEY) for host in members] == [key] * 3
    kubectl(cluster, "--server https://localhost:6443 get secrets -A", SPARE)
    assert admin_conf_works(cluster)


def restore_on_a_new_control_node(cluster):
    kubectl(cluster, f"create secret generic precious --from-literal=word={WORD}")
    kubectl(cluster, f"create configmap plain --from-literal=word={WORD[::-1]}")
    well(cluster.run(*SNAPSHOT))
    in_database = "sudo grep -aq {} /var/lib/etcd/member/snap/db"
    cluster.said(FIRST, in_database.format(WORD[::-1]))
    assert cluster.on_host(FIRST, in_database.format(WORD)).returncode == 1
    cluster.said(
        FIRST, f"{ETCDCTL} get /registry/secrets/default/precious | grep -aq k8s:enc:secretbox"
    )
    kubectl(cluster, "delete secret precious")

    shutil.rmtree(cluster.directory.parent)
    cluster.directory.parent.mkdir()
    identity = f"-e k8n_snapshot_identity={cluster.age_key}"
    unpack = f"ansible-playbook k8n.cluster.unpack -e k8n_snapshot={max(cluster.offsite.iterdir())} -e k8n_dir=prod"
    unpacked = cluster.run("sh", "-c", f"{unpack} {identity}", cwd=cluster.directory.parent)
    *lines, _verify = (each.line for each in printed(well(unpacked)))
    well(cluster.run("sh", "-c", " && ".join(lines), cwd=cluster.directory.parent))
    restore = (
        "ansible-playbook k8n.cluster.restore -b -e k8n_snapshot=latest -e k8n_restore_cluster=prod"
    )
    well(cluster.paste(f"{restore} {identity}"))
    assert (
        kubectl(cluster, "get secret precious -o go-template='{{.data.word | base64decode}}'")
        == WORD
    )
    assert_fetched_kubeconfig_works(cluster)


def assert_fetched_kubeconfig_works(cluster):
    well(cluster.paste("ansible-playbook k8n.cluster.verify -b -e k8n_fetch_kubeconfig=true"))
    assert admin_conf_works(cluster)

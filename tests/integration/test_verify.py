# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""verify against a real etcd with TLS on three lab hosts, with faults that Kubespray does not notice.

There is no Kubernetes here: kubectl on the control plane host is a PLACEHOLDER that prints synthetic responses modelled
on the API reference, and the cluster's DNS is a script.
"""

from __future__ import annotations

import json
import re
import shlex
import shutil
import stat
import tarfile
import time
from collections.abc import Callable
from pathlib import Path

import pytest
import yaml
from conftest import ROOT, Ran, installed_kubespray, run
from etcd_members import CERTIFICATES, Members

HOSTS = {"ver1": "10.108.1.11", "ver2": "10.108.1.12", "ver3": "10.108.2.13"}
SPEC = "name: verify\nhosts:\n" + "".join(
    f"  - {{name: {name}, address: {address}}}\n" for name, address in HOSTS.items()
)
INVENTORY = """\
all:
  hosts:
{hosts}
  children:
    kube_control_plane: {{hosts: {{ver1: }}}}
    kube_node: {{hosts: {{ver2: , ver3: }}}}
    etcd: {{hosts: {{{etcd}}}}}
    k8s_cluster: {{children: {{kube_control_plane: , kube_node: }}}}
""".format
CONFIG = """\
[defaults]
inventory = hosts.yml
interpreter_python = auto_silent
[ssh_connection]
pipelining = true
"""
SECRET = "LS0tLS1CRUdJTiBTRUNSRVQ="
# A sample admin.conf, in the format that kubeadm writes.
ADMIN_CONF = f"""\
apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: Y2E=
    server: https://127.0.0.1:6443
  name: cluster.local
contexts:
- context:
    cluster: cluster.local
    user: kubernetes-admin
  name: kubernetes-admin@cluster.local
current-context: kubernetes-admin@cluster.local
kind: Config
preferences: {{}}
users:
- name: kubernetes-admin
  user:
    client-certificate-data: Y3J0
    client-key-data: {SECRET}
"""
KUBECTL = """\
#!/bin/sh
# PLACEHOLDER for kubectl
for last; do :; done
last=${last%%[?]*}
cat "/opt/answers/${last##*/}"
"""
# A fake DNS server that echoes every query with an answer count of one, but no record.
DNS = """\
import socket
asked = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
asked.bind(("127.0.0.1", 53))
while True:
    question, address = asked.recvfrom(512)
    asked.sendto(question[:2] + bytes([129, 128, 0, 1, 0, 1, 0, 0, 0, 0]) + question[12:], address)
"""
# The checks that must report "unknown" on every host because no kubelet has joined, each with the expected reason.
NO_KUBELET = {
    **dict.fromkeys(
        ("kubelet_without_api_server", "kubelet_refused"), "there is no kubelet.conf on this host."
    ),
    "static_pod_not_listed": "could not compare the node's static pods with those of the API server.",
}
# The additional check that reports "unknown" if Kubespray is not installed. These tests must pass in both cases.
NO_KUBESPRAY = (
    {}
    if installed_kubespray()
    else {"upgrade_unfinished": "The requirements of this Kubespray configuration are unknown."}
)
# The command of Kubespray's task 'Configure | Wait for etcd cluster to be healthy'.
KUBESPRAYS_TEST = (
    "set -o pipefail && /usr/local/bin/etcdctl endpoint --cluster status && /usr/local/bin/etcdctl endpoint --cluster "
    "health 2>&1 | grep -v 'Error: unhealthy cluster' >/dev/null"
)


def answers() -> dict[str, object]:
    """Return the API server's responses for a healthy cluster of these hosts, based on the API reference."""

    def node(name: str) -> dict[str, object]:
        control_plane = {"node-role.kubernetes.io/control-plane": ""} if name == "ver1" else {}
        taint = {"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"}
        return {
            "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name, **control_plane}},
            "spec": {"taints": [taint]} if control_plane else {},
            "status": {
                "addresses": [{"type": "InternalIP", "address": HOSTS[name]}],
                "conditions": [{"type": "Ready", "status": "True"}],
                "nodeInfo": {"kubeletVersion": "v1.35.4"},
            },
        }

    ready = [{"ready": True, "state": {"running": {}}}]
    nothing: dict[str, object] = {"metadata": {}, "items": []}
    dns = {"metadata": {"name": "coredns"}, "spec": {"replicas": 1}}
    return {
        **dict.fromkeys(("daemonsets", "poddisruptionbudgets", "networkpolicies"), nothing),
        **dict.fromkeys(
            ("validatingwebhookconfigurations", "mutatingwebhookconfigurations"), nothing
        ),
        "apiservices": nothing,
        **dict.fromkeys(("configmaps", "services", "serviceaccounts"), nothing),
        **dict.fromkeys(("roles", "rolebindings", "clusterroles", "clusterrolebindings"), nothing),
        "readyz": "ok",
        "deployments": {"metadata": {}, "items": [dns]},
        "version": {"gitVersion": "v1.35.4"},
        "nodes": {"items": [node(name) for name in HOSTS]},
        "pods": {
            "items": [
                {
                    "metadata": {"name": f"coredns-{name}", "labels": {"k8s-app": "kube-dns"}},
                    "spec": {"nodeName": name},
                    "status": {"phase": "Running", "containerStatuses": ready},
                }
                for name in HOSTS
            ]
        },
    }


@pytest.fixture(scope="module")
def state(boot: Callable[[str], Path]) -> Path:
    return boot(SPEC)


@pytest.fixture(scope="module")
def members(state: Path, tmp_path_factory: pytest.TempPathFactory) -> Members:
    """The hosts as Kubespray leaves them, except that etcd on ver3 has never been able to start."""
    made = Members(HOSTS, state, tmp_path_factory.mktemp("certificates"))
    everywhere = {
        "etc/kubernetes/kubelet-config.yaml": "clusterDomain: cluster.local\nclusterDNS:\n- 127.0.0.1\n"
        "healthzPort: 0\n",
        "etc/sysctl.d/99-sysctl.conf": "net.ipv4.ip_forward=1\n",
        "opt/dns.py": DNS,
    }
    control_plane = {
        "etc/kubernetes/admin.conf": ADMIN_CONF,
        "usr/local/bin/kubectl": KUBECTL,
        # Port 0 disables the health endpoint of these components, which do not run on the test hosts.
        "etc/kubernetes/manifests/kube-scheduler.yaml": "    - --secure-port=0\n",
        "etc/kubernetes/manifests/kube-controller-manager.yaml": "    - --secure-port=0\n",
        **{f"opt/answers/{name}": json.dumps(answer) for name, answer in answers().items()},
    }
    for host in HOSTS:
        made.install(host, {**everywhere, **control_plane} if host == "ver1" else everywhere)
        made.on(
            host, "sysctl -qw net.ipv4.ip_forward=1; systemd-run -q --unit=dns python3 /opt/dns.py"
        )
        for service in ("kubelet", "containerd"):
            made.on(host, f"systemd-run -q --unit={service} sleep infinity")
    made.on("ver3", "sed -i.good s,^ETCD_DATA_DIR=.*,ETCD_DATA_DIR=/dev/null/etcd, /etc/etcd.env")
    made.on("ver3", "systemctl daemon-reload; systemctl start --no-block etcd")
    made.start("ver1", "ver2")
    return made


@pytest.fixture(scope="module")
def whole(members: Members) -> Members:
    """The same hosts with etcd on ver3 repaired, so that the cluster is healthy."""
    members.on("ver3", "mv /etc/etcd.env.good /etc/etcd.env")
    members.start("ver3")
    return members


@pytest.fixture
def cluster(state: Path, tmp_path: Path) -> Path:
    """A user's directory with an inventory and the SSH variables."""
    write_inventory(tmp_path, "ver1: , ver2: , ver3: ")
    (tmp_path / "ansible.cfg").write_text(CONFIG)
    (tmp_path / "group_vars" / "all").mkdir(parents=True)
    shutil.copy(state / "vars.yml", tmp_path / "group_vars" / "all")
    (tmp_path / "group_vars" / "all" / "no_pods.yml").write_text("k8n_verify_workload: false\n")
    (tmp_path / "kept").mkdir()
    with tarfile.open(tmp_path / "kept" / "2026-01-01T00-00-00Z.tar.gz", "w:gz") as tar:
        tar.add(tmp_path / "ansible.cfg", "snapshot.db")
    (tmp_path / "group_vars" / "all" / "backup.yml").write_text(
        "k8n_snapshot_dir: kept\nk8n_snapshot_max_age_hours: 0\n"
    )
    tmp_path.chmod(0o700)
    return tmp_path


def write_inventory(folder: Path, etcd: str, more: str = "") -> None:
    hosts = "\n".join(
        f"    {name}: {{ip: {address}, ansible_host: {address}}}" for name, address in HOSTS.items()
    )
    (folder / "hosts.yml").write_text(INVENTORY(hosts=hosts + more, etcd=etcd))


def verify(cluster: Path, *arguments: str) -> Ran:
    return run(
        "ansible-playbook",
        "k8n.cluster.verify",
        "-e",
        "k8n_report_dir=reports",
        *arguments,
        cwd=cluster,
    )


def said(cluster: Path, status: str) -> dict[str, dict[str, str]]:
    """Return the messages of the checks that have `status` in verify's report, keyed by host and then by check id."""
    document = json.loads((cluster / "reports" / "verify.json").read_text())
    found: dict[str, dict[str, str]] = {}
    for place in [*document["others"], *document["hosts"]]:
        for name, check in place["checks"].items():
            if check["status"] == status:
                text = (
                    check["problems"][0]["message"]
                    if "problems" in check
                    else check.get("reason", "")
                )
                found.setdefault(place["name"], {})[name] = text
    return found


def test_etcd_member_that_never_started_is_reported_although_kubesprays_health_check_passes(
    members: Members, cluster: Path
) -> None:
    tls = (
        f"ETCDCTL_API=3 ETCDCTL_CACERT=/{CERTIFICATES}/ca.pem ETCDCTL_CERT=/{CERTIFICATES}/admin-ver1.pem "
        f"ETCDCTL_KEY=/{CERTIFICATES}/admin-ver1-key.pem ETCDCTL_ENDPOINTS="
        + ",".join(f"https://{address}:2379" for address in HOSTS.values())
    )
    # Kubespray's own health check succeeds although one of the three members is down. verify must fail.
    members.on("ver1", f"env {tls} bash -c {shlex.quote(KUBESPRAYS_TEST)}")

    ran = verify(cluster)

    assert ran.code == 2, ran.output[-3000:]
    assert "\nVERIFY: 2 of 3 hosts without findings. Found: 1 blocking.\n" in ran.output
    found = said(cluster, "block")
    assert {place: [*checks] for place, checks in found.items()} == {
        "ver3": ["etcd_member_missing"]
    }
    assert re.fullmatch(
        r"This host is in the group etcd, but it is a registered member that has never started \(etcd\.service is "
        r"(activating|failed)\)\. 2 of 3 members respond, quorum is 2: one more failure loses quorum\. "
        r"Evidence from etcd\.service exited with status 1: .*/dev/null/etcd.*",
        found["ver3"]["etcd_member_missing"],
    )
    assert said(cluster, "unknown")["ver3"] == {
        **NO_KUBELET,
        **NO_KUBESPRAY,
        "etcd_member_unhealthy": "the host has no etcd member to query.",
        "etcd_alarm": "this host's etcd member is not responding.",
        "etcd_database_large": "this host's etcd member is not responding.",
    }


def test_healthy_cluster_has_no_findings(whole: Members, cluster: Path) -> None:
    ran = verify(cluster)

    assert ran.code == 0, ran.output[-3000:]
    assert "\nVERIFY: 3 of 3 hosts without findings.\n" in ran.output
    # Some checks are unknown or skipped here, because no kubelet has joined, no image is present and there is no state
    # file.
    assert said(cluster, "unknown") == dict.fromkeys(HOSTS, NO_KUBELET | NO_KUBESPRAY)
    off = "k8n_verify_workload is false."
    assert f"\nTraffic was not tested: {off}\n" in ran.output
    assert {
        place: {name for name, why in checks.items() if why != off}
        for place, checks in said(cluster, "skipped").items()
    } == {
        "(cluster)": {"api_address_down", "system_object_missing", "snapshot_outdated"},
        **{
            host: {"hardening_not_in_effect", "image_registry_silent", "host_changed"}
            for host in HOSTS
        },
    }
    # All other checks passed; the five control plane checks run only on ver1.
    passed = {place: len(checks) for place, checks in said(cluster, "passed").items()}
    of_a_host = 29 - len(NO_KUBESPRAY)
    assert passed == {"(cluster)": 22, "ver1": of_a_host + 5, "ver2": of_a_host, "ver3": of_a_host}
    assert SECRET not in ran.output
    assert not (cluster / "artifacts").exists()
    # Neither kubectl nor verify left files on the host.
    assert whole.on("ver1", "ls -A /root; ls -A /root/.ansible/tmp 2> /dev/null || true").split() == [
        ".bashrc", ".profile", ".ssh",
    ]  # fmt: skip


@pytest.mark.usefixtures("whole")
def test_kubeconfig_is_saved_locally_if_k8n_fetch_kubeconfig_is_true(cluster: Path) -> None:
    ran = verify(cluster, "-e", "k8n_fetch_kubeconfig=true", "-vvv", "--diff")

    assert ran.code == 0, ran.output[-3000:]
    assert SECRET not in ran.output
    kubeconfig = cluster / "artifacts" / "admin.conf"
    assert stat.S_IMODE(kubeconfig.stat().st_mode) == 0o600
    named = ADMIN_CONF.replace("kubernetes-admin@", "").replace("cluster.local", cluster.name)
    named = named.replace("kubernetes-admin", f"{cluster.name}-admin")
    wanted = yaml.safe_load(named.replace("127.0.0.1", HOSTS["ver1"]))
    del wanted["preferences"]
    # Each API server also gets a context of its own.
    (server,), (context,) = wanted["clusters"], wanted["contexts"]
    own = {**context["context"], "cluster": f"{cluster.name}-ver1"}
    direct = {**server["cluster"], "tls-server-name": "kubernetes"}
    wanted["clusters"].append({"name": own["cluster"], "cluster": direct})
    wanted["contexts"].append({"name": own["cluster"], "context": own})
    assert yaml.safe_load(kubeconfig.read_text()) == wanted


def test_lost_quorum_and_unapplied_sysctl_are_reported(whole: Members, cluster: Path) -> None:
    whole.on("ver1", "sysctl -qw net.ipv4.ip_forward=0")
    for host in ("ver2", "ver3"):
        whole.on(host, "systemctl stop etcd")
    try:
        whole.wait_until_without_leader("ver1")
        ran = verify(cluster)
    finally:
        whole.on("ver1", "sysctl -qw net.ipv4.ip_forward=1")
        whole.start("ver2", "ver3")

    assert ran.code == 2
    found = said(cluster, "block")
    assert {place: [*checks] for place, checks in found.items()} == {
        "(cluster)": ["etcd_no_leader"],
        "ver1": ["sysctl_not_loaded"],
        "ver2": ["etcd_member_unhealthy"],
        "ver3": ["etcd_member_unhealthy"],
    }
    assert found["(cluster)"]["etcd_no_leader"] == (
        "ver1 reports no etcd leader: 1 of 3 members respond, and quorum is 2. etcd accepts no writes."
    )
    assert found["ver2"]["etcd_member_unhealthy"].startswith(
        "This host's etcd member is not responding (etcd.service is inactive): "
    )
    assert found["ver1"]["sysctl_not_loaded"] == (
        "Kernel settings in /etc/sysctl.d/99-sysctl.conf are not applied: net.ipv4.ip_forward is 0 instead of 1."
    )


@pytest.mark.usefixtures("whole")
def test_etcd_member_missing_from_the_inventory_is_reported(cluster: Path) -> None:
    write_inventory(cluster, "ver1: , ver2: ")

    ran = verify(cluster)

    assert ran.code == 2
    assert said(cluster, "block")["(cluster)"]["etcd_member_foreign"].startswith(
        "etcd has members that are not in the inventory's etcd group: etcd3 (10.108.2.13)."
    )


@pytest.mark.usefixtures("whole")
def test_verify_fails_if_all_hosts_became_unreachable_in_earlier_plays(cluster: Path) -> None:
    """Once all hosts are unreachable, Ansible skips through the remaining plays and its recap shows failed=0."""
    (cluster / "site.yml").write_text(
        "- hosts: k8s_cluster\n  gather_facts: false\n  tasks:\n"
        "    - ansible.builtin.ping:\n"
        "      vars: {ansible_port: \"{{ 9 if inventory_hostname == 'ver1' else 22 }}\"}\n"
        "- hosts: k8s_cluster\n  gather_facts: false\n  tasks:\n"
        "    - ansible.builtin.ping:\n      vars: {ansible_port: 9}\n"
        "- hosts: k8s_cluster\n  gather_facts: false\n  tasks:\n"
        "    - ansible.builtin.fail: {msg: nobody is here}\n"
        "- import_playbook: k8n.cluster.verify\n"
    )

    ran = run("ansible-playbook", "site.yml", "-e", "k8n_report_dir=reports", cwd=cluster)

    assert "nobody is here" not in ran.output
    assert ran.code != 0
    assert {place: [*checks] for place, checks in said(cluster, "block").items()} == {
        host: ["probe_failed"] for host in HOSTS
    }
    # state_unreadable is the only check that can pass, because it is the only one that needs no data from a host.
    assert said(cluster, "passed") == {"(cluster)": {"state_unreadable": ""}}
    assert "3 problems to fix. See the findings and fixes above." in ran.output


@pytest.mark.usefixtures("whole")
def test_unreachable_host_is_reported_and_its_etcd_and_node_health_come_from_other_hosts(
    cluster: Path,
) -> None:
    ran = verify(
        cluster, "-e", '{"ansible_port": "{{ 9 if inventory_hostname == \'ver3\' else 22 }}"}'
    )

    assert ran.code == 2
    assert {place: [*checks] for place, checks in said(cluster, "block").items()} == {
        "ver3": ["unreachable"]
    }
    assert "sysctl_not_loaded" in said(cluster, "unknown")["ver3"]
    # These checks pass for the unreachable ver3, because the other hosts report that its etcd member responds and its
    # node is Ready.
    assert {"etcd_member_unhealthy", "node_not_ready"} <= said(cluster, "passed")["ver3"].keys()


def test_host_that_hangs_after_login_does_not_block_the_others(
    whole: Members, cluster: Path
) -> None:
    whole.on(
        "ver3",
        "printf '#!/bin/sh\\necho $$ >> /run/hangs\\nexec sleep 3600\\n' > /usr/local/bin/hangs; "
        "chmod +x /usr/local/bin/hangs",
    )
    python = "{{ '/usr/local/bin/hangs' if inventory_hostname == 'ver3' else '/usr/bin/python3' }}"
    started = time.monotonic()
    try:
        ran = verify(
            cluster,
            "-e",
            json.dumps({"ansible_python_interpreter": python, "k8n_probe_timeout": 30}),
        )
    finally:
        whole.on("ver3", "kill $(cat /run/hangs); rm /usr/local/bin/hangs /run/hangs")

    assert ran.code == 2
    # The hanging host would block for an hour, so finishing within five minutes shows that verify's timeout worked.
    assert time.monotonic() - started < 300
    found = said(cluster, "block")
    assert {place: [*checks] for place, checks in found.items()} == {"ver3": ["probe_failed"]}
    assert re.search(r"\b30\b", found["ver3"]["probe_failed"])
    assert "etcd_member_missing" in said(cluster, "passed")["ver1"]


def test_preflight_does_not_restart_a_running_etcd_or_report_its_ports_and_data_as_problems(
    whole: Members, cluster: Path, kubespray: Path
) -> None:
    """preflight accepts a host on which etcd already runs.

    It must not report etcd's ports as taken or etcd's data as leftovers, and its port test must use the running etcd.
    """
    state = "systemctl show etcd -p MainPID -p ExecMainStartTimestampMonotonic -p NRestarts"
    before = {host: whole.on(host, state) for host in HOSTS}

    ran = run(
        "ansible-playbook", "k8n.cluster.preflight", "-e", "k8n_report_dir=reports", cwd=cluster
    )

    assert {host: whole.on(host, state) for host in HOSTS} == before
    assert "ExecMainStartTimestampMonotonic=0" not in "".join(before.values())
    document = json.loads((cluster / "reports" / "preflight.json").read_text())
    checks = {each["name"]: each["checks"] for each in document["hosts"]}
    assert list(checks) == [*HOSTS], ran.output[-3000:]
    for each in checks.values():
        assert each["port_taken"]["status"] == "skipped"
        # The ports can appear in either order.
        assert re.fullmatch(
            r"The existing cluster on this host uses these ports: "
            r"etcd \((2379|2380)/tcp\), etcd \((?!\1)23[78][09]/tcp\)\.",
            each["port_taken"]["reason"],
        )
        assert each["remains_of_cluster"] == {
            "status": "skipped",
            "reason": (
                "A cluster deployed by Kubespray is already running on this host (kubelet.service, etcd.service)."
            ),
        }
        assert each["port_blocked"]["status"] == "passed", each["port_blocked"]


@pytest.mark.usefixtures("whole", "kubespray")
def test_deploy_rejects_localhost_in_the_inventory_before_contacting_hosts(cluster: Path) -> None:
    write_inventory(
        cluster, "ver1: , ver2: , ver3: ", "\n    localhost: {ansible_connection: local}"
    )

    ran = run("ansible-playbook", "-b", "k8n.cluster.deploy", cwd=cluster)

    assert ran.code == 2
    assert ran.tasks() == ["Check that Kubespray can run and the waivers are valid"]
    assert (
        "- localhost is listed in the inventory, although not in a Kubespray group: Kubespray's run_once checks may "
        "use its variables instead of the cluster's, and miss errors. Remove localhost from the inventory; Ansible "
        "provides it implicitly."
    ) in ran.output


def test_deploy_playbook_ends_with_verify_then_a_snapshot_then_unlock() -> None:
    def last_two(name):
        parts = yaml.safe_load((ROOT / f"playbooks/__internal/{name}.yml").read_text())
        return [each.get("ansible.builtin.import_playbook", each["name"]) for each in parts[-2:]]

    installation, unlock = last_two("install")
    assert "install_prepared.yml" in installation and unlock == "k8n.cluster.__internal.unlock"
    assert last_two("install_prepared") == ["k8n.cluster.verify", "Back up the deployed cluster"]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests from Kubespray variables to host findings: API endpoint, DNS, prerequisites and bind addresses."""

from __future__ import annotations

import re
import socket
import subprocess
import threading
from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.k8n.cluster.plugins.module_utils._host.collect import PARTS
from ansible_collections.k8n.cluster.plugins.module_utils._host.prerequisites import (
    cpu_lacks,
    dnf_python,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host.judge import JUDGES
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host, Judged
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import (
    api_endpoint,
    dns,
    ports,
    prerequisites,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.files import (
    as_templates,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.values import Values

ETC, RESOLVED = "/etc/resolv.conf", "/run/systemd/resolve/resolv.conf"
VIP = "kube_vip_enabled: true, kube_vip_controlplane_enabled: true, kube_vip_arp_enabled: true"
BALANCER = "loadbalancer_apiserver: {address: 192.0.2.9}"
NAMED = f"{BALANCER}, apiserver_loadbalancer_domain_name: api.example.com"
FLANNEL, CALICO = "kube_network_plugin: flannel", "kube_network_plugin: calico"
NETWORK = {
    "interfaces": [
        {"name": "eth0", "addresses": ["192.0.2.2/24", "192.0.2.9/32"]},
        {"name": "eth1", "addresses": ["198.51.100.2/24"]},
    ],
    "default": {"dev": "eth0"},
}


def host_with(text, root=Path("/nonexistent"), extra_vars=()):
    given = yaml.safe_load(
        f"{{inventory_hostname: n1, kube_apiserver_port: 6443, dns_mode: coredns, "
        f"resolvconf_mode: host_resolvconf, {text}}}"
    )
    values = Values(as_templates(given), DataLoader())
    settings = {
        "api_endpoint": api_endpoint.read(root, values),
        "dns": dns.read(root, values, extra_vars),
        "prerequisites": prerequisites.read(values),
        "ports": ports.read(root, values, values),
        "network": {"dns": ["169.254.25.10"]},
        "kubeadm": {"ignored": given.get("ignored", [])},
    }
    own = {name: given[name] for name in prerequisites.PER_HOST if name in given}
    return Host("n1", frozenset({"kube_control_plane", "kube_node", "k8s_cluster"}), own, settings)


def system(name="debian", version="12", kernel="6.1.0"):
    return {"system": {"os": {"id": name, "version": version}, "kernel": kernel}}


def judged(name, host, found):
    common = {**system(), "network": NETWORK, "kubeadm": None, "root": True, "dnf_python": ""}
    return Judged().add(JUDGES[name].CHECKS, JUDGES[name].judge({**common, **found}, host))


def levels(result):
    return [(each["id"], each["severity"]) for each in result.problems]


def write(root, name, content):
    path = root / name.lstrip("/")
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(content)


@pytest.mark.parametrize(
    ("reply", "state"), [(None, "refused"), (b"", "open"), (b"HTTP/1.1 400", "http")]
)
def test_a_load_balancer_without_a_backend_does_not_block(reply, state, monkeypatch):
    monkeypatch.setitem(PARTS["api_endpoint"].collect.__globals__, "_BRIEF_SECONDS", 30)

    def serve():
        with server.accept()[0] as connection:
            connection.recv(100)
            connection.sendall(reply)

    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))
        if reply is not None:
            server.listen()
            threading.Thread(target=serve, daemon=True).start()
        host = host_with(
            f"loadbalancer_apiserver: {{address: 127.0.0.1, port: {server.getsockname()[1]}}}"
        )
        found = PARTS["api_endpoint"].collect(JUDGES["api_endpoint"].wants(host))
    assert found["state"] == state
    assert levels(judged("api_endpoint", host, found)) == (
        [] if state == "open" else [("api_endpoint_unreachable", "warn")]
    )


@pytest.mark.parametrize(
    ("state", "virtual", "ran", "expected"),
    [
        ("unreachable", False, False, ["block"]),
        ("absent", False, False, ["warn"]),
        ("absent", True, False, []),
        ("timeout", False, False, ["warn"]),
        ("unreachable", True, False, []),
        ("refused", True, False, ["warn"]),
        ("open", True, True, []),
    ],
)
def test_unreachable_api_endpoint_is_reported_unless_it_is_a_virtual_ip_yet_to_be_created(
    state, virtual, ran, expected
):
    found = {"state": state, "error": "reason", "virtual": virtual, "kubeadm": {"ran": ran}}
    assert [
        each[1] for each in levels(judged("api_endpoint", host_with(BALANCER), found))
    ] == expected


def test_suggested_command_adds_the_unresolvable_load_balancer_name_to_etc_hosts(tmp_path):
    found = {"state": "unresolved", "error": "Name or service not known"}
    (problem,) = judged("api_endpoint", host_with(NAMED), found).problems
    subprocess.run(
        ["sh", "-c", problem["commands"][0]["line"].replace("/etc/", "")], cwd=tmp_path, check=True
    )
    assert (tmp_path / "hosts").read_text() == "\n192.0.2.9 api.example.com\n"


def test_load_balancer_is_checked_by_address_if_kubespray_adds_its_name_to_etc_hosts(tmp_path):
    write(tmp_path, "roles/kubernetes/preinstall/tasks/0090-etchosts.yml", "")
    assert host_with(NAMED, tmp_path).settings["api_endpoint"]["host"] == "192.0.2.9"


MISSING, BROKEN = ("kubelet_resolv_conf_missing", "block"), ("dns_forwarding_broken", "block")
PLAIN, STUB = {ETC: "192.0.2.53"}, {ETC: "127.0.0.53", RESOLVED: "192.0.2.53"}
UBUNTU = system("ubuntu", "24.04")


@pytest.mark.parametrize(
    ("text", "facts", "files", "expected"),
    [
        ("", {}, PLAIN, []),
        ("", UBUNTU, PLAIN, [MISSING]),
        (f"kube_resolv_conf: {ETC}", UBUNTU, PLAIN, [MISSING]),
        (f"kubelet_config_extra_args: {{resolvConf: {ETC}}}", UBUNTU, PLAIN, []),
        ("kube_resolv_conf: /etc/other.conf", {}, PLAIN, [MISSING]),
        ("", UBUNTU, STUB, []),
        ("", UBUNTU, {**STUB, RESOLVED: ""}, [BROKEN]),
        ("", system("ubuntu", "26.04"), STUB, [BROKEN]),
        ("", system("flatcar"), STUB, []),
        ("", {}, STUB, [BROKEN]),
        ("", {"kubeadm": {"ran": True}}, STUB, [(BROKEN[0], "warn")]),
        ("upstream_dns_servers: [192.0.2.53]", {}, STUB, [(BROKEN[0], "warn")]),
        ("upstream_dns_servers: [192.0.2.53]", UBUNTU, STUB, []),
        ("upstream_dns_servers: [192.0.2.53]", system("flatcar"), STUB, []),
        ("upstream_dns_servers: [192.0.2.53]", {}, {**STUB, ETC: "127.0.0.53 192.0.2.53"}, []),
        ("upstream_dns_servers: [192.0.2.53]", {}, {ETC: "127.0.0.1"}, []),
        (
            "upstream_dns_servers: [192.0.2.53], resolvconf_mode: none",
            {},
            {ETC: "127.0.0.1"},
            [(BROKEN[0], "warn")],
        ),
        ("upstream_dns_servers: '{{ unknown }}'", {}, STUB, [(BROKEN[0], "warn")]),
        (f"kube_resolv_conf: {RESOLVED}", {}, STUB, []),
        ("systemd_resolved_disable_stub_listener: true", {}, STUB, []),
        ("dns_mode: manual", {}, STUB, [(BROKEN[0], "warn")]),
        ("dns_mode: manual", {}, PLAIN, []),
        ("", {}, {ETC: "169.254.25.10"}, [BROKEN]),
        ("", {}, {ETC: "169.254.25.10 192.0.2.53"}, [(BROKEN[0], "warn")]),
        ("upstream_dns_servers: [192.0.2.53]", {}, {ETC: "169.254.25.10 192.0.2.53"}, []),
        ("", {}, {ETC: "::1 192.0.2.53"}, [(BROKEN[0], "warn")]),
        ("disable_host_nameservers: true", {}, PLAIN, [(BROKEN[0], "warn"), BROKEN]),
        ("disable_host_nameservers: true, nameservers: [192.0.2.53]", {}, {ETC: "127.0.0.1"}, []),
    ],
)
def test_resolv_conf_for_pods_is_reported_if_missing_or_without_a_usable_upstream_server(
    text, facts, files, expected, tmp_path
):
    write(tmp_path, "roles/kubernetes/node/vars/ubuntu-24.yml", f"kube_resolv_conf: {RESOLVED}")
    for name, servers in files.items():
        write(tmp_path, name, "".join(f"nameserver {each}\n" for each in servers.split()))
    host = host_with(text, tmp_path)
    found = PARTS["cluster_dns"].collect(
        {**JUDGES["cluster_dns"].wants(host), "dns_servers": []}, tmp_path
    )
    assert levels(judged("cluster_dns", host, {**found, **facts})) == expected


@pytest.mark.parametrize("given", ["", "upstream_dns_servers: [192.0.2.53]"])
def test_suggested_settings_give_pods_the_servers_of_systemd_resolved(given):
    files = {name: [server] for name, server in STUB.items()}
    found = {**system("ubuntu", "26.04"), "files": files, "servers": []}
    (problem,) = judged("cluster_dns", host_with(given), found).problems
    setting = re.search(r"Set (kube_resolv_conf: \S+)", problem["fix"])[1]
    fixed = host_with(f"upstream_dns_servers: [192.0.2.53], {setting}")
    assert judged("cluster_dns", fixed, found).problems == []


@pytest.mark.parametrize(
    ("given", "resolved", "fix"),
    [
        (f"kubelet_config_extra_args: {{resolvConf: {ETC}}}", "192.0.2.53", f"Replace {ETC} with"),
        ("", "127.0.0.1", "List a name server that pods can reach"),
    ],
)
def test_kube_resolv_conf_is_not_suggested_if_it_would_not_help(given, resolved, fix):
    found = {"files": {ETC: ["127.0.0.53"], RESOLVED: [resolved]}, "servers": []}
    host = host_with(f"upstream_dns_servers: [192.0.2.53], {given}")
    (problem,) = judged("cluster_dns", host, found).problems
    assert problem["fix"].startswith(fix)


def test_kube_resolv_conf_as_an_extra_variable_overrides_the_os_specific_kubespray_value(tmp_path):
    write(tmp_path, "roles/kubernetes/node/vars/ubuntu-24.yml", f"kube_resolv_conf: {RESOLVED}")
    host = host_with(f"kube_resolv_conf: {ETC}", tmp_path, ["kube_resolv_conf"])
    found = {**UBUNTU, "files": {ETC: ["192.0.2.53"]}, "servers": []}
    assert judged("cluster_dns", host, found).passed == [MISSING[0], BROKEN[0]]


def test_unresponsive_upstream_dns_server_warns():
    host = host_with(
        "upstream_dns_servers: ['192.0.2.1:53', 'tls://192.0.2.3'], "
        "coredns_external_zones: [{nameservers: [169.254.25.10]}]"
    )
    assert JUDGES["cluster_dns"].wants(host)["dns_servers"] == ["192.0.2.1"]
    found = {
        "files": {ETC: []},
        "servers": [{"address": "192.0.2.1", "ms": None, "error": "no answer"}],
    }
    assert levels(judged("cluster_dns", host, found)) == [("dns_upstream_unreachable", "warn")]


INTERFACE, ADDRESS = ("interface_missing", "block"), ("node_address_conflict", "block")
DOUBTFUL, SYSTEM = ("node_address_conflict", "warn"), ("prerequisite_missing", "warn")


@pytest.mark.parametrize(
    ("text", "bad", "good", "facts", "expected"),
    [
        (f"{VIP}, kube_vip_interface", "absent0", "lo", {}, INTERFACE),
        (f"{FLANNEL}, flannel_interface", "192.0.2.3", "192.0.2.2", {}, INTERFACE),
        (f"{FLANNEL}, flannel_interface_regexp", "^ens", r"'192\\.0\\.2\\.\\d+'", {}, INTERFACE),
        (
            f"{CALICO}, calico_ip_auto_method",
            "interface=ens.*",
            "'interface=ens.*,eth1'",
            {},
            INTERFACE,
        ),
        (f"{CALICO}, calico_ip_auto_method", "cidr=10.0.0.0/8", "cidr=192.0.2.0/24", {}, INTERFACE),
        ("kube_network_plugin: macvlan, macvlan_interface", "absent0", "lo", {}, INTERFACE),
        ("kube_network_plugin: kube-ovn, kube_ovn_iface", "eth2", "eth1", {}, INTERFACE),
        ("kube_apiserver_bind_address", "192.0.2.3", "'::'", {}, INTERFACE),
        (f"{VIP}, kube_vip_address", "192.0.2.2", "192.0.2.9", {}, ADDRESS),
        (f"{VIP}, kube_vip_address", "203.0.113.9", "192.0.2.10", {}, DOUBTFUL),
        (
            f"{VIP}, kube_vip_interface: eth1, kube_vip_address",
            "192.0.2.10",
            "198.51.100.9",
            {"interfaces": {"eth1": True}},
            DOUBTFUL,
        ),
        (f"{FLANNEL}, flannel_backend_type: host-gw, ip", "203.0.113.1", "192.0.2.1", {}, DOUBTFUL),
        (
            "kube_network_plugin: cilium, cilium_pool_cidr",
            "192.0.0.0/16",
            "10.0.0.0/16",
            {},
            ADDRESS,
        ),
        (
            "metallb_enabled: true, metallb_config",
            "{address_pools: {a: {ip_range: [192.0.2.1-192.0.2.5]}}}",
            "{}",
            {},
            DOUBTFUL,
        ),
        (
            "kubelet_systemd_hardening: true, kubelet_secure_addresses",
            "localhost 10.0.0.1",
            "localhost 192.0.2.0/24",
            {},
            ADDRESS,
        ),
        (
            "kube_oidc_auth: true, kube_oidc_ca_file",
            "/nonexistent",
            __file__,
            {},
            (SYSTEM[0], "block"),
        ),
        ("kata_containers_enabled", "true", "false", {"files": {"/dev/kvm": False}}, SYSTEM),
        (
            "kube_network_plugin: cilium, cilium_version",
            "1.19.3",
            "1.17.0",
            system(kernel="5.4.0-1"),
            SYSTEM,
        ),
        (f"{CALICO}, calico_bpf_enabled", "true", "false", system(kernel="5.15.0-1-kvm"), SYSTEM),
        (
            "container_manager: containerd, containerd_version: 2.2.3, containerd_static_binary",
            "'False'",
            "'True'",
            {"glibc": "glibc 2.31"},
            (SYSTEM[0], "block"),
        ),
        ("ntp_enabled: true, ntp_package", "ntp", "ntpsec", UBUNTU, SYSTEM),
        ("resolvconf_mode", "docker_dns", "none", system("flatcar"), SYSTEM),
    ],
)
def test_each_prerequisite_rejects_a_bad_value_and_accepts_a_good_one(
    text, bad, good, facts, expected
):
    for value, findings in ((bad, [expected]), (good, [])):
        host = host_with(f"{text}: {value}")
        found = PARTS["prerequisites"].collect(JUDGES["prerequisites"].wants(host))
        result = judged("prerequisites", host, {**found, **facts})
        assert (levels(result), result.unknown) == (findings, [])


@pytest.mark.parametrize(
    ("text", "found"),
    [
        (f"{VIP}, kube_vip_interface: null", {}),
        (f"{CALICO}, calico_ip_auto_method: 'interface=eth[[:digit:]]'", {}),
        (f"{CALICO}, calico_ip_auto_method: interface=eth0", {"network": None}),
    ],
)
def test_a_prerequisite_that_cannot_be_evaluated_is_unknown(text, found):
    result = judged("prerequisites", host_with(text), found)
    assert (result.problems, [each.id for each in result.unknown]) == ([], ["interface_missing"])


BOUND = "kube_apiserver_bind_address: 192.0.2.2"
CACHE = "enable_nodelocaldns: true, nodelocaldns_ip: 169.254.25.10"


@pytest.mark.parametrize(
    ("text", "address", "port", "expected"),
    [
        ("", "192.0.2.9", 6443, ["block"]),
        (BOUND, "0.0.0.0", 6443, ["block"]),
        (BOUND, "::ffff:c000:202", 6443, ["block"]),
        (BOUND, "192.0.2.9", 6443, ["block"]),
        (f"{BOUND}, ignored: [port-6443]", "192.0.2.9", 6443, []),
        (CACHE, "0.0.0.0", 53, ["block"]),
        (CACHE, "127.0.0.53", 53, []),
    ],
)
def test_listener_on_a_required_port_blocks_only_if_it_conflicts_with_the_bind_or_kubeadm(
    text, address, port, expected
):
    taken = {
        "protocol": "tcp",
        "port": port,
        "address": address,
        "process": "other",
        "pid": 7,
        "unit": None,
    }
    assert [
        each[1] for each in levels(judged("ports", host_with(text), {"taken": [taken]}))
    ] == expected


def test_haproxy_on_port_6443_of_another_address_passes_once_kubeadm_has_run():
    taken = {"protocol": "tcp", "port": 6443, "address": "192.0.2.9", "process": "haproxy"}
    found = {"taken": [taken], "kubeadm": {"ran": True}}
    assert judged("ports", host_with(BOUND), found).passed == ["port_taken"]


@pytest.mark.parametrize(
    ("calico", "cpu", "python", "blocks"),
    [
        ("3.31.5", "flags", "3.9", 1),
        ("3.30.6", "flags", "3.12", 0),
        ("3.31.5", "Features", "3.9", 0),
        ("3.30.6", "flags", "3.6", 1),
    ],
)
def test_cpu_too_old_for_calico_or_old_dnf_python_blocks(tmp_path, calico, cpu, python, blocks):
    (tmp_path / "platform").symlink_to(f"platform-python{python}")
    write(tmp_path, "dnf", f"#!{tmp_path}/platform -s\n")
    found = {
        "cpu_lacks": cpu_lacks(f"{cpu}\t: fpu cx16\n"),
        "dnf_python": dnf_python(f"{tmp_path}/dnf"),
    }
    assert (
        levels(judged("prerequisites", host_with(f"{CALICO}, calico_version: {calico}"), found))
        == [(SYSTEM[0], "block")] * blocks
    )


@pytest.mark.parametrize(("unit", "level"), [("kubelet", "block"), ("containerd", "warn")])
def test_systemd_drop_in_that_overrides_execstart_is_reported_and_the_fix_command_disables_it(
    tmp_path, unit, level
):
    def problems():
        return judged("remains", host, PARTS["remains"].collect({}, tmp_path)).problems

    host = host_with("")
    host.settings["container_manager"] = "containerd"
    write(
        tmp_path,
        f"usr/lib/systemd/system/{unit}.service.d/10-a.conf",
        f"ExecStart=\nExecStart=/usr/bin/{unit} -v",
    )
    write(tmp_path, f"etc/systemd/system/{unit}.service.d/20-b.conf", "LimitNOFILE=9")
    (problem,) = problems()
    assert problem["severity"] == level
    move = problem["commands"][0]["line"].partition("&&")[0].replace(" /usr", " usr")
    subprocess.run(move.split(), cwd=tmp_path, check=True)
    assert not problems()


@pytest.mark.parametrize(
    ("wanted", "has_ping", "warns"), [(True, False, 1), (True, True, 0), (False, False, 0)]
)
def test_missing_ping_is_reported_if_kubespray_will_run_it(monkeypatch, wanted, has_ping, warns):
    monkeypatch.setattr("shutil.which", lambda name, path=None: has_ping and path and name)
    found = {"ping": PARTS["prerequisites"].collect({})["ping"]}
    result = judged("prerequisites", host_with(f"ping_access_ip: {wanted}"), found)
    assert levels(result) == [(SYSTEM[0], "warn")] * warns
    assert all("iputils-ping" in each["fix"] for each in result.problems)


def test_nameservers_as_a_string_blocks_only_with_systemd_resolved_and_the_fix_clears_it():
    host = host_with("nameservers: 192.0.2.1")
    assert judged("prerequisites", host, {"resolved": False}).problems == []
    (problem,) = judged("prerequisites", host, {"resolved": True}).problems
    assert problem["severity"] == "block"
    fixed = host_with(problem["fix"].removeprefix("Set ").removesuffix("."))
    assert judged("prerequisites", fixed, {"resolved": True}).problems == []

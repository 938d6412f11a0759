# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for deriving network, kernel, port and download settings from Kubespray variables."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.templates import trusted
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import all_unknown
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import wrong
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import versions
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import (
    downloads,
    images,
    kernel,
    network,
    ports,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.values import Values

Make = Callable[..., Values]
MODPROBE = "community.general.modprobe"


@pytest.mark.parametrize(
    ("plugin", "variables", "encapsulation"),
    [
        ("calico", {"calico_vxlan_mode": "Always"}, "vxlan"),
        ("calico", {"calico_vxlan_mode": "Never", "calico_ipip_mode": "CrossSubnet"}, "ipip"),
        ("calico", {"calico_vxlan_mode": "Never", "calico_vxlan_mode_ipv6": "Always"}, None),
        ("calico", {"calico_vxlan_mode": "Always", "calico_wireguard_enabled": True}, "wireguard"),
        ("cilium", {"cilium_tunnel_mode": "geneve"}, "geneve"),
        ("cilium", {"cilium_tunnel_mode": "disabled"}, None),
        (
            "cilium",
            {
                "cilium_encryption_enabled": True,
                "cilium_encryption_type": "wireguard",
                "cilium_tunnel_mode": "vxlan",
            },
            "wireguard",
        ),
        ("flannel", {"flannel_backend_type": "host-gw"}, None),
        ("flannel", {"flannel_backend_type": "vxlan"}, "vxlan"),
        ("kube-ovn", {"kube_ovn_tunnel_type": "geneve"}, "geneve"),
        ("kube-router", {}, "ipip"),
        ("cni", {}, None),
    ],
)
def test_encapsulation_follows_the_network_plugin_settings(
    values: Make, plugin: str, variables: dict[str, Any], encapsulation: str | None
) -> None:
    found = values(ipv4_stack=True, ipv6_stack=False, **variables)
    assert network.encapsulation(found, plugin) == encapsulation


def test_dual_stack_settings_have_ipv4_and_ipv6_pod_subnets_service_subnets_and_prefixes(
    values: Make,
) -> None:
    found = network.read(
        values(
            kube_network_plugin="cilium", kube_proxy_mode="nftables", ipv4_stack="yes", ipv6_stack=True,
            kube_pods_subnets="10.0.0.0/16,fd00::/48", kube_service_subnets="10.1.0.0/16,fd01::/112",
            kube_network_node_prefix="24", kube_network_node_prefix_ipv6=64, cilium_mtu="1400",
            skydns_server="10.1.0.3", skydns_server_secondary="10.1.0.4", nodelocaldns_ip="169.254.25.10",
        )
    )  # fmt: skip
    assert found == {
        "plugin": "cilium",
        "proxy_mode": "nftables",
        "kube_proxy": None,
        "ipv4": True,
        "ipv6": True,
        "pods": ["10.0.0.0/16", "fd00::/48"],
        "services": ["10.1.0.0/16", "fd01::/112"],
        "dns": ["10.1.0.3", "10.1.0.4", "169.254.25.10"],
        "node_prefixes": [24, 64],
        "calico_pools": [],
        "encapsulation": None,
        "mtu": 1400,
    }


def test_calico_node_prefix_is_the_block_size_unless_ipam_is_host_local(values: Make) -> None:
    sizes = {"kube_network_node_prefix": 24, "calico_pool_blocksize": 26}
    given = {"kube_network_plugin": "calico", "ipv4_stack": True, "calico_mtu": "", **sizes}
    assert network.read(values(**given))["node_prefixes"] == [26]
    assert network.read(values(**given, calico_ipam_host_local=True))["node_prefixes"] == [24]
    assert network.read(values(**given))["mtu"] is None


def test_kernel_modules_come_from_the_modprobe_tasks_that_would_run(
    write: Callable[..., Path], values: Make
) -> None:
    root = write(
        **{
            "kubernetes/node/tasks/main.yml": [
                {"name": "Bridge", MODPROBE: {"name": "br"}, "when": "seen.rc == 0"},
                {
                    "name": "Proxy",
                    MODPROBE: {"name": "{{ item }}"},
                    "loop": "{{ ipvs }}",
                    "when": "mode == 'ipvs'",
                },
                {"name": "Tables", MODPROBE: {"name": "nft"}, "when": "mode == 'nftables'"},
                {
                    "name": "Try",
                    MODPROBE: {"name": "{{ item }}"},
                    "with_items": ["new", "old"],
                    "ignore_errors": True,
                },
                {"name": "Other", "copy": {"dest": "/br"}},
            ],
            "network_plugin/flannel/tasks/main.yml": [{"name": "Net", "modprobe": {"name": "fl"}}],
            "network_plugin/calico/tasks/main.yml": [
                {"name": "Other net", "modprobe": {"name": "ca"}}
            ],
            "container-engine/tasks/main.yml": [
                {"loop": [{"role": "on", "enabled": "{{ x }}"}, {"role": "off", "enabled": False}]}
            ],
            "container-engine/on/tasks/main.yml": [{"name": "Runtime", MODPROBE: {"name": "vh"}}],
            "container-engine/off/tasks/main.yml": [{"name": "No", MODPROBE: {"name": "no"}}],
        }
    )
    found = values(mode="ipvs", ipvs=["ip_vs", "ip_vs_rr"], kube_network_plugin="flannel", x=True)
    assert kernel.read(root, found, "vxlan", "flannel") == {
        "modules": [
            {"name": "br", "why": "Kubespray: Bridge", "required": True},
            {"name": "ip_vs", "why": "Kubespray: Proxy", "required": True},
            {"name": "ip_vs_rr", "why": "Kubespray: Proxy", "required": True},
            {"name": "new", "why": "Kubespray: Try", "required": False},
            {"name": "fl", "why": "Kubespray: Net", "required": True},
            {"name": "vh", "why": "Kubespray: Runtime", "required": True},
            {"name": "vxlan", "why": "flannel encapsulates packets with vxlan", "required": True},
        ],
        "builtin_ok": True,
        "minimum": None,
        "sysctl": {"file": None, "ignore_unknown": None, "settings": []},
    }


@pytest.mark.parametrize(
    ("variables", "least"),
    [({}, None), ({"x": True}, "4.9.17"), ({"x": True, "y": True}, "5.13"), ({"y": True}, "5.13")],
)
def test_minimum_kernel_is_the_highest_that_any_assertion_requires(
    write: Callable[..., Path], values: Make, variables: dict[str, Any], least: str | None
) -> None:
    root = write(
        **{
            "kubernetes/preinstall/tasks/0040-verify-settings.yml": [
                {
                    "assert": {"that": "ansible_kernel.split('-')[0] is version('4.9.17', '>=')"},
                    "when": ["x | default(false)", "not ignore_assert_errors"],
                },
                {
                    "assert": {
                        "that": ["ansible_facts['kernel'].split('-')[0] is version('5.13', '>=')"]
                    },
                    "when": "y | default(false)",
                },
            ]
        }
    )
    assert kernel.read(root, values(**variables), None, None)["minimum"] == least


def listening(found: list[dict[str, Any]], **wanted: object) -> dict[tuple[object, object], object]:
    """Map (port, listening group) to the connecting group, for the ports that match `wanted`."""
    return {
        (port["port"], port["on"]): port["from"]
        for port in found
        if all(port[key] == value for key, value in wanted.items())
    }


NO_TASKS = Path("/nowhere")
ETCD = {
    "etcd_client_url": "https://{{ anything }}:2379",
    "etcd_peer_url": "https://{{ anything }}:2380",
    "etcd_events_client_url": "https://{{ anything }}:2383",
    "etcd_events_peer_url": "https://{{ anything }}:2382",
}


def test_etcd_ports_come_from_the_etcd_urls(values: Make) -> None:
    found = values(
        **ETCD, etcd_deployment_type="host", calico_datastore="kdd", etcd_metrics_port=2381
    )
    assert listening(ports.read(NO_TASKS, found, found), process=["etcd"]) == {
        (2379, "etcd"): "kube_control_plane",
        (2380, "etcd"): "etcd",
        (2381, "etcd"): None,
    }
    inside = values(
        **ETCD,
        etcd_deployment_type="kubeadm",
        calico_datastore="etcd",
        etcd_events_cluster_enabled=True,
    )
    assert listening(ports.read(NO_TASKS, inside, inside), process=["etcd"]) == {
        (2379, "kube_control_plane"): "k8s_cluster",
        (2380, "kube_control_plane"): "kube_control_plane",
        (2383, "kube_control_plane"): "k8s_cluster",
        (2382, "kube_control_plane"): "kube_control_plane",
    }


def test_control_plane_and_node_ports_are_listed(values: Make) -> None:
    found = values(
        kube_apiserver_port=8443, kubelet_healthz_port=10248, kube_read_only_port=0, kube_proxy_deployed=True,
        kube_proxy_healthz_bind_address="0.0.0.0:10256", kube_proxy_metrics_bind_address="[::1]:10249",
        enable_nodelocaldns=True, nodelocaldns_health_port=9254,
    )  # fmt: skip
    assert listening(ports.read(NO_TASKS, found, found)) == {
        (8443, "kube_control_plane"): "k8s_cluster",
        (10257, "kube_control_plane"): None,
        (10259, "kube_control_plane"): None,
        (10250, "k8s_cluster"): "kube_control_plane",
        (10248, "k8s_cluster"): None,
        (10256, "k8s_cluster"): None,
        (10249, "k8s_cluster"): None,
        (9254, "k8s_cluster"): None,
    }


@pytest.mark.parametrize(
    ("variables", "process", "not_on"),
    [
        ({}, "nginx", "kube_control_plane"),
        ({"bind": "10.0.0.1"}, "nginx", None),
        ({"kind": "haproxy"}, "haproxy", "kube_control_plane"),
        ({"localhost": False}, None, None),
    ],
)
def test_nginx_or_haproxy_ports_are_listed_only_for_hosts_where_kubespray_deploys_the_proxy(
    write: Callable[..., Path],
    values: Make,
    variables: dict[str, Any],
    process: str | None,
    not_on: str | None,
) -> None:
    where = ["('kube_control_plane' not in group_names) or (bind != '::')", "localhost"]
    root = write(
        **{
            "kubernetes/node/tasks/main.yml": [
                {"import_tasks": "loadbalancer/kube-vip.yml"},
                {
                    "import_tasks": "loadbalancer/nginx-proxy.yml",
                    "when": [*where, "kind == 'nginx'"],
                },
                {"import_tasks": "loadbalancer/haproxy.yml", "when": [*where, "kind == 'haproxy'"]},
            ]
        }
    )
    found = values(
        **{
            **{"bind": "::", "localhost": True, "kind": "nginx", "kube_apiserver_port": 8443},
            **{"loadbalancer_apiserver_healthcheck_port": 8081},
            **variables,
        }
    )

    proxies = [port for port in ports.read(root, found, found) if "proxy" in port["why"]]

    assert [(port["port"], port["on"], port["not_on"], port["process"]) for port in proxies] == (
        [
            (8443, "k8s_cluster", not_on, [process, "kube-apiserver"]),
            (8081, "k8s_cluster", not_on, [process]),
        ]
        if process
        else []
    )


@pytest.mark.parametrize(
    ("plugin", "variables", "wanted"),
    [
        ("calico", {"calico_vxlan_mode": "Always", "calico_vxlan_port": 4789}, {4789: "udp"}),
        (
            "calico",
            {
                "calico_vxlan_mode": "Never", "calico_network_backend": "bird", "calico_bgp_listen_port": 179,
                "typha_enabled": True, "calico_wireguard_enabled": True,
            },
            {179: "tcp", 5473: "tcp", 51820: "udp"},
        ),
        ("cilium", {"cilium_tunnel_mode": "vxlan"}, {8472: "udp", 4240: "tcp"}),
        (
            "cilium",
            {"cilium_tunnel_mode": "geneve", "cilium_encryption_enabled": True, "cilium_encryption_type": "wireguard"},
            {6081: "udp", 51871: "udp", 4240: "tcp"},
        ),
        ("flannel", {"flannel_backend_type": "vxlan", "flannel_vxlan_port": 8472}, {8472: "udp"}),
        ("flannel", {"flannel_backend_type": "wireguard"}, {51820: "udp"}),
        ("flannel", {"flannel_backend_type": "host-gw"}, {}),
        ("kube-router", {}, {179: "tcp"}),
        ("kube-ovn", {"kube_ovn_tunnel_type": "geneve"}, {6081: "udp", 6641: "tcp", 6642: "tcp", 6643: "tcp"}),
        ("macvlan", {}, {}),
    ],
)  # fmt: skip
def test_node_to_node_ports_depend_on_the_network_plugin_and_its_encapsulation(
    values: Make, plugin: str, variables: dict[str, Any], wanted: dict[int, str]
) -> None:
    found = values(kube_network_plugin=plugin, ipv4_stack=True, ipv6_stack=False, **variables)
    between = {
        port["port"]: port["protocol"]
        for port in ports.read(NO_TASKS, found, found)
        if port["from"] == "k8s_cluster" and port["port"] is not None
    }
    assert between == wanted


DOWNLOADS = {
    "kubelet": {"enabled": True, "file": True, "url": "{{ base }}/kubelet", "groups": ["k8s_cluster"],
                "checksum": "sha256:{{ 'AB' }}"},
    "etcd": {
        "enabled": True, "file": "{{ deployment == 'host' }}", "container": "{{ deployment != 'host' }}",
        "url": "{{ base }}/etcd", "repo": "quay.io/coreos/etcd", "tag": "v3", "groups": ["etcd"],
    },
    "off": {"enabled": "{{ no }}", "file": True, "url": "{{ base }}/off", "groups": ["k8s_cluster"]},
    "broken": {"enabled": True, "file": True, "url": "{{ nowhere }}", "groups": ["k8s_cluster"]},
    "dns": {"enabled": True, "container": True, "repo": "reg.example.com:5000/dns", "tag": 1.5,
            "groups": ["k8s_cluster"]},
    "proxy": {"enabled": True, "container": True, "repo": "reg.example.com:5000/proxy", "tag": "v2",
              "groups": ["etcd"]},
}  # fmt: skip


def test_only_enabled_downloads_are_listed(write: Callable[..., Path], values: Make) -> None:
    write(**{"kubespray_defaults/defaults/main/download.yml": {"downloads": DOWNLOADS}})
    found = downloads.read(
        values(
            deployment="docker", no=False, base="https://me:secret@files.example.com",
            files_repo="https://me:secret@files.example.com", registry_host="reg.example.com:5000",
            k8n_images={"dns:1.5": "sha256:d", "kube-proxy:v1": "sha256:k"}, kubeadm_image_repo="registry.k8s.io",
            download_run_once=True, download_localhost=False, download_validate_certs=False,
            container_manager="containerd",
            containerd_registries_mirrors=[
                {
                    "prefix": "quay.io",
                    "mirrors": [{"host": "https://a:b@mirror.example.com/v2"}, {"host": "10.0.0.9:5000"}],
                }
            ],
        ),
        None,
    )  # fmt: skip
    for registry in found["registries"]:
        assert registry.pop("endpoints")[-1] == {
            "url": f"https://{registry['host']}/v2",
            "verify": True,
        }
        assert registry.pop("configured") is (registry["host"] == "quay.io")
        assert (registry.pop("runtime"), registry.pop("optional_on")) == ("containerd", [])
    assert found == {
        "charts": [],
        "image_tool": "",
        "package_proxy": True,
        "delegate": "",
        "urls": [
            {
                "credentials": True,
                "url": "https://files.example.com/kubelet",
                "what": "kubelet",
                "variable": "",
                "checksum": "sha256:ab",
                "on": ["k8s_cluster"],
                # If no architectures are given, the one in the host's variables is used.
                "machines": ["x86_64"],
            }
        ],
        "registries": [
            {
                "host": "quay.io",
                "what": "etcd",
                "on": ["etcd"],
                # A mirror without a scheme defaults to HTTPS.
                "mirrors": ["https://mirror.example.com/v2", "https://10.0.0.9:5000"],
            },
            {
                "host": "reg.example.com:5000",
                "what": "dns, proxy",
                "on": ["k8s_cluster", "etcd"],
                "mirrors": [],
            },
            {
                "host": "registry.k8s.io",
                "what": "kube-apiserver",
                "on": ["kube_control_plane"],
                "mirrors": [],
            },
        ],
        "images": [
            {"name": "reg.example.com:5000/dns:1.5", "what": "dns", "digest": "sha256:d"},
            {"name": "reg.example.com:5000/kube-proxy:v1", "what": "kubeadm", "digest": "sha256:k"},
            {"name": "quay.io/coreos/etcd:v3", "what": "etcd", "digest": None},
            {"name": "reg.example.com:5000/proxy:v2", "what": "proxy", "digest": None},
        ],
        "files_repo": "https://files.example.com",
        "registry_host": "reg.example.com:5000",
        "offline": True,
        "once": True,
        "localhost": False,
        "validate_certs": False,
    }


def test_kubeadm_images_are_listed_for_a_custom_registry(values: Make) -> None:
    """The images are listed even without an offline bundle. An image from a bundle also has its digest."""
    given = {
        "registry_host": "r:5000",
        "kubeadm_image_repo": "r:5000/k8s",
        "kube_version": "1.35.4",
    }
    found = downloads.read(values(**given, k8n_images={"k8s/kube-proxy:v1.35.4": "sha256:k"}), None)
    names = ("kube-proxy", "kube-apiserver", "kube-controller-manager", "kube-scheduler")
    assert found["images"] == [
        {
            "name": f"r:5000/k8s/{name}:v1.35.4",
            "what": "kubeadm",
            "digest": "sha256:k" if name == "kube-proxy" else None,
        }
        for name in names
    ]
    # No images are listed with skip_downloads, which users set if the hosts already have the images.
    assert downloads.read(values(**given, skip_downloads=True), None)["images"] == []


def test_skip_downloads_lists_no_urls(write: Callable[..., Path], values: Make) -> None:
    write(**{"kubespray_defaults/defaults/main/download.yml": {"downloads": DOWNLOADS}})
    assert downloads.read(values(base="https://a"), None)["urls"] != []
    assert downloads.read(values(base="https://a", skip_downloads=True), None)["urls"] == []


def test_download_urls_are_resolved_per_architecture(
    write: Callable[..., Path], values: Make
) -> None:
    listed = {
        "kubelet": {"enabled": True, "file": True, "url": "https://a/{{ arch }}/kubelet"},
        "crds": {"enabled": True, "file": True, "url": "https://a/crds"},
    }
    arch = "{% if ansible_architecture == 'aarch64' %}arm64{% else %}{{ ansible_facts.architecture }}{% endif %}"
    defaults = {"downloads": listed, "arch": arch}
    write(**{"kubespray_defaults/defaults/main/download.yml": defaults})
    # One host's architecture fact must not apply to the other hosts.
    known = values(facts={"architecture": "s390x"})

    found = downloads.read(known, ["x86_64", "aarch64"])["urls"]

    assert [(each["url"], each["machines"]) for each in found] == [
        ("https://a/x86_64/kubelet", ["x86_64"]),
        ("https://a/arm64/kubelet", ["aarch64"]),
        ("https://a/crds", ["x86_64", "aarch64"]),
    ]
    # As in Kubespray, a value set by the user applies to every architecture.
    own = downloads.read(values(arch="riscv"), ["x86_64", "aarch64"])["urls"][0]
    assert own["machines"] == ["x86_64", "aarch64"]


@pytest.mark.parametrize(
    ("image", "host"),
    [
        ("quay.io/calico/node", "quay.io"),
        ("localhost:5000/a", "localhost:5000"),
        ("library/nginx", "docker.io"),
        ("registry.k8s.io", "registry.k8s.io"),
        ("myregistry", "myregistry"),
        ("[fd00::1]:5000/a", "[fd00::1]:5000"),
        # Kubespray uses image names verbatim, so a malformed name is rejected rather than normalised.
        ("https://reg.example.com/a", None),
        ("me:secret@reg.example.com/a", None),
        ("reg.example.com/a/", None),
        ("reg.example.com/Team", None),
        ("", None),
        (None, None),
    ],
)
def test_registry_is_parsed_from_the_image_name(image: object, host: str | None) -> None:
    assert images.registry(image) == host


@pytest.mark.parametrize(
    ("url", "shown"),
    [
        ("https://user:pass@example.com:8443/a?b=c#d", "https://example.com:8443/a?b=c"),
        ("https://example.com/a?access_token=abc", "https://example.com/a"),
        ("ftp://example.com/a", None),
        ("https://[::1/a", None),
        (None, None),
    ],
)
def test_credentials_are_stripped_from_urls(url: object, shown: str | None) -> None:
    assert downloads.without_credentials(url) == shown


def test_invalid_registry_names_are_reported_with_a_correction(values: Make) -> None:
    found = images.wrong(
        values(
            registry_host="http://127.0.0.1:5000/home/",
            # These two variables are invalid only because they derive from registry_host, so only registry_host is
            # reported.
            kube_image_repo=trusted("{{ registry_host }}"),
            quay_image_repo=trusted("{{ registry_host }}/quay"),
            gcr_image_repo="gcr.io/Team",
            docker_image_repo="https://me:secret@docker.example.com?token=secret",
            github_image_repo="ghcr.io",
            other_repo="http://is/none/of/ours",
            dns_image_repo=trusted("{{ nowhere }}/dns"),
            containerd_registries_mirrors=[
                {"prefix": "https://quay.io", "mirrors": []},
                {"prefix": "quay.io", "mirrors": []},
                {"prefix": "_default", "mirrors": []},
                "no entry",
            ],
        )
    )

    assert found == [
        ("registry_host", "http://127.0.0.1:5000/home/", "127.0.0.1:5000/home"),
        ("gcr_image_repo", "gcr.io/Team", "gcr.io/team"),
        ("docker_image_repo", "https://docker.example.com", "docker.example.com"),
        ("containerd_registries_mirrors (prefix)", "https://quay.io", "quay.io"),
    ]


def test_no_correction_is_suggested_for_an_empty_or_garbled_registry_name() -> None:
    assert images.suggested("http:// a b") == ""
    assert images.suggested("") == ""


def test_download_urls_without_a_scheme_are_reported(
    write: Callable[..., Path], values: Make
) -> None:
    listed = {
        "kubelet": {"enabled": True, "file": True, "url": "{{ kubelet_download_url }}"},
        "etcd": {"enabled": True, "file": True, "url": "{{ base }}/etcd"},
        "cni": {"enabled": True, "file": True, "url": "file:///opt/cni.tgz"},
        "runc": {"enabled": True, "file": True, "url": "ftp://example.com/runc"},
        "dns": {"enabled": True, "container": True, "url": "nothing"},
        "off": {"enabled": False, "file": True, "url": "nothing"},
    }
    write(**{"kubespray_defaults/defaults/main/download.yml": {"downloads": listed}})

    assert downloads.wrong(
        values(base="files.example.com", kubelet_download_url="a.b/kubelet")
    ) == {
        "kubelet_download_url": "a.b/kubelet",
        "downloads.etcd.url": "files.example.com/etcd",
    }
    assert downloads.read(values(base="https://a", kubelet_download_url="https://a/k"), None)[
        "urls"
    ][0] == {
        "url": "https://a/k",
        "what": "kubelet",
        "variable": "kubelet_download_url",
        "checksum": None,
        "on": [],
        "machines": ["x86_64"],
    }


KNOWN = ("1.33.0", "1.33.1", "1.34.10", "1.35.4")
GOOD = versions.Kubernetes("2.31.0", "1.35.4", KNOWN)


@pytest.mark.parametrize(
    ("wanted", "fix"),
    [
        ("v1.33.1", "Write kube_version: 1.33.1, without a prefix or suffix."),
        ("1.34.9", "Set kube_version: 1.34.10, or use a Kubespray release that supports 1.34.9."),
        (
            "1.36.9",
            "Set kube_version: 1.35.4, or remove it for the default, or use a Kubespray release that supports "
            "1.36.9.",
        ),
        (
            "latest",
            "Set kube_version: 1.35.4, or remove it for the default, or use a Kubespray release that supports "
            "latest.",
        ),
    ],
)
def test_unsupported_kube_version_fails_the_check_and_suggests_a_supported_one(
    wanted: str, fix: str
) -> None:
    assert wrong.judge([], {}, GOOD._replace(wanted=wanted)).problems == [
        block(
            "kube_version_unknown",
            f"kube_version is {wanted!r}, and Kubespray 2.31.0 does not support that version; it supports "
            "1.33.0 to 1.35.4.",
            fix,
        )
    ]


@pytest.mark.parametrize("found", [GOOD._replace(wanted=None), GOOD._replace(known=())])
def test_kube_version_check_is_inconclusive_if_the_requested_or_supported_versions_are_unknown(
    found: versions.Kubernetes,
) -> None:
    judged = wrong.judge([], {}, found)

    assert "kube_version_unknown" in [each.id for each in judged.unknown]
    assert judged.problems == []


def test_kube_version_is_supported_only_with_kubeadm_kubelet_and_kubectl_checksums(
    values: Make,
) -> None:
    found = values(
        kube_version="1.35.4",
        kubeadm_checksums={"amd64": {"1.35.4": "a", "1.9.0": "b"}, "arm64": {"1.34.10": "c"}},
        kubelet_checksums={"amd64": {"1.35.4": "a", "1.9.0": "b"}, "arm64": {"1.34.10": "c"}},
        kubectl_checksums={"amd64": {"1.35.4": "a"}, "arm64": {"1.34.10": "c"}},
    )

    assert versions.read("2.31.0", "1.35.4", found.raw) == (
        "2.31.0",
        "1.35.4",
        ("1.34.10", "1.35.4"),
    )


def test_invalid_registry_host_and_download_url_fail_the_check_with_a_suggested_fix() -> None:
    judged = wrong.judge(
        [images.InvalidName("registry_host", "http://r/", "r")], {"a_url": "b/c"}, GOOD
    )

    assert judged.problems == [
        block(
            "registry_invalid",
            "registry_host is 'http://r/', but an image name prefix must have no URL scheme and no trailing slash.",
            "Use the form host[:port][/path], without http:// and in lower case, for example registry_host: r. If "
            "the registry has no TLS, add it to containerd_registries_mirrors with an http:// URL as the mirror's "
            "host.",
        ),
        block(
            "download_url_invalid",
            "a_url is 'b/c', which is not a valid download URL.",
            "Start the URL with http:// or https://. If a_url is derived from files_repo, correct files_repo.",
        ),
    ]
    assert wrong.judge([], {}, GOOD).passed == [check.id for check in wrong.CHECKS]
    assert [each.id for each in all_unknown(wrong.CHECKS, "Why.").unknown] == [
        check.id for check in wrong.CHECKS
    ]


GOOD_MIRROR = {
    "prefix": "docker.io",
    "mirrors": [{"host": "http://10.0.0.1:5000", "capabilities": ["pull", "resolve"]}],
}


@pytest.mark.parametrize(
    ("given", "said"),
    [
        ([GOOD_MIRROR], ""),
        ([], ""),
        (
            [{"prefix": "a", "mirrors": [{"host": "b"}]}],
            "containerd_registries_mirrors[0] has a mirror without capabilities",
        ),
        ({"repo:5000": "http://repo:5000"}, "containerd_registries_mirrors is a mapping"),
        ("repo:5000", "containerd_registries_mirrors is a string"),
        ([GOOD_MIRROR, {"mirrors": []}], "containerd_registries_mirrors[1] has no prefix"),
        (
            [{"prefix": "docker.io", "mirrors": ["http://10.0.0.1"]}],
            "containerd_registries_mirrors[0] needs a list of mirrors, each with a host key",
        ),
        (
            [{"prefix": "docker.io"}],
            "containerd_registries_mirrors[0] needs a list of mirrors, each with a host key",
        ),
    ],
)
def test_malformed_containerd_mirrors_are_reported(values: Make, given: object, said: str) -> None:
    found = values(container_manager="containerd", containerd_registries_mirrors=given)

    assert images.mirrors_format_error(found) == said
    problems = wrong.judge([], {}, GOOD, said).problems
    assert [problem["id"] for problem in problems] == (["registry_invalid"] if said else [])
    assert (
        images.mirrors_format_error(
            values(container_manager="crio", containerd_registries_mirrors=given)
        )
        == ""
    )


def test_variables_derived_from_ansible_architecture_are_evaluated_per_architecture(values):
    given = values(
        host_architecture=trusted("{{ ansible_architecture }}"),
        image_arch=trusted("linux-{{ host_architecture }}"),
        kube_version=trusted("{{ missing }}"),
    )
    for machine in ("x86_64", "aarch64"):
        assert given.on(machine).resolved().raw("image_arch") == f"linux-{machine}"
    assert given.resolved().raw("kube_version") == "{{ missing }}"


@pytest.mark.parametrize(
    ("enabled", "wanted"), [(True, {(2112, "kube_control_plane"): None}), (False, {})]
)
def test_metrics_port_of_kube_vip_is_listed_if_enabled(
    values: Make, enabled: bool, wanted: Any
) -> None:
    found = values(
        kube_vip_enabled=True, kube_vip_metrics_enabled=enabled, kube_vip_metrics_port=2112
    )
    assert listening(ports.read(NO_TASKS, found, found), process=["kube-vip"]) == wanted

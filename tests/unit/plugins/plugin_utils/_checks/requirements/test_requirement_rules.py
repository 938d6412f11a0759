# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that every rule detects an invalid setting, and that applying its suggested value clears the finding."""

from __future__ import annotations

import re

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.templates import trusted
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.requirements import (
    evaluate,
    formats,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.requirements.model import (
    Variables,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import rendered
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.values import Values
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._kubespray.settings.host_variables import (
    host_values,
)
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import ROOT, needs_kubespray

# A stand-in for Kubespray's defaults, which CI does not have.
DEFAULTS = yaml.safe_load("""{
    kube_network_plugin: calico, calico_network_backend: vxlan, calico_vxlan_mode: Always, ipv4_stack: true,
    kube_pods_subnet: 10.233.64.0/18, kube_pods_subnets: 10.233.64.0/18, kube_network_node_prefix: 24,
    kube_service_addresses: 10.233.0.0/18, kube_service_subnets: 10.233.0.0/18, kube_owner: kube,
    kube_apiserver_port: 6443, kube_apiserver_bind_address: '::', container_manager: containerd,
    dns_mode: coredns, enable_nodelocaldns: true, nodelocaldns_ip: 169.254.25.10, skydns_server: 10.233.0.3,
    resolvconf_mode: host_resolvconf, kubelet_shutdown_grace_period: 60s, cilium_version: 1.19.3,
    cilium_cni_exclusive: true, cilium_tunnel_mode: vxlan, gateway_api_channel: standard, gateway_api_version: 1.5.1
}""")
# Mocks of the two Kubespray templates that the rules render, with only the keys that they read.
TEMPLATES = {
    rendered.CILIUM: """
tunnelProtocol: {{ cilium_tunnel_mode }}
autoDirectNodeRoutes: {{ cilium_auto_direct_node_routes | d(false) }}
kubeProxyReplacement: {{ cilium_kube_proxy_replacement | d(false) }}
cni: {exclusive: {{ cilium_cni_exclusive }} }
gatewayAPI: {enabled: {{ cilium_gateway_api_enabled | d(false) }} }
l2announcements: {enabled: {{ cilium_l2announcements | d(false) }} }
ipam: {mode: cluster-pool, operator: {clusterPoolIPv4PodCIDRList: [{{ cilium_pool_cidr | d('') }}]}}
ipv4: {enabled: {{ cilium_enable_ipv4 | d(false) }} }
ipv6: {enabled: {{ cilium_enable_ipv6 | d(false) }} }
enableIPv4Masquerade: true
enableIPv6Masquerade: true
ipv4NativeRoutingCIDR: "{{ cilium_native_routing_cidr | d('') }}"
ipv6NativeRoutingCIDR: "{{ cilium_native_routing_cidr_ipv6 | d('') }}"
""",
    rendered.KUBELET: """
enforceNodeAllocatable: [{{ kubelet_enforce_node_allocatable | d('') }}]
kubeReservedCgroup: {{ '/kube' if kube_reserved | d(false) else '' }}
systemReservedCgroup: {{ '/system' if system_reserved | d(false) else '' }}
imageGCHighThresholdPercent: {{ kubelet_image_gc_high_threshold | d('') }}
""",
}
NATIVE = "cilium_extra_values: {routingMode: native}"
BALANCER = "loadbalancer_apiserver: {address: 192.0.2.9}"
OTHER_PORT = "loadbalancer_apiserver: {address: 192.0.2.9, port: 8443}"
LOCAL = "loadbalancer_apiserver_localhost: true"
VIP = (
    "kube_vip_enabled: true, kube_vip_controlplane_enabled: true, kube_vip_arp_enabled: true, "
    f"kube_vip_address: 192.0.2.9, {BALANCER}"
)
SEVERAL = "groups: {kube_control_plane: [a, b, c]}"
CILIUM = "kube_network_plugin: cilium, kube_owner: root"
PROXY = "https_proxy: 'http://proxy.example.com'"
FLANNEL = "kube_network_plugin: flannel"
IPV6 = "ipv6_stack: true, kube_pods_subnet_ipv6: 'fd00::/64'"


def metallb(ranges, layer2="a"):
    pools = f"{{a: {{ip_range: {ranges}}}}}"
    return f"metallb_enabled: true, metallb_config: {{address_pools: {pools}, layer2: [{layer2}]}}"


FAULTS = {
    ("setting_invalid", "block"): [
        "bin_dir: bin",
        "kube_apiserver_port: 70000",
        f"{VIP}, kube_vip_metrics_enabled: true, kube_vip_metrics_port: 70000",
        "dns_domain: My_Cluster",
        "loadbalancer_apiserver: {address: '192.0.2.9:6443'}",
        "loadbalancer_apiserver: {address: 192.0.2.300}",
        f"{BALANCER}, apiserver_loadbalancer_domain_name: 'https://api.example.com'",
        "upstream_dns_servers: 192.0.2.53",
        "upstream_dns_servers: [dns.example.com]",
        "coredns_external_zones: [{zones: [example.com]}]",
        "supplementary_addresses_in_ssl_keys: [192.0.2.0/24]",
        "supplementary_addresses_in_ssl_keys: '192.0.2.1,192.0.2.2'",
        "kube_feature_gates: [NodeSwap]",
        "kube_memory_reserved: 512MB",
        "event_ttl_duration: 1d",
        "tls_min_version: 1.2",
        "calico_ip_auto_method: eth0",
        "calico_advertise_service_external_ips: [192.0.2.1]",
        "argocd_enabled: true, argocd_namespace: Argo",
        f"{LOCAL}, loadbalancer_apiserver_type: envoy",
    ],
    ("api_endpoint_misconfigured", "block"): [
        "loadbalancer_apiserver: {port: 6443}",
        f"{OTHER_PORT}, {LOCAL}, apiserver_loadbalancer_domain_name: localhost",
        "loadbalancer_apiserver: {address: 10.233.0.9}",
        f"{LOCAL}, kube_apiserver_bind_address: 0.0.0.0",
        f"{LOCAL}, {CILIUM}, loadbalancer_apiserver_port: 8443",
        f"{LOCAL}, calico_bpf_enabled: true, loadbalancer_apiserver_port: 8443",
        f"{VIP}, kube_vip_controlplane_enabled: false",
        f"{VIP}, kube_vip_address: null",
        f"{VIP}, kube_vip_arp_enabled: false",
        f"{VIP}, kube_vip_bgp_enabled: true",
        f"{VIP}, {OTHER_PORT}",
        f"{VIP}, kube_apiserver_bind_address: 192.0.2.2",
    ],
    ("api_endpoint_misconfigured", "warn"): [
        f"{PROXY}, ip: 192.0.2.2, no_proxy: localhost",
        f"{VIP}, kube_vip_enabled: false",
    ],
    ("api_address_missing", "warn"): [SEVERAL],
    ("dns_misconfigured", "block"): [
        "dns_mode: manual",
        "container_manager: docker, resolvconf_mode: docker_dns, docker_dns_search_domains: [x, y], "
        "searchdomains: [a, b, c, d, e]",
        "upstream_dns_servers: [127.0.0.53]",
        "upstream_dns_servers: [192.0.2.53, '169.254.25.10:53']",
        "skydns_server: 10.96.0.10",
        "dns_mode: coredns_dual, skydns_server_secondary: 10.96.0.11",
        "nodelocaldns_ip: 10.233.0.3",
        f"{IPV6}, ipv4_stack: false",
    ],
    ("dns_misconfigured", "warn"): [
        "dns_mode: none",
        "nameservers: 192.0.2.1",
        "resolvconf_mode: docker_dns",
        "searchdomains: [a, b, c, d, e]",
        "nameservers: [192.0.2.1, 192.0.2.2, 192.0.2.3]",
    ],
    ("network_misconfigured", "block"): [
        "kube_service_addresses: 10.0.0.0/11",
        f"{IPV6}, kube_service_addresses_ipv6: 'fd01::/64'",
        f"{FLANNEL}, kube_pods_subnet: 10.0.0.0/8, kube_network_node_prefix: 25",
        f"{FLANNEL}, {IPV6}, kube_network_node_prefix_ipv6: 120",
        "kube_network_plugin: cilium",
        "cilium_deploy_additionally: true",
        f"{CILIUM}, kube_network_plugin_multus: true",
        "gateway_api_enabled: true, gateway_api_channel: experimental",
        "groups: {k8s_cluster: [w, c], kube_control_plane: [c]}, kube_network_plugin_multus: true",
        f"{CILIUM}, gateway_api_enabled: true, cilium_gateway_api_enabled: true",
        f"{CILIUM}, cilium_pool_cidr: 10.0.0.0/8",
        f"{CILIUM}, {NATIVE}, cilium_enable_ipv4: true",
        f"{CILIUM}, {NATIVE}, {IPV6}, kube_network_node_prefix_ipv6: 72, cilium_enable_ipv6: true",
        f"{CILIUM}, cilium_auto_direct_node_routes: true",
        f"{CILIUM}, cilium_tunnel_mode: disabled",
        "calico_vxlan_mode: Never, calico_ipip_mode: Always",
        "kube_network_plugin: macvlan, kube_proxy_masquerade_all: true",
        "kube_network_plugin: kube-ovn, kube_ovn_node_switch_cidr: 10.233.0.0/16",
        "kube_network_plugin: kube-router, kube_router_peer_router_ips: 192.0.2.1",
        "kube_network_plugin: custom_cni, custom_cni_chart_release_name: cni",
        "kube_network_plugin: custom_cni, custom_cni_manifests: [/nonexistent/cni.yml]",
    ],
    ("network_misconfigured", "warn"): [
        "calico_pool_cidr: 10.233.0.0/16",
        f"{IPV6}, calico_pool_cidr_ipv6: 'fd02::/64'",
        f"{CILIUM}, cilium_l2announcements: true",
        "peer_with_router: true",
        f"{FLANNEL}, flannel_backend_type: hostgw",
        "kube_proxy_remove: true",
        "kube_network_plugin: macvlan, enable_nodelocaldns: false",
    ],
    ("component_misconfigured", "block"): [
        "local_volume_provisioner_enabled: true, local_volume_provisioner_storage_classes: {a: {host_dir: /a}}, "
        "local_volume_provisioner_storage_classes_default: [{key: a}]",
        "kube_api_anonymous_auth: false",
        "kube_api_anonymous_auth: 'false'",
        "authorization_modes: [Node, RBAC, Webhook]",
        "kube_apiserver_enable_admission_plugins: [EventRateLimit]",
        "kube_apiserver_enable_admission_plugins: [PodSecurityPolicy]",
        "kubelet_enforce_node_allocatable: 'pods,kube-reserved'",
        "kubelet_enforce_node_allocatable: 'pods,system-reserved'",
        "kubelet_shutdown_grace_period_critical_pods: 1m30s",
        "kubelet_image_gc_high_threshold: 70",
        "containerd_default_runtime: nvidia",
        "metrics_server_enabled: true, metrics_server_host_network: true",
        metallb("[192.0.2.20-192.0.2.10]"),
        metallb("[192.0.2.20]"),
        metallb("192.0.2.0/28"),
    ],
    ("component_misconfigured", "warn"): [
        "kube_oidc_auth: true, kube_oidc_client_id: k8s",
        "kube_oidc_auth: true, kube_oidc_url: 'https://example.com'",
        "kube_pod_security_use_default: true",
        "kube_api_anonymous_auth: false, "
        "kubeadm_patches: [{target: kube-apiserver, patch: {spec: {containers: [{livenessProbe: null}]}}}]",
        "kube_api_anonymous_auth: true, kube_kubeadm_apiserver_extra_args: {anonymous-auth: 'false'}",
        "container_manager: docker, docker_cgroup_driver: systemd, kubelet_cgroup_driver: cgroupfs",
        "metrics_server_enabled: true, metrics_server_kubelet_insecure_tls: false",
        "metallb_enabled: true",
        metallb("[192.0.2.0/28]", "b"),
        f"{metallb('[192.0.2.0/28]')}, {BALANCER}",
    ],
}
ROWS = [(text, expected) for expected, texts in FAULTS.items() for text in texts]
VALID = [
    f"{SEVERAL}, {VIP}, loadbalancer_apiserver: null",
    f"{SEVERAL}, {BALANCER}",
    "supplementary_addresses_in_ssl_keys: 192.0.2.1",
    f"{LOCAL}, {CILIUM}, loadbalancer_apiserver_port: 8443, kube_apiserver_global_endpoint: 'https://192.0.2.2:6443'",
    f"kube_network_plugin: kube-ovn, {IPV6}, kube_network_node_prefix_ipv6: 120",
    f"{CILIUM}, {IPV6}, kube_network_node_prefix_ipv6: 120, cilium_ipam_mode: cluster-pool, "
    "kube_controller_manager_allocate_node_cidrs: true",
    f"{FLANNEL}, {IPV6}, kube_network_node_prefix_ipv6: 120, kube_controller_manager_allocate_node_cidrs: false",
    "local_volume_provisioner_enabled: true, local_volume_provisioner_storage_classes: {a: {host_dir: /a}}",
    f"{CILIUM}, {IPV6}, kube_network_node_prefix_ipv6: 120, "
    "kube_kubeadm_controller_extra_args: {allocate-node-cidrs: 'false'}",
    "kube_oidc_auth: true, kube_oidc_url: unused, kube_oidc_client_id: k8s, "
    "kube_apiserver_use_authentication_config_file: true",
    f"{PROXY}, ip: 192.0.2.2, no_proxy: 'localhost,192.0.2.0/24'",
    f"{PROXY}, {BALANCER}, apiserver_loadbalancer_domain_name: api.example.com, no_proxy: .example.com",
    VIP,
    OTHER_PORT,
    CILIUM,
    "loadbalancer_apiserver: {address: api.example.com, port: '443'}",
    "loadbalancer_apiserver: {address: '2001:db8::9'}",
    "loadbalancer_apiserver: {port: 443}, apiserver_loadbalancer_domain_name: api.example.com",
    "kube_vip_enabled: true, kube_vip_services_enabled: true, kube_vip_arp_enabled: true",
    "kube_network_plugin: cilium, cni_bin_owner: root",
    "kube_network_plugin: cilium, cilium_extra_values: {securityContext: {privileged: true}}",
    "upstream_dns_servers: ['tls://192.0.2.1', '192.0.2.1:5353', '[2001:db8::1]:53', '2001:db8::1']",
    "supplementary_addresses_in_ssl_keys: ['*.example.com', 192.0.2.1]",
    f"{IPV6}, kube_network_node_prefix_ipv6: 120",
    f"{FLANNEL}, calico_ip_auto_method: unused",
    "containerd_default_runtime: nvidia, containerd_additional_runtimes: [{name: nvidia}]",
    "kubelet_cgroup_driver: systemd, containerd_use_systemd_cgroup: true",
    metallb("[192.0.2.10 - 192.0.2.20, '2001:db8::/120']"),
]


ROWS += [
    (
        f"kube_version: 1.35.4, {prefix}_feature_gates: [{gate}]",
        ("component_misconfigured", "block"),
    )
    for prefix in (
        "kube",
        "kube_apiserver",
        "kube_controller",
        "kube_scheduler",
        "kube_proxy",
        "kubelet",
    )
    for gate in ("UserNamespacesPodSecurityStandards=true", "CPUManagerPolicyOptions=false")
]


@pytest.fixture(scope="module")
def mock_root(tmp_path_factory):
    root = tmp_path_factory.mktemp("kubespray")
    for name, text in TEMPLATES.items():
        (root / name).parent.mkdir(parents=True)
        (root / name).write_text(text)
    return root


@pytest.fixture
def judge(mock_root):
    return lambda given: evaluate.judge(given, root=mock_root)


def values(text="", **more):
    return Values({**DEFAULTS, **yaml.safe_load(f"{{{text}}}"), **more}, DataLoader())


@pytest.mark.parametrize(("text", "expected"), ROWS)
def test_each_invalid_setting_yields_one_finding_that_the_suggested_value_clears(
    judge, text, expected
):
    (problem,) = judge(values(text)).problems
    assert (problem["id"], problem["severity"]) == expected
    if assignment := re.match(r"Set (\w+: .+?)\.(?: |$)", problem["fix"]):
        assert judge(values(f"{text}, {assignment[1]}")).problems == []


def test_every_rule_is_covered_by_a_test_case(mock_root):
    faults = [Variables(values(text), mock_root) for text, _expected in ROWS]
    rules = [
        rule for table in evaluate.TABLES.values() if table is not formats.RULES for rule in table
    ]
    assert [rule.message for rule in rules if not any(map(rule.violated, faults))] == []


@pytest.mark.parametrize("text", VALID)
def test_valid_settings_pass(judge, text):
    assert judge(values(text)).passed == list(evaluate.TABLES)


@needs_kubespray
@pytest.mark.parametrize("text", ["", VIP, CILIUM, "kube_network_plugin: kube-ovn"])
def test_valid_settings_pass_with_the_defaults_of_the_installed_kubespray(text):
    assert (
        evaluate.judge(host_values(ROOT, yaml.safe_load(f"{{{text}}}")), root=ROOT).problems == []
    )


@needs_kubespray
def test_custom_local_api_proxy_port_with_cilium_is_reported_with_real_kubespray_defaults():
    given = yaml.safe_load(f"{{{CILIUM}, loadbalancer_apiserver_port: 8443}}")
    (problem,) = evaluate.judge(host_values(ROOT, given), root=ROOT).problems
    assert "localhost:8443" in problem["message"]


def test_finding_shows_the_invalid_value_unless_it_may_contain_a_secret(judge):
    text = "bin_dir: bin, kube_webhook_token_auth: true, kube_webhook_token_auth_url: 'me:hunter2@example.com'"
    first, second = judge(values(text)).problems
    assert first == block(
        "setting_invalid",
        "bin_dir is bin; expected an absolute path.",
        "Correct bin_dir in the inventory.",
    )
    assert "hunter2" not in str(second)


def test_checks_are_unknown_if_a_variable_depends_on_ungathered_facts():
    judged = evaluate.judge(
        values(VIP, kube_vip_address=trusted("{{ ansible_eth9.ipv4.address }}"))
    )
    assert judged.problems == []
    assert [each.id for each in judged.unknown] == ["setting_invalid", "api_endpoint_misconfigured"]


@pytest.mark.parametrize("odd", [7, "x", [{"a": None}], {"a": []}])
def test_a_value_of_the_wrong_type_crashes_no_rule(judge, odd):
    for text, _expected in ROWS:
        last = list(yaml.safe_load(f"{{{text}}}"))[-1]
        assert "check_crashed" not in str(judge(values(text, **{last: odd})).problems), text


DIRECT = (
    f"{CILIUM}, cilium_auto_direct_node_routes: true, cilium_native_routing_cidr: 10.233.64.0/18"
)


@needs_kubespray
@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (DIRECT, "in tunnel mode"),
        (f"{DIRECT}, {NATIVE}", ""),
        (f"{DIRECT}, {NATIVE}, cilium_tunnel_mode: ''", ""),
        (f"{DIRECT}, cilium_install_extra_flags: --set routingMode=native", ""),
        (f"{DIRECT}, cilium_config_extra_vars: {{routing-mode: native}}", ""),
        (f"{DIRECT}, cilium_agent_extra_args: [--routing-mode=native]", ""),
        (f"{CILIUM}, cilium_extra_values: {{autoDirectNodeRoutes: true}}", "in tunnel mode"),
        (f"{CILIUM}, cilium_extra_values: {{tunnelProtocol: disabled}}", "protocol disabled"),
        (f"{CILIUM}, {NATIVE}", "cilium_native_routing_cidr does not"),
        (f"{CILIUM}, {NATIVE}, cilium_ip_masq_agent_enable: true", ""),
        (f"{CILIUM}, cilium_pool_cidr: 10.0.0.0/8, cilium_ipam_mode: kubernetes", ""),
        ("kubelet_image_gc_high_threshold: 70", "is not below"),
        ("kubelet_config_extra_args: {imageGCHighThresholdPercent: 70}", "is not below"),
        (
            "kubelet_image_gc_high_threshold: 70, kubelet_config_extra_args: {imageGCLowThresholdPercent: 50}",
            "",
        ),
        ("kubelet_config_extra_args: {enforceNodeAllocatable: [kube-reserved]}", "no cgroup"),
        ("kubelet_enforce_node_allocatable: 'pods,kube-reserved', kube_reserved: true", ""),
        ("kube_api_anonymous_auth: '{{ undef() }}'", ""),
        (
            "kube_api_anonymous_auth: false, kube_apiserver_use_authentication_config_file: true",
            "never becomes",
        ),
    ],
)
def test_rules_evaluate_what_the_installed_kubespray_renders(tmp_path, text, expected):
    for name in TEMPLATES:
        (tmp_path / name).parent.mkdir(parents=True)
        # Unit tests have no collection loader, which a lookup with a fully qualified name needs.
        (tmp_path / name).write_text((ROOT / name).read_text().replace("ansible.builtin.", ""))
    judged = evaluate.judge(host_values(ROOT, yaml.safe_load(f"{{{text}}}")), root=tmp_path)
    assert [each for each in judged.unknown if each.id.startswith(("network", "component"))] == []
    assert [expected in each["message"] for each in judged.problems] == ([True] if expected else [])


@needs_kubespray
@pytest.mark.parametrize(
    ("entry", "count"),
    [({"host_dir": "/a", "mount_dir": "/a"}, 1), ({"hostDir": "/a", "mountDir": "/a"}, 0)],
)
def test_local_storage_class_needs_the_keys_of_the_installed_kubespray(judge, entry, count):
    given = {
        "local_volume_provisioner_enabled": True,
        "local_volume_provisioner_storage_classes": {"fast": entry},
    }
    messages = [each["message"] for each in judge(host_values(ROOT, given)).problems]
    assert sum("lack hostDir or mountDir: fast" in each for each in messages) == count


def test_tunnel_mode_disabled_passes_if_the_template_renders_native_routing(tmp_path):
    (template := tmp_path / rendered.CILIUM).parent.mkdir(parents=True)
    template.write_text(
        "{% if cilium_tunnel_mode == 'disabled' %}\nroutingMode: native\n{% endif %}\n"
    )
    judged = evaluate.judge(values(f"{CILIUM}, cilium_tunnel_mode: disabled"), root=tmp_path)
    assert "network_misconfigured" in judged.passed


@pytest.mark.parametrize(
    "more",
    [
        {"cilium_install_extra_flags": "-f /root/own.yaml"},
        {"cilium_tunnel_mode": trusted("{{ a_fact }}")},
    ],
)
def test_cilium_settings_that_cannot_be_rendered_are_unknown(judge, more):
    judged = judge(values(CILIUM, **more))
    assert judged.problems == []
    assert "network_misconfigured" in [each.id for each in judged.unknown]


def test_rendering_runs_no_lookup_of_an_unrelated_variable(tmp_path):
    (tmp_path / "a.j2").write_text("port: {{ lookup('vars', 'kube_apiserver_port') }}")
    given = host_values(
        tmp_path,
        {"kube_apiserver_port": 1, "key": f"{{{{ lookup('password', '{tmp_path}/key') }}}}"},
    )
    assert rendered.document(tmp_path / "a.j2", given) == {"port": 1}
    assert not (tmp_path / "key").exists()

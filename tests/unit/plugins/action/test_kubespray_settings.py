# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read the settings of a fake Kubespray and compare hosts with them, in one ansible-playbook run."""

from __future__ import annotations

import json
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.requirements import evaluate
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import downloads, wrong
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import collect
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches.compiled_templates import (
    HAS_ENGINE,
)
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

JUDGED = {"problems", "passed", "unknown", "not_applicable"}
DEFAULTS = """
kube_version: "{{ (kubelet_checksums['amd64'] | dict2items)[0].key }}"
_host_architecture_groups: {x86_64: amd64}
kube_network_plugin: flannel
kube_network_node_prefix: 24
flannel_backend_type: vxlan
flannel_vxlan_port: 8472
etcd_data_dir: /var/lib/etcd
local_release_dir: "/tmp/{{ group_names | join('-') }}"
http_proxy: http://me:secret@proxy.example.com
downloads:
  kubelet:
    enabled: true
    file: true
    url: "https://me:secret@example.com/{{ kube_version }}/{{ ansible_architecture }}"
    groups: [k8s_cluster]
"""
CONSTANTS = """
kubelet_checksums:
  amd64: {1.35.4: a}
  ppc64le: {1.35.4: a}
  arm64: {1.34.0: a}
ipv4_stack: true
ipv6_stack: false
kube_pods_subnets: "{{ kube_pods_subnet }}"
kube_service_subnets: 10.2.0.0/16
"""
# Kubespray's task that computes no_proxy, shortened from v2.31.0.
NO_PROXY = """
- name: Set no_proxy to all assigned cluster IPs and hostnames
  when: http_proxy is defined
  vars:
    hosts: "{{ ['kube_control_plane', 'etcd'] | map('extract', groups) | flatten }}"
    no_proxy_prepare:
      - "{{ hosts | map('extract', hostvars, morekeys=['main_access_ip']) }}"
      - "{{ hosts }}"
      - "{{ kube_service_subnets }}"
  set_fact:
    no_proxy: "{{ no_proxy_prepare | select | flatten | unique | join(',') }}"
"""
FILES = {
    "galaxy.yml": "{namespace: kubernetes_sigs, name: kubespray, version: 9.9.9}",
    "meta/runtime.yml": "requires_ansible: '>=2.17'",
    "playbooks/ansible_version.yml": "[]",
    "roles/kubespray_defaults/defaults/main/main.yml": DEFAULTS,
    "roles/kubespray_defaults/vars/main/main.yml": CONSTANTS,
    "roles/network_facts/tasks/main.yaml": NO_PROXY,
}
INVENTORY = {
    "all": {
        "children": {
            "kube_control_plane": {"hosts": {"a": {"minimal_master_memory_mb": 3000}}},
            "etcd": {
                "hosts": {"b": {"ip": "10.9.9.9", "ip6": "{{ nowhere }}"}},
                "vars": {"etcd_data_dir": "/data/etcd"},
            },
            "kube_node": {"hosts": {"c": None}},
            "k8s_cluster": {
                "children": {"kube_control_plane": None, "kube_node": None},
                "vars": {"kube_pods_subnet": "10.1.0.0/24", "ipv6_stack": True},
            },
        },
        "vars": {"minimal_master_memory_mb": 2000, "minimal_node_memory_mb": 2000},
    }
}
PLAY = """
- hosts: c:a:b
  gather_facts: false
  tasks:
    - k8n.cluster.__internal.kubespray.kubespray_settings:
      register: settings
      run_once: true
    - k8n.cluster.__internal.preflight.between_check:
        probes:
          a:
            host:
              identity: {machine_id: x}
              network:
                interfaces: []
                routes: [{to: 10.1.0.0/26, via: 10.9.9.9, dev: eth0}]
          c: {host: {identity: {machine_id: x}, network: {interfaces: [], routes: []}}}
        settings: "{{ settings }}"
      register: between
      run_once: true
    - ansible.builtin.copy:
        content: "{{ {'settings': settings, 'between': between} | to_json }}"
        dest: "{{ out }}"
        mode: "0600"
      run_once: true
      delegate_to: localhost
      vars: {ansible_connection: local}
"""


# A site.yml that passes a Kubespray variable through import_playbook, as a user who imports k8n.cluster.deploy might.
SITE = "[{import_playbook: play.yml, vars: {kube_proxy_mode: nftables}}]"


def run(folder: Path, files: dict[str, str], *arguments: str) -> tuple[dict[str, Any], str]:
    """Return the results of kubespray_settings and between_check, and the output."""
    for name, content in files.items():
        path = folder / "collections/ansible_collections/kubernetes_sigs/kubespray" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)
    (folder / "hosts.yml").write_text(yaml.safe_dump(INVENTORY))
    (folder / "play.yml").write_text(PLAY)
    (folder / "site.yml").write_text(SITE)
    out = folder / "out.json"
    ran = isolated_ansible.ansible(
        folder, "playbook", "-i", "hosts.yml", "site.yml", "-vvv",
        "-e", f"out={out}", "-e", f"ansible_python_interpreter={sys.executable}", *arguments,
    )  # fmt: skip
    assert out.is_file(), ran.stdout
    return json.loads(out.read_text()), ran.stdout


@pytest.fixture(scope="module")
def ran(tmp_path_factory: pytest.TempPathFactory) -> tuple[dict[str, Any], str]:
    return run(tmp_path_factory.mktemp("settings"), FILES, "-e", "flannel_vxlan_port=9999")


def test_kubespray_settings_are_resolved_with_ansibles_variable_precedence(
    ran: tuple[dict[str, Any], str],
) -> None:
    found = ran[0]["settings"]
    assert set(found) - {"changed", "failed"} == {*collect.KEYS, *JUDGED}
    assert found["kubespray"]["version"] == "9.9.9"
    assert (found["kube_version"], found["architectures"]) == ("1.35.4", ["x86_64", "ppc64le"])
    # Precedence: host_vars override group_vars/all, group variables do not override Kubespray's role vars, and the
    # variables of import_playbook take effect.
    assert found["memory"] == {"control_plane_mb": 3000, "node_mb": 2000}
    assert (found["network"]["pods"], found["network"]["ipv6"]) == (["10.1.0.0/24"], False)
    assert (found["network"]["plugin"], found["network"]["proxy_mode"]) == ("flannel", "nftables")
    assert {port["port"] for port in found["ports"] if port["protocol"] == "udp"} == {9999}


def test_etcd_settings_are_read_from_an_etcd_host_and_the_rest_from_a_control_plane_host(
    ran: tuple[dict[str, Any], str],
) -> None:
    directories = ran[0]["settings"]["directories"]
    assert directories["etcd"] == "/data/etcd"
    assert directories["releases"] == "/tmp/k8s_cluster-kube_control_plane"


def test_no_proxy_is_computed_as_in_kubespray(ran: tuple[dict[str, Any], str]) -> None:
    assert ran[0]["settings"]["no_proxy"] == "10.9.9.9,a,b,10.2.0.0/16"


def test_passwords_in_proxy_and_download_urls_are_neither_returned_nor_printed(
    ran: tuple[dict[str, Any], str],
) -> None:
    found, printed = ran
    assert found["settings"]["downloads"]["urls"] == [
        {
            **{"url": f"https://example.com/1.35.4/{machine}", "machines": [machine]},
            **{"what": "kubelet", "variable": "", "checksum": None, "on": ["k8s_cluster"]},
            "credentials": True,
        }
        for machine in ("x86_64", "ppc64le")
    ]
    assert "secret" not in json.dumps(found)
    assert "secret" not in printed


def test_between_check_compares_host_routes_and_node_count_with_the_pod_subnet(
    ran: tuple[dict[str, Any], str],
) -> None:
    between = ran[0]["between"]
    assert set(between["hosts"]) == {"a", "c"}
    # The hosts have a route to the pods of node b. It must not count as an overlap with the pod network, although b has
    # no probe result.
    for said in between["hosts"].values():
        assert [problem["id"] for problem in said["problems"]] == ["machine_id_duplicate"]
        assert said["passed"] == [
            "pod_network_overlap",
            "service_network_overlap",
            "ip_wrong_family",
            "node_name_duplicate",
        ]
    # Two nodes each need a /24, but the whole pod network is one /24.
    [problem] = between["cluster"]["problems"]
    assert problem["message"] == (
        "The pod network 10.1.0.0/24 (kube_pods_subnet) has room for 1 node with a /24 each, but the cluster has 2: "
        "Kubespray requires one subnet per node."
    )
    assert between["changed"] is False


@pytest.mark.parametrize(
    "files",
    [
        {},
        {**FILES, "roles/kubespray_defaults/vars/main/main.yml": "a: ["},
        {**FILES, "galaxy.yml": "{}"},
    ],
    ids=["none", "broken", "no_version"],
)
def test_all_settings_are_null_if_kubespray_is_missing_or_unreadable(
    tmp_path: Path, files: dict[str, str]
) -> None:
    found, _printed = run(tmp_path, files)
    settings = {key: found["settings"][key] for key in collect.KEYS}
    assert settings == dict.fromkeys(collect.KEYS)
    assert found["settings"]["passed"] == []
    assert {each["id"] for each in found["settings"]["unknown"]} == {
        each.id for each in evaluate.CHECKS + wrong.CHECKS + downloads.CHECKS
    }
    # These two checks still pass, because they need only the inventory and not Kubespray's settings.
    assert found["between"]["hosts"]["a"]["passed"] == ["ip_wrong_family", "node_name_duplicate"]


def test_boolean_given_as_a_string_is_reported_if_ansible_would_misread_or_reject_it(
    tmp_path: Path,
) -> None:
    files = {**FILES, "roles/drain/tasks/main.yml": "- ping:\n  when: drain or fallback\n"}
    found, _printed = run(tmp_path, files, "-e", "drain=false", "-e", "fallback=true")
    named = [
        each["message"].split()[0]
        for each in found["settings"]["problems"]
        if each["id"] == "boolean_as_text"
    ]
    assert named == (["drain", "fallback"] if HAS_ENGINE else ["drain"])


def test_unreadable_kubespray_file_is_reported_without_a_traceback(tmp_path: Path) -> None:
    role = tmp_path / "collections/ansible_collections/kubernetes_sigs/kubespray/roles/broken"
    role.mkdir(parents=True)
    # Link a role file to /proc/self/mem, because reading that fails even for root.
    (role / "main.yml").symlink_to("/proc/self/mem")
    found, _printed = run(tmp_path, FILES)
    # The unreadable file must not affect the other settings and checks.
    assert found["settings"]["kube_version"] == "1.35.4"
    assert found["settings"]["passed"] == [
        "registry_invalid",
        "kube_version_end_of_life",
        "download_url_invalid",
        "variable_overridden",
        *(each.id for each in downloads.CHECKS + evaluate.CHECKS),
    ]
    reason = f"Kubespray's file {role / 'main.yml'} cannot be read: Input/output error."
    assert found["settings"]["unknown"][-2:] == [
        {"id": name, "reason": reason} for name in ("variable_unread", "boolean_as_text")
    ]


def test_checks_are_unknown_if_kubespray_has_no_defaults_role(
    tmp_path: Path,
) -> None:
    files = {name.replace("kubespray_defaults", "defaults"): text for name, text in FILES.items()}
    found, _printed = run(tmp_path, files)
    assert found["settings"]["passed"] == []
    assert {each["reason"] for each in found["settings"]["unknown"]} == {
        "Kubespray 9.9.9 has no role kubespray_defaults, where this version of k8n.cluster looks for its variables."
    }

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Scenarios with bad Kubespray variables."""

from __future__ import annotations

import re
from pathlib import Path

import yaml

from .cluster import (
    Cluster,
    Found,
    assignment,
    parts,
)
from .scene import Scene, hosts


def bad_settings(folder: Path) -> Cluster:
    cluster = Cluster(folder, hosts(3))
    cluster.variables |= {
        "kube_version": "v9.9.9",
        "registry_host": "http://127.0.0.1:5000/home/",
        "kube_image_repo": "{{ registry_host }}",
        "containerd_registries_mirrors": {"docker.io": "http://127.0.0.1:5000"},
        "etcd_download_url": "mirror.example.com/etcd.tar.gz",
        "files_repo": "files.example.com",
        "runc_download_url": "{{ files_repo }}/runc",
        "kube_netwrk_plugin": "calico",
        "calico_zzz_of_mine": "x",
        "http_proxy": "127.0.0.1:3128",
        "helm_version": "0.0.1",
        "nginx_image_tag": "1+x",
        "drain_nodes": "false",
        "kube_token_dir": "tokens",
        "calico_bpf_enabled": True,
        "loadbalancer_apiserver_port": 8443,
        "resolvconf_mode": "docker_dns",
        "calico_vxlan_mode": "Never",
        "kubelet_shutdown_grace_period": "10s",
        "kube_pods_subnet": "10.233.0.0/26",
        "kube_service_addresses": "10.233.0.0/29",
    }
    return cluster


def registry(cluster: Cluster, found: Found) -> None:
    form = re.search(r"Write a list of this form: (\[.+\])\.$", found.fix)
    if form:
        cluster.variables["containerd_registries_mirrors"] = yaml.safe_load(form[1])
    else:
        assignment(cluster, found)


def address(cluster: Cluster, found: Found) -> None:
    begins = re.fullmatch(
        r"Start the URL with http:// or https://\. If (\w+) is derived from files_repo, correct files_repo\.",
        found.fix,
    )
    assert begins
    name = "files_repo" if "files_repo" in str(cluster.variables[begins[1]]) else begins[1]
    cluster.variables[name] = f"https://{cluster.variables[name]}"


def scheme(cluster: Cluster, found: Found) -> None:
    prefix, name = parts(re.compile(r"Put (\S+) before the value of (\w+)"), found.fix)
    cluster.variables[name] = prefix + cluster.variables[name]


def known_version(cluster: Cluster, found: Found) -> None:
    name, version = parts(re.compile(r"Remove (\w+) .* these versions: ([\d.]+\d)"), found.fix)
    cluster.variables[name] = version


def valid_tag(cluster: Cluster, found: Found) -> None:
    (name,) = parts(re.compile(r"The image of (\w+)"), found.message)
    cluster.variables[f"{name}_image_tag"] = "1-x"


def meant(cluster: Cluster, found: Found) -> None:
    name = found.message.split()[0]
    value = cluster.variables.pop(name)
    if right := re.match(
        r"If you meant (\w+), rename the variable; otherwise remove it\.", found.fix
    ):
        cluster.variables[right[1]] = value
    else:
        assert found.fix.startswith("Remove the variable, or look for its new name")


def boolean(cluster: Cluster, found: Found) -> None:
    (line,) = parts(re.compile(r"Use a boolean: (\w+: \w+) in group_vars"), found.fix)
    cluster.variables |= yaml.safe_load(line)


def absolute(cluster: Cluster, found: Found) -> None:
    name, path = parts(re.compile(r"(\w+) is (\w+); expected an absolute path"), found.message)
    cluster.variables[name] = f"/etc/kubernetes/{path}"


def another_network(cluster: Cluster, found: Found) -> None:
    names = re.fullmatch(r"Set (\w+) or (\w+) to another network\.", found.fix)
    assert names, found.fix
    cluster.variables[names[2]] = cluster.variables[names[2]].replace("10.233", "10.234")


def larger_network(cluster: Cluster, found: Found) -> None:
    name, prefix = parts(re.compile(r"Set (\w+) to a network of (/\d+) or larger"), found.fix)
    cluster.variables[name] = cluster.variables[name].partition("/")[0] + prefix


SCENES: dict[str, Scene] = {
    "bad_settings": Scene(
        bad_settings,
        (
            {
                "registry_invalid": registry,
                "download_url_invalid": address,
                "kube_version_unknown": assignment,
                "proxy_invalid": scheme,
                "checksum_missing": known_version,
                "image_reference_invalid": valid_tag,
                "variable_unread": meant,
                "boolean_as_text": boolean,
                "setting_invalid": absolute,
                "api_endpoint_misconfigured": assignment,
                "dns_misconfigured": assignment,
                "network_misconfigured": assignment,
                "component_misconfigured": assignment,
                "pod_service_overlap": another_network,
                "service_network_small": larger_network,
                "pod_network_small": larger_network,
            },
        ),
    ),
}

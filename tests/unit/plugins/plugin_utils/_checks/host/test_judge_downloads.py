# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import downloads
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Host,
    Skipped,
    Unknown,
)

REACH = (
    "Allow access to this server (check routes, firewall and DNS), set http_proxy and https_proxy, or mirror it with "
    "files_repo and registry_host as in Kubespray's offline.yml."
)
ETCD, CNI, KUBELET = (
    "https://github.com/etcd-io/etcd.tar.gz",
    "https://github.com/containernetworking/plugins.tgz",
    "https://dl.k8s.io/release/kubelet",
)


ETCD_ARM, KUBELET_ARM = f"{ETCD}.arm", f"{KUBELET}.arm"
BOTH = ["x86_64", "aarch64"]


def settings(**more):
    return {
        "downloads": {
            "urls": [
                {"url": ETCD, "what": "etcd", "on": ["etcd"], "machines": ["x86_64"]},
                {"url": ETCD_ARM, "what": "etcd", "on": ["etcd"], "machines": ["aarch64"]},
                {"url": CNI, "what": "cni", "variable": "cni_download_url", "on": ["k8s_cluster"], "machines": BOTH},
                {"url": KUBELET, "what": "kubelet", "on": [], "machines": ["x86_64"]},
                {"url": KUBELET_ARM, "what": "kubelet", "on": [], "machines": ["aarch64"]},
            ],
            "registries": [
                {"host": "quay.io", "what": "calico_node, calico_cni", "on": ["k8s_cluster"], "mirrors": ["http://m"]},
                {"host": "docker.io", "what": "nginx", "on": ["kube_node"]},
            ],
            "offline": False,
            "once": False,
            "localhost": False,
            **more,
        }
    }  # fmt: skip


def host(*groups, **more):
    return Host("n1", frozenset(groups), settings=settings(**more))


def found(failed=(), registries=(), proxies=(), machine="x86_64"):
    return {
        **{"failed": list(failed), "failed_registries": list(registries)},
        **{"proxies": list(proxies), "machine": machine},
    }


def failed(url, status=None, error=None):
    return {"url": url, "status": status, "error": error}


NOTHING = {"urls": [], "verify_certificates": True, "registries": []}
NODE = host("kube_node", "k8s_cluster")


def urls(host, machine):
    """Return the URLs that the host checks if it has the architecture `machine`."""
    return [each["url"] for each in downloads.wants(host)["urls"] if machine in each["machines"]]


def test_unsupported_architecture_makes_the_check_unknown():
    assert list(downloads.judge(found(machine="aarch64"), NODE)) == []
    assert list(downloads.judge(found(machine="riscv64"), NODE)) == [
        Unknown(
            "download_unreachable",
            "Cannot determine what Kubespray downloads for the architecture riscv64.",
        )
    ]


def test_only_one_url_per_public_download_server_is_checked():
    assert downloads.wants(NODE) == {
        "urls": [
            {"url": CNI, "machines": BOTH},
            {"url": KUBELET, "machines": ["x86_64"]},
            {"url": KUBELET_ARM, "machines": ["aarch64"]},
        ],
        "verify_certificates": True,
        "registries": [
            {"host": "quay.io", "mirrors": ["http://m"]},
            {"host": "docker.io", "mirrors": []},
        ],
    }
    assert urls(host("etcd", "k8s_cluster"), "x86_64") == [ETCD, KUBELET]
    assert urls(host("etcd", "k8s_cluster"), "aarch64") == [ETCD_ARM, KUBELET_ARM]
    assert downloads.wants(host("etcd"))["registries"] == []


def test_every_url_of_an_offline_mirror_is_checked():
    mirror = host("etcd", "k8s_cluster", offline=True)

    assert urls(mirror, "x86_64") == [ETCD, CNI, KUBELET]
    assert urls(mirror, "aarch64") == [ETCD_ARM, CNI, KUBELET_ARM]


def test_certificate_verification_follows_download_validate_certs():
    assert downloads.wants(host("etcd", validate_certs=False))["verify_certificates"] is False


def test_checks_are_skipped_without_download_settings():
    nobody = Host("n1", frozenset({"kube_node"}), settings={"downloads": None})

    assert downloads.wants(nobody) == NOTHING
    assert list(downloads.judge(found(), nobody)) == [
        Skipped("download_unreachable", "Cannot determine what Kubespray downloads on this host."),
        Skipped("registry_unreachable", "Cannot determine which images this host needs."),
        Skipped("registry_plain_http", "Cannot determine which images this host needs."),
    ]


def test_reachable_downloads_pass():
    assert list(downloads.judge(found(), NODE)) == []


@pytest.mark.parametrize(
    ("groups", "more", "reason"),
    [
        (
            ("kube_control_plane", "k8s_cluster"),
            {"localhost": True, "once": True},
            "Kubespray downloads on the control node (download_localhost).",
        ),
        (
            ("kube_node", "k8s_cluster"),
            {"once": True},
            "Kubespray downloads on a host of the control plane (download_run_once).",
        ),
    ],
)
def test_download_checks_are_skipped_if_kubespray_downloads_on_another_host(groups, more, reason):
    elsewhere = host(*groups, **more)

    assert downloads.wants(elsewhere) == NOTHING
    assert list(downloads.judge(found(), elsewhere)) == [
        Skipped("download_unreachable", reason),
        Skipped("registry_unreachable", reason),
        Skipped("registry_plain_http", reason),
    ]


def test_downloads_are_checked_on_the_control_plane_host_if_download_run_once_is_set():
    assert urls(host("kube_control_plane", "k8s_cluster", once=True), "x86_64") == [CNI, KUBELET]


def test_several_failed_urls_on_one_unreachable_server_yield_one_finding():
    entries = [failed(ETCD, error="timed out"), failed(CNI, error="timed out")]

    assert list(downloads.judge(found(entries, proxies=["http://proxy:3128"]), NODE)) == [
        block(
            "download_unreachable",
            "The download server https://github.com cannot be reached through http://proxy:3128: timed out.",
            REACH,
        )
    ]


def test_http_error_from_a_public_download_server_blocks():
    (problem,) = downloads.judge(found([failed(KUBELET, 403)]), NODE)

    assert problem == block(
        "download_unreachable",
        f"https://dl.k8s.io responds, but does not serve these files that Kubespray needs: {KUBELET} (status 403).",
        "Request one of these URLs from another network. If it fails there too, correct the version or URL variable. "
        "Otherwise allow access to https://dl.k8s.io in the proxy or firewall, or mirror the files.",
    )


def test_unreachable_mirror_blocks():
    offline = host("k8s_cluster", offline=True)

    assert list(downloads.judge(found([failed(CNI, error="Connection refused")]), offline)) == [
        block(
            "download_unreachable",
            "The download server https://github.com cannot be reached: Connection refused.",
            "Allow access to this mirror, or correct the variables that refer to https://github.com: cni_download_url.",
        )
    ]


def test_files_missing_from_a_mirror_block():
    urls = [f"http://mirror/{number}" for number in range(7)]
    named = [
        {"url": url, "what": "x", "variable": f"v{number}", "on": [], "machines": BOTH}
        for number, url in enumerate(urls)
    ]
    (problem,) = downloads.judge(
        found([failed(url, 404) for url in urls]), host("k8s_cluster", offline=True, urls=named)
    )

    listed = ", ".join(f"{url} (status 404)" for url in urls[:5])
    assert problem == block(
        "download_unreachable",
        f"http://mirror responds, but does not serve these files that Kubespray needs: {listed} and 2 more.",
        "Upload these files to http://mirror, or correct the variables that refer to them: v0, v1, v2, v3, v4 and 2 "
        f"more. {downloads.BUNDLE.text}",
        downloads.BUNDLE.commands,
    )


def test_registry_checks_are_skipped_without_valid_image_references():
    assert list(downloads.judge(found(), host("k8s_cluster", registries=[]))) == [
        Skipped(check, "No image has a valid reference.")
        for check in ("registry_unreachable", "registry_plain_http")
    ]


def test_unreachable_registry_blocks():
    entry = {"host": "quay.io", "status": None, "error": "Network is unreachable"}

    assert list(downloads.judge(found(registries=[entry]), NODE)) == [
        Skipped("registry_plain_http", "A registry is not reachable."),
        block(
            "registry_unreachable",
            "The registry quay.io cannot be reached: Network is unreachable. Affected images: calico_node, calico_cni.",
            REACH,
        ),
    ]

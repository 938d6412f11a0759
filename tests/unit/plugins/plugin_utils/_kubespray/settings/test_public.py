# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for mapping downloads between their public URLs and an offline mirror."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import downloads
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.public import (
    offline_overrides,
    public,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.values import Values

Make = Callable[..., Values]

# Kubespray's default download URLs, shortened from v2.31.0.
DEFAULTS = """
github_url: https://github.com
argocd_install_url: "https://raw.githubusercontent.com/argo-cd/v{{ argocd_version }}/install.yaml"
argocd_version: 3
etcd_peer_url: "https://{{ nowhere }}:2380"
etcd_download_url: "{{ github_url }}/etcd.tar.gz"
kube_image_repo: "registry.k8s.io"
azure_csi_image_repo: "mcr.microsoft.com/oss/kubernetes-csi"
coredns_image_repo: "{{ kube_image_repo }}/coredns/coredns"
downloads:
  etcd: {enabled: true, file: true, url: "{{ etcd_download_url }}"}
  argocd: {enabled: true, file: true, url: "{{ argocd_install_url }}"}
  coredns: {enabled: true, container: true, repo: "{{ coredns_image_repo }}", tag: v1}
"""
OFFLINE = {
    "argocd_install_url": "{{ files_repo }}/raw.githubusercontent.com/argo-cd/v{{ argocd_version }}/install.yaml",
    "azure_csi_image_repo": "{{ registry_host }}/oss/kubernetes-csi",
    "github_url": "{{ files_repo }}/github.com",
    "kube_image_repo": "{{ registry_host }}",
}
PLACES = {"files_repo": "http://10.0.0.5:8080", "registry_host": "10.0.0.5:5000"}


def addresses(values: Values) -> list[str]:
    found = downloads.read(values, None)
    return [each["url"] for each in found["urls"]] + [each["name"] for each in found["images"]]


PUBLIC = [
    "https://github.com/etcd.tar.gz",
    "https://raw.githubusercontent.com/argo-cd/v3/install.yaml",
    "registry.k8s.io/coredns/coredns:v1",
]


@pytest.mark.parametrize(
    "inventory",
    [
        {},
        {**PLACES, **OFFLINE, "k8n_images": {"coredns/coredns:v1": "sha256:1"}},
        # The offline settings in Kubespray's sample inventory override the URL of each file, not the base URL of each
        # server.
        {**PLACES, "etcd_download_url": "{{ files_repo }}/github.com/etcd.tar.gz"},
    ],
    ids=["nothing set", "a bundle served", "the user's own offline settings"],
)
def test_offline_bundle_is_built_from_public_urls_even_if_an_offline_mirror_is_set(
    write: Callable[..., Path], values: Make, inventory: dict[str, Any]
) -> None:
    root = write(**{"kubespray_defaults/defaults/main/download.yml": DEFAULTS})
    found = public(values(**inventory), root)
    assert addresses(found) == PUBLIC
    assert offline_overrides(found, root) == OFFLINE


def test_offline_mirror_uses_the_same_paths_as_the_public_urls(
    write: Callable[..., Path], values: Make
) -> None:
    write(**{"kubespray_defaults/defaults/main/download.yml": DEFAULTS})
    assert addresses(values(**PLACES, **OFFLINE)) == [
        "http://10.0.0.5:8080/github.com/etcd.tar.gz",
        "http://10.0.0.5:8080/raw.githubusercontent.com/argo-cd/v3/install.yaml",
        "10.0.0.5:5000/coredns/coredns:v1",
    ]


def test_offline_bundle_is_downloaded_through_a_custom_online_mirror_if_one_is_set(
    write: Callable[..., Path], values: Make
) -> None:
    root = write(**{"kubespray_defaults/defaults/main/download.yml": DEFAULTS})
    found = public(values(github_url="https://mirror.example.com/github", **PLACES), root)
    assert addresses(found)[0] == "https://mirror.example.com/github/etcd.tar.gz"
    assert (
        offline_overrides(found, root)["github_url"] == "{{ files_repo }}/mirror.example.com/github"
    )


@pytest.mark.parametrize(
    "own",
    [
        "https://me:s3cret@mirror.example.com/github",
        "https://{{ my_name }}:{{ my_password }}@mirror.example.com/github",
        "{{ my_mirror }}/github",
    ],
)
def test_offline_path_derived_from_a_custom_mirror_url_contains_no_credentials(
    write: Callable[..., Path], values: Make, own: str
) -> None:
    root = write(**{"kubespray_defaults/defaults/main/download.yml": DEFAULTS})
    found = values(github_url=own, my_mirror="https://me:s3cret@mirror.example.com")
    assert offline_overrides(found, root) == {
        **OFFLINE,
        "github_url": "{{ files_repo }}/mirror.example.com/github",
    }

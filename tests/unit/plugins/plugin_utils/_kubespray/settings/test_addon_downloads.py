# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Download settings and the content of a bundle, mostly against the installed Kubespray."""

from __future__ import annotations

import os
import re

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import (
    downloads as checks,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.bundle import (
    fetch,
    files,
    images,
    make,
    offline,
    wanted,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.contract.declared import (
    ADDONS_WITH_IMAGES,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import (
    addons,
    checksums,
    downloads,
    public,
)
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._kubespray.settings.host_variables import (
    host_values,
)
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import ROOT, needs_kubespray

DIGEST = "sha256:" + "a" * 64


@pytest.fixture(scope="module")
def real():
    return host_values(ROOT, {})


@needs_kubespray
def test_every_kubespray_role_with_images_outside_the_downloads_list_is_known(real):
    listed = {f"{each.get('repo')}:{each.get('tag')}" for each in real.raw("downloads").values()}
    roles = {
        str(path.parent.relative_to(ROOT / "roles"))
        for path in ROOT.glob("roles/**/templates")
        if set(addons.templates(path.parent)) - listed
    }
    others = {role for role in roles if not re.search("external_cloud_controller/|kube-ovn", role)}
    assert others == set(ADDONS_WITH_IMAGES.values())


@needs_kubespray
@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        (
            {"kube_network_plugin": "cilium"},
            ["/operator-generic:v", "/cilium-envoy:v", "helm.cilium.io"],
        ),
        (
            {"kube_network_plugin": "cilium", "cilium_extra_values": {"eni": {"enabled": True}}},
            ["/operator-aws:"],
        ),
        (
            {"kube_network_plugin": "kube-ovn", "kube_ovn_dpdk_enabled": True},
            ["/vpc-nat-gateway:", "-dpdk:"],
        ),
        ({"etcd_deployment_type": "kubeadm"}, ["/etcd-v", "/coreos/etcd:"]),
        (
            {"kubelet_rotate_server_certificates": True},
            ["/helm-v", "github.io/kubelet-csr-approver"],
        ),
        (
            {"cloud_provider": "external", "external_cloud_provider": "hcloud"},
            ["/hcloud-cloud-controller-manager:"],
        ),
        (
            dict.fromkeys(ADDONS_WITH_IMAGES, True),
            [
                "docker.io/library/busybox:",
                "/nfd/",
                "/azuredisk-csi:",
                "/syncer:",
                "-plugin@sha256:",
            ],
        ),
    ],
)
def test_downloads_include_files_and_images_that_roles_fetch_directly(real, variables, expected):
    values = real.beside(variables)
    found = downloads.read(values, None, ROOT)
    assert [each for each in expected if each not in str(found)] == []
    assert all(each["checksum"] for each in found["urls"])
    assert list(checks.judge(values, found)) == []


@needs_kubespray
def test_bundle_fetches_addon_images_from_the_public_registry_not_the_offline_one(real):
    own = {
        "registry_host": "r:5000",
        "local_path_provisioner_helper_image_repo": "r:5000/library/busybox",
    }
    values = public.public(real.beside({**own, "local_path_provisioner_enabled": True}), ROOT)
    assert "busybox:latest" in [each.name for each in addons.images(values, ROOT)]


@needs_kubespray
def test_pinned_version_without_a_checksum_is_reported(real):
    names = (
        "helm",
        "containerd",
        "etcd",
        "calico",
        "cilium_cli",
        "gateway_api",
        "runc",
        "crio",
        "argocd",
    )
    pinned = {f"{name}_version": "0.0.1" for name in names}
    assert {each.variable for each in checksums.missing(real.beside(pinned))} == set(pinned)
    own = real.beside({"containerd_version": "0.0.1"})
    (found,) = checksums.missing(own)
    assert checksums.missing(own.beside({found.override: DIGEST})) == []
    assert checksums.missing(own.beside({found.variable: found.known[-1]})) == []
    (problem,) = checks.missing_checksums(own.beside({found.variable: f"v{found.known[0]}"}))
    assert problem["fix"] == f"Remove the leading v. Set containerd_version: {found.known[0]}."


def download(**entry):
    return {"downloads": {"app": {"enabled": True, **entry}}}


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        (
            {"http_proxy": "me:secret@proxy:3128"},
            ("block", "proxy_invalid", "http_proxy has no scheme"),
        ),
        (
            {"https_proxy": "http://me:secret#@proxy:3128"},
            ("block", "proxy_invalid", "https_proxy is not a valid"),
        ),
        (
            {"http_proxy": "http://p", "no_proxy": ["a"]},
            ("warn", "proxy_invalid", "no_proxy is a list"),
        ),
        ({"https_proxy": "https://p"}, ("warn", "proxy_invalid", "over TLS")),
        ({"http_proxy": "", "https_proxy": "http://me:secret%23@[fd00::1]:3128/"}, None),
        (
            download(file=True, url="http://a/b", checksum="ab12"),
            ("block", "checksum_missing", "does not specify an algorithm"),
        ),
        (
            download(container=True, repo="a.io/b", tag="1+x"),
            ("block", "image_reference_invalid", "not a valid reference"),
        ),
        (download(container=True, repo="a.io/b", tag=f"1@{DIGEST}"), None),
        (
            {"kube_network_plugin": "cilium", "k8n_images": {"a:1": DIGEST}},
            ("warn", "image_reference_invalid", "by digest"),
        ),
    ],
)
def test_proxy_checksum_and_image_settings_are_validated(tmp_path, variables, expected):
    values = host_values(tmp_path, variables)
    found = list(checks.judge(values, downloads.read(values, None)))
    assert [(each["severity"], each["id"]) for each in found] == (
        [expected[:2]] if expected else []
    )
    assert all(expected[2] in each["message"] for each in found)
    assert "secret" not in str(found)


def test_skopeo_older_than_the_minimum_version_is_rejected(monkeypatch):
    monkeypatch.setattr(images, "run", lambda *_argv: "skopeo version 1.13.3")
    images.require_skopeo()
    monkeypatch.setattr(images, "run", lambda *_argv: "skopeo version 1.4.1")
    with pytest.raises(fetch.FetchError, match=r"skopeo 1\.4\.1 is too old"):
        images.require_skopeo()


def test_image_pinned_by_digest_is_fetched_by_that_digest_for_all_architectures(
    monkeypatch, tmp_path
):
    argv: list[str] = []
    monkeypatch.setattr(images, "run", lambda *given: argv.extend(given))
    image = images.Image.of(f"a.io/b:1@{DIGEST}", ("amd64",))
    image.fetch(tmp_path)
    assert (image.name, argv[-3:-1]) == ("a.io/b:1", ["--all", f"docker://a.io/b@{DIGEST}"])


def test_addon_image_that_cannot_be_fetched_is_listed_as_missing_in_the_bundle_manifest(
    monkeypatch, tmp_path
):
    """The commands curl, kubeadm and skopeo are mocked, so nothing is downloaded."""

    def skopeo(*_argv):
        raise fetch.FetchError("manifest unknown")

    monkeypatch.setattr(files, "_curl", lambda _url, path: path.write_text("  image: redis:7\n"))
    monkeypatch.setattr(wanted, "run", lambda *_argv: "")
    monkeypatch.setattr(images, "run", skopeo)
    monkeypatch.setattr(make, "offline_overrides", lambda *_arguments: {})
    listed = {
        name: {"enabled": True, "file": True, "url": f"http://a/{name}"}
        for name in ("kubeadm", "argocd_install")
    }
    manifest = make.make(
        host_values(tmp_path, {"downloads": listed}),
        tmp_path,
        [os.uname().machine],
        tmp_path,
        print,
    )
    assert manifest["not_included"] == [
        "The bundle lacks the add-on image docker.io/library/redis:7: manifest unknown"
    ]
    mirrors = manifest["variables"]["containerd_registries_mirrors"]
    assert [each["prefix"] for each in mirrors] == ["{{ registry_host }}", "docker.io"]


def test_user_defined_cilium_helm_values_are_not_copied_into_the_bundle_manifest(tmp_path):
    values = host_values(tmp_path, {"kube_network_plugin": "cilium"})
    written = offline.variables(values, [])
    assert not addons.cilium_uses_digests(values.beside(written))
    assert offline.variables(values.beside(written), []) == written
    own = values.beside({"cilium_extra_values": {"key": "secret"}})
    assert offline.variables(own, []) == {}
    chart, digests = offline.not_included(own, tmp_path)
    assert "--chart-directory" in chart and "useDigest" in digests

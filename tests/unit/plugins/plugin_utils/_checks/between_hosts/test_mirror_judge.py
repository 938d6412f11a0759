# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import mirror
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host.downloads import BUNDLE
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Finding,
    Skipped,
    Unknown,
)

FILES, REGISTRY = "http://10.0.0.5:8080", "10.0.0.5:5000"


def url(path, machines, checksum="sha256:1"):
    return {"url": path, "checksum": checksum, "machines": machines}


DOWNLOADS = {
    "files_repo": FILES,
    "registry_host": REGISTRY,
    "validate_certs": True,
    "urls": [
        url(f"{FILES}/amd64/kubelet", ["x86_64"]),
        url(f"{FILES}/arm64/kubelet", ["aarch64"]),
        url(f"{FILES}/unknown", ["x86_64"], None),
        url("https://github.com/etcd", ["x86_64"]),
    ],
    "registries": [{"host": REGISTRY, "mirrors": ["http://m"]}, {"host": "quay.io", "mirrors": []}],
    "images": [
        {"name": f"{REGISTRY}/pause:3", "what": "pause", "digest": "sha256:2"},
        {"name": "quay.io/etcd:3", "what": "etcd", "digest": None},
    ],
}


def test_only_mirrored_downloads_for_the_given_architectures_are_checked() -> None:
    assert mirror.wants(DOWNLOADS, ["x86_64", "x86_64"]) == {
        "files": [{"name": f"{FILES}/amd64/kubelet", "checksum": "sha256:1"}],
        "images": [
            {
                "name": f"{REGISTRY}/pause:3",
                "digest": "sha256:2",
                "registry": {"host": REGISTRY, "mirrors": ["http://m"]},
                "architectures": ["amd64"],
            }
        ],
        "verify_certificates": True,
    }
    both = mirror.wants(DOWNLOADS, ["x86_64", "aarch64"])
    assert len(both["files"]) == 2
    assert both["images"][0]["architectures"] == ["arm64", "amd64"]


def test_no_image_is_looked_up_in_the_mirror_if_registry_host_is_unset() -> None:
    assert mirror.wants({**DOWNLOADS, "registry_host": None}, ["x86_64"])["images"] == []


WANTS = {
    "files": [{"name": f"{FILES}/{name}", "checksum": "sha256:1"} for name in "abcdef"],
    "images": [{"name": f"r/{name}"} for name in ("pause:3", "dns:1", "own:1")],
}


def judge(found: dict[str, Any], elsewhere: bool = False) -> list[Finding]:
    answers = mirror.answered(found, WANTS)
    assert answers is not None
    return list(mirror.judge(answers, WANTS, "n1", elsewhere))


def test_wrong_mirror_content_blocks_and_a_failed_download_makes_the_check_unknown() -> None:
    found = {
        "files": [
            {"name": f"{FILES}/a", "status": 200, "error": "9 bytes with sha256:3"},
            # A 404 only makes this check unknown, because the per-host download check already reports it as a problem.
            {"name": f"{FILES}/b", "status": 404, "error": None},
            {"name": f"{FILES}/c", "status": None, "error": "timed out"},
            {"name": f"{FILES}/d", "status": 401, "error": None},
            # A 403 blocks here, because some servers refuse a file only when the whole file is requested.
            {"name": f"{FILES}/e", "status": 403, "error": None},
        ],
        "images": [
            {"name": "r/pause:3", "status": 404, "error": None},
            {"name": "r/dns:1", "status": None, "error": "Connection refused"},
            {"name": "r/own:1", "status": 401, "error": None},
        ],
    }
    login = "the server requires credentials, which preflight does not have"
    assert judge(found) == [
        Unknown("mirror_file_wrong", f"n1 could not download {FILES}/b, {FILES}/c: status 404."),
        Unknown("mirror_file_wrong", f"n1 could not download {FILES}/d: {login}."),
        block(
            "mirror_file_wrong",
            f"{FILES}/a is not the file that Kubespray expects (checked from n1): 9 bytes with sha256:3.",
            BUNDLE,
        ),
        block(
            "mirror_file_wrong",
            f"{FILES}/e is not the file that Kubespray expects (checked from n1): status 403.",
            BUNDLE,
        ),
        Unknown("mirror_image_missing", "n1 could not download r/dns:1: Connection refused."),
        Unknown("mirror_image_missing", f"n1 could not download r/own:1: {login}."),
        block(
            "mirror_image_missing",
            "The image r/pause:3 is missing or invalid (checked from n1): status 404.",
            BUNDLE,
        ),
    ]


def test_http_404_from_the_mirror_blocks_if_no_per_host_download_check_reports_it() -> None:
    found = {"files": [{"name": f"{FILES}/b", "status": 404, "error": None}], "images": []}
    said = f"{FILES}/b is not the file that Kubespray expects (checked from n1): status 404."
    assert judge(found, elsewhere=True) == [block("mirror_file_wrong", said, BUNDLE)]


def test_checks_are_skipped_if_nothing_comes_from_the_mirror() -> None:
    nothing: dict[str, Any] = {"files": [], "images": []}
    assert list(mirror.judge(nothing, nothing, "n1", False)) == [
        Skipped("mirror_file_wrong", "No file with a checksum comes from files_repo."),
        Skipped("mirror_image_missing", "No image comes from registry_host."),
    ]


@pytest.mark.parametrize(
    "found",
    [
        None,
        [],
        {"files": []},
        {"files": {}, "images": []},
        {"files": ["a"], "images": []},
        {"files": [{"name": ["a"]}], "images": []},
        {"files": [{"name": "http://elsewhere/", "status": 200}], "images": []},
        {"files": [], "images": [{"name": "r/dns:1", "status": {}}]},
    ],
)
def test_malformed_host_response_is_rejected(found: object) -> None:
    assert mirror.answered(found, WANTS) is None

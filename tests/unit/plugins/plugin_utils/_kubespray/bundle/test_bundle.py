# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for building a bundle: curl fetches files from a local web server, and a fake skopeo copies images."""

from __future__ import annotations

import hashlib
import http.server
import json
import os
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import ClassVar

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.bundle import fetch, wanted
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.bundle.files import File
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.bundle.images import Image
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._kubespray.settings.host_variables import (
    host_values,
)

BODY = b"0123456789" * 10


class _Handler(http.server.BaseHTTPRequestHandler):
    ranges: ClassVar[bool] = True
    asked: ClassVar[list[str | None]] = []

    def do_GET(self) -> None:
        wanted = self.headers.get("Range")
        self.asked.append(wanted)
        start = int(wanted[6:-1]) if wanted and self.ranges else 0
        if start >= len(BODY):
            self.send_error(416)
            return
        self.send_response(404 if self.path == "/none" else 206 if start else 200)
        self.send_header("Content-Length", str(len(BODY) - start))
        if start:
            self.send_header("Content-Range", f"bytes {start}-{len(BODY) - 1}/{len(BODY)}")
        self.end_headers()
        self.wfile.write(BODY[start:])

    def log_message(self, *_arguments: object) -> None:
        pass


@pytest.fixture
def web(monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    """Yield the address of a web server that serves BODY at every path except /none."""
    monkeypatch.setattr(_Handler, "asked", [])
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), _Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"127.0.0.1:{server.server_port}"
        server.shutdown()


def sha(body: bytes) -> str:
    return f"sha256:{hashlib.sha256(body).hexdigest()}"


def file(web: str, name: str = "a/kubelet", checksum: str | None = sha(BODY)) -> File:
    return File(f"{web}/{name}", f"http://{web}/{name}", checksum)


def test_second_run_fetches_only_missing_or_corrupt_files(web: str, tmp_path: Path) -> None:
    files = [file(web, name) for name in ("a", "b", "c")]
    said: list[str] = []
    records = fetch.fetch(files, tmp_path, said.append)
    assert records == {each.name: {"size": 100, "checksum": sha(BODY)} for each in files}
    assert said[-1].startswith("3 of 3: ") and said[-1].endswith(" (0.0 MB)")
    assert fetch.missing(files, tmp_path) == (records, [])
    (tmp_path / "files" / files[0].name).unlink()
    (tmp_path / "files" / files[2].name).write_bytes(b"other")
    assert fetch.missing(files, tmp_path) == (
        {files[1].name: records[files[1].name]},
        [files[0], files[2]],
    )


@pytest.mark.parametrize(("ranges", "asked"), [(True, ["bytes=50-"]), (False, ["bytes=50-", None])])
def test_partial_download_resumes_if_the_server_supports_ranges(
    web: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, ranges: bool, asked: list[str | None]
) -> None:
    monkeypatch.setattr(_Handler, "ranges", ranges)
    path = tmp_path / "files" / file(web).name
    path.parent.mkdir(parents=True)
    path.with_name("kubelet.part").write_bytes(BODY[:50])
    file(web).fetch(tmp_path)
    assert path.read_bytes() == BODY
    assert _Handler.asked == asked


def test_all_failed_downloads_are_reported_and_successful_ones_stay_on_disk(
    web: str, tmp_path: Path
) -> None:
    wrong = sha(b"other")
    files = [file(web), file(web, "none"), file(web, "wrong", wrong)]
    with pytest.raises(fetch.FetchError) as caught:
        fetch.fetch(files, tmp_path, lambda _text: None)
    assert sorted(str(caught.value).splitlines()) == [
        f"{web}/none: curl: (22) The requested URL returned error: 404",
        f"{web}/wrong: its checksum is {sha(BODY)}, but Kubespray expects {wrong}",
    ]
    assert [path.name for path in (tmp_path / "files").rglob("*") if path.is_file()] == ["kubelet"]


def test_file_without_a_known_checksum_is_fetched_and_hashed(web: str, tmp_path: Path) -> None:
    assert fetch.fetch([file(web, checksum=None)], tmp_path, lambda _text: None) == {
        f"{web}/a/kubelet": {"size": 100, "checksum": sha(BODY)}
    }


def test_missing_binary_is_reported() -> None:
    with pytest.raises(fetch.FetchError) as caught:
        fetch.run("no-such-program")
    assert str(caught.value) == (
        "no-such-program cannot run on the control node (No such file or directory); install the "
        "package that provides it"
    )


SKOPEO = """#!/bin/sh
echo "$@" > {folder}/asked
for last; do :; done
cp -r {folder}/remote/. "${{last#dir:}}"
"""


@pytest.fixture
def remote(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Install a fake skopeo and return the directory it copies from: an amd64 image with two layers."""
    folder = tmp_path / "remote"
    folder.mkdir()
    config = json.dumps({"architecture": "amd64"}).encode()
    blobs = [config, b"one", b"two"]
    for blob in blobs:
        (folder / sha(blob)[7:]).write_bytes(blob)
    parts = [{"digest": sha(blob)} for blob in blobs]
    manifest = {"config": parts[0], "layers": parts[1:]}
    (folder / "manifest.json").write_text(json.dumps(manifest))
    program = tmp_path / "bin" / "skopeo"
    program.parent.mkdir()
    program.write_text(SKOPEO.format(folder=tmp_path))
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(program.parent), prepend=":")
    return folder


PAUSE = Image("registry.k8s.io/pause:3.10", ("amd64",))


def test_fetched_image_is_listed_with_its_manifest_digest_path_and_size(
    remote: Path, tmp_path: Path
) -> None:
    records = fetch.fetch([PAUSE], tmp_path, lambda _text: None)
    manifest = (remote / "manifest.json").read_bytes()
    assert records[PAUSE.name]["digest"] == sha(manifest)
    assert records[PAUSE.name]["path"] == "registry.k8s.io/pause/3.10"
    assert records[PAUSE.name]["size"] == sum(path.stat().st_size for path in remote.iterdir())
    asked = (tmp_path / "asked").read_text()
    assert asked.startswith("--override-os linux --override-arch amd64 copy ")
    assert "--all" not in asked


@pytest.mark.parametrize("number", range(4))
def test_image_with_a_missing_file_is_fetched_again(
    remote: Path, tmp_path: Path, number: int
) -> None:
    PAUSE.fetch(tmp_path)
    assert fetch.missing([PAUSE], tmp_path)[1] == []
    sorted((tmp_path / "images" / PAUSE.path).iterdir())[number].unlink()
    assert fetch.missing([PAUSE], tmp_path)[1] == [PAUSE]
    PAUSE.fetch(tmp_path)
    assert fetch.missing([PAUSE], tmp_path)[1] == []


def test_image_that_lacks_a_requested_architecture_is_an_error(
    remote: Path, tmp_path: Path
) -> None:
    both = PAUSE._replace(architectures=("amd64", "arm64"))
    with pytest.raises(fetch.FetchError) as caught:
        fetch.fetch([both], tmp_path, lambda _text: None)
    assert str(caught.value) == "registry.k8s.io/pause:3.10: there is no image for arm64"
    assert "--all" in (tmp_path / "asked").read_text()


def test_failed_image_fetch_does_not_delete_the_previously_fetched_copy(
    remote: Path, tmp_path: Path
) -> None:
    """This happens, for example, if the user adds a second architecture to a bundle without internet access."""
    PAUSE.fetch(tmp_path)
    (tmp_path / "bin" / "skopeo").write_text("#!/bin/sh\nexit 1\n")
    with pytest.raises(fetch.FetchError):
        PAUSE._replace(architectures=("amd64", "arm64")).fetch(tmp_path)
    assert fetch.missing([PAUSE], tmp_path)[1] == []


def test_kubeadm_lists_images_even_if_the_bundled_binary_is_not_executable(tmp_path: Path) -> None:
    """The bundle may be on a USB drive that is mounted noexec, or whose files lack the executable bit."""
    address = "https://dl.k8s.io/kubeadm"
    program = tmp_path / "files" / "dl.k8s.io" / "kubeadm"
    program.parent.mkdir(parents=True)
    program.write_text("#!/bin/sh\necho registry.k8s.io/kube-proxy:$5 registry.k8s.io/pause:3\n")
    program.chmod(0o644)
    settings = {
        "downloads": {"kubeadm": {"enabled": True, "file": True, "url": address}},
        "kube_version": "1.35.4",
        "kubeadm_image_repo": "registry.k8s.io",
        "image_arch": "amd64",
    }
    images = wanted.images(host_values(tmp_path, settings), [os.uname().machine], tmp_path)
    assert images == [Image("registry.k8s.io/kube-proxy:v1.35.4", ("amd64",))]
    assert program.stat().st_mode & 0o777 == 0o644


def test_bundle_includes_os_packages_whose_conditions_are_true_or_not_yet_known(
    tmp_path: Path,
) -> None:
    """A package whose condition is known only at run time is included, since an extra package is harmless."""
    listed = {
        "curl": [],
        "ipvsadm": ["{{ kube_proxy_mode == 'ipvs' }}", "{{ ansible_os_family == 'Debian' }}"],
        "ipset": ["{{ kube_proxy_mode != 'ipvs' }}", "{{ ansible_os_family == 'Debian' }}"],
        "iputils-ping": ["{{ of_a_run }}"],
    }
    values = host_values(tmp_path, {"pkgs": listed, "kube_proxy_mode": "ipvs"})
    assert wanted.packages(values) == ["curl", "ipvsadm", "iputils-ping"]


@pytest.mark.parametrize("begun", [b"other", b"other" * 50])
def test_partial_download_with_wrong_content_is_restarted(
    web: str, tmp_path: Path, begun: bytes
) -> None:
    path = tmp_path / "files" / file(web).name
    path.parent.mkdir(parents=True)
    path.with_name("kubelet.part").write_bytes(begun)
    file(web).fetch(tmp_path)
    assert path.read_bytes() == BODY


def test_checksum_without_an_algorithm_is_rejected(web: str, tmp_path: Path) -> None:
    """Older Kubespray releases wrote checksums without the "sha256:" prefix."""
    with pytest.raises(fetch.FetchError) as caught:
        fetch.fetch([file(web, checksum=sha(BODY)[7:])], tmp_path, lambda _text: None)
    assert str(caught.value) == (
        f"{web}/a/kubelet: Kubespray's checksum for this file begins with {sha(BODY)[7:27]}; expected "
        "the format sha256:DIGEST"
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build and serve a bundle of the real binaries, damage and repair it, and deploy a node from it."""

from __future__ import annotations

import json
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import _release
import _web
import pytest
import yaml
from _cluster import DEPLOY, LabCluster, Ran
from _kubernetes import assert_ready, items
from _place import REGISTRY_PORT, Place

ADDRESS, GATEWAY = "10.107.31.11", "10.107.31.1"
# The addresses at which the bundle is served. The ports differ from those of the lab's mirror, which stands in for the
# internet in this file.
FILES, REGISTRY = f"http://{GATEWAY}:8090", f"{GATEWAY}:5001"
# The directory in which the registry that bundle_serve installs stores its image repositories.
REPOSITORIES = Path("/var/lib/docker-registry/docker/registry/v2/repositories")


class Bundle:
    """A bundle directory, and the two playbooks that build and serve it."""

    def __init__(self, cluster: LabCluster, folder: Path, web: Path) -> None:
        self.cluster, self.folder, self.web = cluster, folder, web

    def make(self) -> Ran:
        """Run the bundle playbook against the mock internet.

        HOME is changed to a directory whose configuration files send curl and skopeo to the mock.
        """
        return self._run(
            "bundle", {"k8n_kubespray_source": str(_release.REPOSITORY)}, "env", f"HOME={self.web}"
        )

    def serve(self) -> Ran:
        """Run `bundle_serve` on this machine, at the address that the hosts can reach."""
        ports = {"bundle_serve_files_port": 8090, "bundle_serve_registry_port": 5001}
        return self._run("bundle_serve", {"bundle_serve_address": GATEWAY, **ports})

    def _run(self, playbook: str, variables: dict[str, object], *before: str) -> Ran:
        given = json.dumps({"k8n_bundle": str(self.folder), **variables})
        ran = self.cluster.run(*before, "ansible-playbook", f"k8n.cluster.{playbook}", "-e", given)
        assert ran.code == 0, ran.output[-5000:]
        return ran

    def manifest(self) -> dict[str, Any]:
        found: dict[str, Any] = json.loads((self.folder / "manifest.json").read_text())
        return found


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster], place: Place) -> LabCluster:
    """A cluster without the lab's mirror settings, so that its download URLs come only from bundle_serve."""
    made = closed("e2e-bundle", [ADDRESS])
    path = made.directory / "group_vars" / "k8s_cluster" / "z-place.yml"
    path.write_text(yaml.safe_dump(dict(place.variables)), encoding="utf-8")
    path.with_name("offline.yml").unlink()
    return made


@pytest.fixture(scope="module")
def bundle(
    cluster: LabCluster, place: Place, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Bundle]:
    """A built and served bundle. It lies outside pytest's temporary directory, which nginx cannot read."""
    home = tmp_path_factory.mktemp("home")
    with tempfile.TemporaryDirectory(prefix="k8n-bundle-", dir="/var/tmp") as folder:
        Path(folder).chmod(0o755)
        made = Bundle(cluster, Path(folder), home)
        with _web.web(place.files, f"{GATEWAY}:{REGISTRY_PORT}", home):
            made.make()
            try:
                made.serve()
                yield made
            finally:
                for service in ("nginx", "docker-registry"):
                    subprocess.run(
                        ["ansible", "localhost", "-m", "service", "-a", f"name={service} state=stopped enabled=no"],
                        check=False,
                    )  # fmt: skip


def test_bundle_registry_rejects_image_pushes(bundle: Bundle) -> None:
    image = next(iter(bundle.manifest()["images"].values()))
    done = subprocess.run(
        [
            "skopeo", "copy", "--dest-tls-verify=false",
            f"dir:{bundle.folder}/images/{image['path']}", f"docker://{REGISTRY}/pause:mine",
        ],
        capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert done.returncode and "403" in done.stderr, done


def test_bundled_wheels_satisfy_kubesprays_requirements(bundle: Bundle) -> None:
    """pip can install Kubespray's requirements from the bundle's wheels alone.

    --isolated makes pip ignore PIP_FIND_LINKS, which may point to other wheels on this machine.
    """
    ran = bundle.cluster.run(
        "python3", "-m", "pip", "--isolated", "install", "--dry-run", "--ignore-installed",
        "--no-index", "--find-links", str(bundle.folder / "wheels"),
        "--requirement", str(bundle.folder / "kubespray" / "requirements.txt"), "distlib",
    )  # fmt: skip
    assert ran.code == 0, ran.output[-5000:]


def test_preflight_reports_each_missing_or_damaged_file_and_image(bundle: Bundle) -> None:
    manifest = bundle.manifest()
    files, images = list(manifest["files"]), list(manifest["images"])
    for name in files[:3]:
        (bundle.folder / "files" / name).unlink()
    for name in files[3:]:
        (bundle.folder / "files" / name).write_bytes(b"half")
    for name in images:
        shutil.rmtree(REPOSITORIES / name.partition("/")[2].rpartition(":")[0] / "_manifests/tags")
    ran = bundle.cluster.run("ansible-playbook", "k8n.cluster.preflight")
    assert ran.code == 2, ran.output[-5000:]
    report = json.loads((bundle.cluster.directory / "reports" / "preflight.json").read_text())
    said: dict[str, list[str]] = {}
    for each in report["findings"]:
        said.setdefault(each["check"], []).append(each["message"])
    (missing,) = said["download_unreachable"]
    assert all(f"{FILES}/{name} (status 404)" in missing for name in files[:3])
    assert sorted(text.partition(" ")[0] for text in said["mirror_file_wrong"]) == sorted(
        f"{FILES}/{name}" for name in files[3:]
    )
    assert sorted(text.split()[2] for text in said["mirror_image_missing"]) == sorted(
        f"{REGISTRY}/{name.partition('/')[2]}" for name in images
    )


def test_rebuilding_repairs_the_bundle_and_the_node_becomes_ready(bundle: Bundle) -> None:
    images = len(bundle.manifest()["images"])
    assert f"{images} of {images} images are already in the bundle." in bundle.make().output
    bundle.serve()
    ran = bundle.cluster.run(*DEPLOY)
    assert ran.code == 0, ran.output[-5000:]
    assert_ready(bundle.cluster)
    pods = items(bundle.cluster, "pods -n kube-system")
    pulled = [each["image"] for pod in pods for each in pod["spec"]["containers"]]
    assert pulled and all(image.startswith(f"{REGISTRY}/") for image in pulled), pulled

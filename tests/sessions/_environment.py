# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The paths of this checkout and Kubespray, and Ansible's environment, for tests, the demo and benchmarks."""

from __future__ import annotations

import importlib
import os
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from types import ModuleType

import yaml

ROOT = Path(__file__).resolve().parents[2]
COLLECTIONS = ROOT / ".cache" / "collections"
ALONE = ROOT / ".cache" / "alone"
KUBESPRAY = "ansible_collections/kubernetes_sigs/kubespray"
# The value for ANSIBLE_COLLECTIONS_PATH. It finds this checkout, and the Kubespray that the user or tests/setup.sh
# installed.
COLLECTIONS_PATH = os.pathsep.join(
    [str(COLLECTIONS), str(Path.home() / ".ansible/collections"), "/usr/share/ansible/collections"]
)


def installed_kubespray(collections_path: str = COLLECTIONS_PATH) -> Path | None:
    """Return the Kubespray that Ansible finds with this ANSIBLE_COLLECTIONS_PATH, or None."""
    places = (Path(path) / KUBESPRAY for path in collections_path.split(os.pathsep))
    return next((place for place in places if place.is_dir()), None)


def wanted_core(collections_path: str = COLLECTIONS_PATH) -> str:
    """Return the ansible-core version that the installed Kubespray requires, or else the default Kubespray's."""
    kubespray = installed_kubespray(collections_path)
    if not kubespray:
        return str(kubespray_releases().DEFAULT_CORE)
    runtime = (kubespray / "meta" / "runtime.yml").read_text(encoding="utf-8")
    window = yaml.safe_load(runtime)["requires_ansible"]
    lowest = next(part for part in window.split(",") if part.startswith(">="))
    return ".".join(lowest.removeprefix(">=").split(".")[:2])


def kubespray_releases() -> ModuleType:
    """Import the module that names the supported Kubespray releases, also where the collection is not installed."""
    if (path := str(this_collection_alone())) not in sys.path:
        sys.path.append(path)
    return importlib.import_module(
        "ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.collection"
    )


def this_collection_alone() -> Path:
    """Return a collections path with only this collection, for tests that must not find Kubespray."""
    link = ALONE / "ansible_collections" / "k8n" / "cluster"
    link.parent.mkdir(parents=True, exist_ok=True)
    # Keep an existing link, which a parallel session may be using. A relative link survives a move of the checkout.
    with suppress(FileExistsError):
        link.symlink_to(os.path.relpath(ROOT, link.parent))
    return ALONE


def this_collection_at(commit: str, folder: Path) -> Path:
    """Return a collections path inside `folder` with this collection as it was at the commit."""
    collections = folder / commit
    if not collections.exists():
        prefix = f"--prefix={commit}/ansible_collections/k8n/cluster/"
        archive = subprocess.check_output(["git", "archive", prefix, commit], cwd=ROOT)
        subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)
    return collections


def ansible_environment() -> dict[str, str]:
    """Return the Ansible environment variables for tests on lab hosts. They replace the developer's own values."""
    return {
        "ANSIBLE_COLLECTIONS_PATH": COLLECTIONS_PATH,
        "ANSIBLE_HOME": str(ROOT / ".cache" / "ansible"),
        # Keep preflight's findings independent of the date.
        "K8N_END_OF_LIFE_DATE": "2026-01-01",
        # Ansible also finds collections in PYTHONPATH, so leave Kubespray out: some tests need it to be missing.
        "PYTHONPATH": str(this_collection_alone()),
    }

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where sessions, tests, demo and benchmarks find this checkout and Kubespray, and what Ansible starts with."""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
COLLECTIONS = ROOT / ".cache" / "collections"
ALONE = ROOT / ".cache" / "alone"
KUBESPRAY = "ansible_collections/kubernetes_sigs/kubespray"
# Where Ansible finds this checkout, and Kubespray where the user or tests/setup.sh installed it.
COLLECTIONS_PATH = os.pathsep.join(
    [str(COLLECTIONS), str(Path.home() / ".ansible/collections"), "/usr/share/ansible/collections"]
)


def installed_kubespray(collections_path: str = COLLECTIONS_PATH) -> Path | None:
    """The Kubespray that Ansible finds with this ANSIBLE_COLLECTIONS_PATH, None where there is none."""
    places = (Path(path) / KUBESPRAY for path in collections_path.split(os.pathsep))
    return next((place for place in places if place.is_dir()), None)


def wanted_core(collections_path: str = COLLECTIONS_PATH) -> str:
    """The ansible-core that the installed Kubespray wants, read from it; 2.18 where there is none."""
    kubespray = installed_kubespray(collections_path)
    if not kubespray:
        return "2.18"
    runtime = (kubespray / "meta" / "runtime.yml").read_text(encoding="utf-8")
    window = yaml.safe_load(runtime)["requires_ansible"]
    lowest = next(part for part in window.split(",") if part.startswith(">="))
    return ".".join(lowest.removeprefix(">=").split(".")[:2])


def this_collection_alone() -> Path:
    """A collections path for tests that must not find a Kubespray, wherever one is installed."""
    link = ALONE / "ansible_collections" / "k8n" / "cluster"
    link.parent.mkdir(parents=True, exist_ok=True)
    # Another session may be using it. Relative, so that it stays right when the checkout moves.
    with suppress(FileExistsError):
        link.symlink_to(os.path.relpath(ROOT, link.parent))
    return ALONE


def ansible_environment() -> dict[str, str]:
    """What the tests on real hosts run with, whatever the user has set for other work."""
    return {
        "ANSIBLE_COLLECTIONS_PATH": COLLECTIONS_PATH,
        "ANSIBLE_HOME": str(ROOT / ".cache" / "ansible"),
        # Alone: Ansible looks for collections there, too, and a test of a missing Kubespray must not find one.
        "PYTHONPATH": str(this_collection_alone()),
    }

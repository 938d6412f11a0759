# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An air-gapped cluster: lab hosts without internet access, their mirror, and the cluster directory."""

from __future__ import annotations

import os
import shutil
import sys
from collections.abc import Mapping
from contextlib import ExitStack
from pathlib import Path

import _place
import yaml
from _cluster import LabCluster
from _place import Place
from _programs import Say
from _release import REPOSITORY, activated

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "sessions"))
from _environment import COLLECTIONS_PATH, installed_kubespray

SAMPLE = "inventory/sample/group_vars/all/all.yml"


def use_installed() -> Path | None:
    """Set up PATH and the collections path for a script that runs outside nox.

    Return the directory of the installed Kubespray, or None if it is not installed.
    """
    os.environ["ANSIBLE_COLLECTIONS_PATH"] = COLLECTIONS_PATH
    os.environ["PATH"] = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    return installed_kubespray()


def cluster(
    stack: ExitStack,
    place: Place,
    kubespray: Path,
    made: LabCluster,
    inventory: Mapping[str, object],
) -> LabCluster:
    """Boot the hosts, start the mirror and create the cluster directory. Closing `stack` tears them down.

    `inventory` holds extra options for the ip_list inventory file.
    """
    made.up()
    stack.callback(made.lab, "down")
    gateway = made.gateway
    stack.enter_context(place.serve(gateway))
    made.image, made.versions = place.tools(gateway), place.versions()
    given = {"k8n_known_hosts": str(made.state / "known_hosts"), **_source(kubespray, made.folder)}
    files = {**place.group_vars(gateway), "z-login.yml": yaml.safe_dump(made.login())}
    made.init(given, files, inventory)
    return made


def cluster_of(
    release: str,
    stack: ExitStack,
    say: Say,
    kubespray: Path,
    made: LabCluster,
    inventory: Mapping[str, object],
) -> LabCluster:
    """Like cluster(), but for the Kubespray tag or branch `release`: install it, and build a mirror for it."""
    # Delete the installed Kubespray afterwards: it takes half a gigabyte, and pytest keeps the directories of its last
    # three runs.
    stack.callback(shutil.rmtree, made.directory / ".k8n" / "controller", ignore_errors=True)
    made.install(release)
    return cluster(stack, _place.make(say, activated(made.directory)), kubespray, made, inventory)


def _source(kubespray: Path, folder: Path) -> dict[str, str]:
    """Return the variables that tell k8n.cluster.init where to find Kubespray's sample inventory.

    The sample is only in Kubespray's git repository, not in the installed collection. If that repository is missing,
    build a fake checkout from the installed collection, with an empty sample.
    """
    if REPOSITORY.is_dir():
        return {"k8n_kubespray_source": str(REPOSITORY)}
    stands_for = folder / "kubespray"
    (stands_for / SAMPLE).parent.mkdir(parents=True)
    (stands_for / SAMPLE).write_text("---\n# No sample: the installed collection has none.\n")
    for path in kubespray.iterdir():
        (stands_for / path.name).symlink_to(path)
    return {"kubespray_version": str(stands_for)}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fixtures that provide lab hosts and the real Kubespray. Run with `make test` or `nox -s integration`."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import NoReturn

import pytest
from ansible.release import __version__ as CORE
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.collection import DEFAULT_CORE
from ansible_collections.k8n.cluster.tests.sessions import _environment, _inherited

ROOT = Path(__file__).resolve().parent.parent.parent
LAB = [sys.executable, str(ROOT / "tests" / "lab" / "lab.py")]
# These lab hosts deliberately have no internet access, so turn off the checks that report it.
NO_WAY_OUT = 'k8n_checks: {name_server_missing: "off", download_unreachable: "off", registry_unreachable: "off"}\n'
BUSY = ROOT / "tests" / "lab" / "busy.yml"
KUBESPRAY = _environment.KUBESPRAY
# True if the running ansible-core is the version that the tested Kubespray requires. `nox -s integration-core` runs
# other versions.
DEFAULT_CORE_RUNS = CORE.startswith(f"{DEFAULT_CORE}.")
REPOSITORY = ROOT / ".cache" / "kubespray.git"

_inherited.reset_process()


@dataclass(frozen=True)
class Ran:
    """The exit status and output of a finished command."""

    code: int
    output: str

    def tasks(self) -> list[str]:
        """The names of the tasks that ansible-playbook started, in order."""
        return re.findall(r"^TASK \[(.+?)\] \*", self.output, re.M)


def run(*argv: str, cwd: Path = ROOT, env: Mapping[str, str] | None = None) -> Ran:
    """Run a command from the venv, with stdout and stderr merged and line wrapping disabled."""
    done = subprocess.run(
        argv,
        cwd=cwd,
        env={**os.environ, "COLUMNS": "1000", "ANSIBLE_NOCOLOR": "1", **(env or {})},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    return Ran(done.returncode, done.stdout)


def play(folder: Path, site: str, hosts: str, env: Mapping[str, str], witness: str = "") -> str:
    """Run the playbook text `site` and return its output. `witness` is the source of a callback plugin."""
    (folder / "site.yml").write_text(site)
    (folder / "hosts").write_text(hosts)
    if witness:
        (folder / "callback_plugins").mkdir()
        (folder / "callback_plugins" / "witness.py").write_text(witness)
    ran = run("ansible-playbook", "-i", "hosts", "site.yml", cwd=folder, env=env)
    assert ran.code == 0, ran.output
    return ran.output


def left_out(what: str) -> NoReturn:
    """Skip the test because `what` is not installed. `nox -s integration` lists these skips at the end."""
    pytest.skip(
        f"{what} is not on this machine and could not be fetched. From a git checkout of Kubespray: "
        "K8N_KUBESPRAY_CHECKOUT=/path/to/kubespray make test"
    )


def installed_kubespray() -> Path | None:
    """Return the path of the installed Kubespray collection, or None."""
    return _environment.installed_kubespray(os.environ["ANSIBLE_COLLECTIONS_PATH"])


@pytest.fixture(scope="session")
def kubespray() -> Path:
    """The path of the installed Kubespray collection. Skips the test if it is not installed."""
    # Read the required ansible-core from the installed Kubespray, because `nox -s gates` installs other releases that
    # require other versions.
    core = _environment.wanted_core(os.environ["ANSIBLE_COLLECTIONS_PATH"])
    if not CORE.startswith(f"{core}."):
        # Skip, because Kubespray refuses to run on this ansible-core. That happens in `nox -s integration-core`.
        pytest.skip(f"The installed Kubespray takes only ansible-core {core}: make test")
    return installed_kubespray() or left_out("The collection kubernetes_sigs.kubespray")


@pytest.fixture(scope="session")
def repository() -> Path:
    """Kubespray's git repository, as provided by tests/setup.sh. Skips the test if it is missing."""
    if not REPOSITORY.is_dir():
        left_out("Kubespray's git repository")
    return REPOSITORY.resolve()


@pytest.fixture(scope="session")
def boot(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Callable[[str], Path]]:
    """A function that boots lab hosts from the text of a lab.yml, and returns the directory with their SSH files.

    The hosts are removed at the end of the session.
    """
    specs: list[Path] = []

    def start(text: str) -> Path:
        spec = tmp_path_factory.mktemp("lab") / "lab.yml"
        spec.write_text(text, encoding="utf-8")
        specs.append(spec)
        subprocess.run([*LAB, "up", str(spec)], check=True)
        name = re.search(r"^name: (\S+)$", text, re.M)
        assert name
        return ROOT / ".lab" / name.group(1)

    yield start
    for spec in specs:
        subprocess.run([*LAB, "down", str(spec)], check=True)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What a runner gets: a folder as ansible-runner sends it, with all that Ansible needs there.

It has the cluster directory, since paths within it stay right, and the collections, since all runs must judge alike.
Each secret is a file of its own, whose path is in the environment, so that no command line has one.
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import signal
import tempfile
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ..._files import private_file

CONFIG = "ansible.cfg"
# The name of a run there, whose artifacts come back. Reports are written among them; Ansible starts in project.
IDENT = "batch"
_REPORTS = f"../artifacts/{IDENT}"
# The cluster's credentials, which no batch needs, and what is large or about this machine.
_STAYS = (".git", ".k8n", "artifacts", "credentials", "logs", "reports")
_VARIABLES = {"group_vars", "host_vars"}
_NO_CODE = shutil.ignore_patterns(".*", "__pycache__", "changelogs", "contrib", "docs", "tests")


class Given(NamedTuple):
    """What this run was given: extra variables, settings by their environment variable, and secrets.

    secrets are by the environment variable that names a file with one; vaults have the id and the password of each.
    """

    variables: Mapping[str, Any]
    settings: Mapping[str, str]
    secrets: Mapping[str, str | bytes]
    vaults: Sequence[tuple[str, bytes]]
    ssh_key: bytes | None


@contextlib.contextmanager
def folder() -> Iterator[Path]:
    """A folder for it, gone in the end, also where Ansible ends this process after Ctrl-C."""
    with tempfile.TemporaryDirectory(prefix="k8n-batches-") as root:

        def end(number: int, _frame: object) -> None:
            shutil.rmtree(root, ignore_errors=True)
            signal.signal(number, before)
            os.kill(os.getpid(), number)

        before = signal.signal(signal.SIGTERM, end)
        try:
            yield Path(root)
        finally:
            signal.signal(signal.SIGTERM, before)


def write(
    root: Path,
    here: Path,
    batches: Path,
    files: Iterable[str],
    collections: Iterable[Path],
    given: Given,
) -> None:
    """Write it into root, which only its owner can read. Raises OSError.

    here is the cluster directory, batches their folder in it, of which only these files go.
    """
    project = root / "project"
    stays = shutil.ignore_patterns(*_STAYS, batches.name)

    def ignored(folder: str, names: list[str]) -> set[str]:
        # There a group or a host may be called so.
        variables = _VARIABLES.intersection(Path(folder).relative_to(here).parts)
        return set() if variables else stays(folder, names)

    shutil.copytree(here, project, ignore=ignored, ignore_dangling_symlinks=True)
    for name in files:
        (project / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(here / name, project / name)
    # init writes the path of known_hosts as a whole, and there it is another one.
    config = (here / CONFIG).read_text(encoding="utf-8")
    private_file.write(project / CONFIG, config.replace(f"{here}/", ""))
    complete(root, collections, given)


def complete(root: Path, collections: Iterable[Path], given: Given) -> None:
    """Add what every payload has beside its project. Raises OSError."""
    for path in collections:
        copy = root / "collections" / "ansible_collections" / path.parent.name / path.name
        shutil.copytree(path, copy, ignore=_NO_CODE)
    _write_environment(root / "env", given)


def _write_environment(env: Path, given: Given) -> None:
    secrets = dict(given.secrets)
    settings = {
        **given.settings,
        "ANSIBLE_COLLECTIONS_PATH": "../collections:~/.ansible/collections:/usr/share/ansible/collections",
        **{name: f"../env/{name}" for name in secrets},
    }
    if given.vaults:
        vaults = {f"vault{number}": each for number, each in enumerate(given.vaults)}
        secrets.update({file: password for file, (_name, password) in vaults.items()})
        settings["ANSIBLE_VAULT_IDENTITY_LIST"] = ",".join(
            f"{name}@../env/{file}" for file, (name, _password) in vaults.items()
        )
    if given.ssh_key:
        secrets["ssh_key"] = given.ssh_key
        # Without an answer, a key that has one would hold up the run for ever.
        secrets["passwords"] = json.dumps({"Enter passphrase for .*": ""})
    secrets["envvars"] = json.dumps(settings)
    # A vaulted value becomes a text here.
    variables = {**given.variables, "k8n_report_dir": _REPORTS}
    secrets["extravars"] = json.dumps(variables, default=str)
    env.mkdir()
    for name, secret in secrets.items():
        private_file.write(env / name, secret)

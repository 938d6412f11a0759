# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The payload for a remote runner: an ansible-runner private data directory with all that Ansible needs.

It includes the cluster directory, so that relative paths stay valid, and the collections, so that all batches apply the
same checks. Each secret is a separate file, referenced by an environment variable, so that it never appears on a
command line.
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
# IDENT names the job for ansible-runner, which sends artifacts/IDENT back. Reports are written there; the path in
# _REPORTS is relative to the payload's project/ directory.
IDENT = "batch"
_REPORTS = f"../artifacts/{IDENT}"
# Not sent: the cluster's credentials, which no batch needs, and directories that are large or machine-specific.
_EXCLUDED = (".git", ".k8n", "artifacts", "credentials", "logs", "reports")
_VARIABLES = {"group_vars", "host_vars"}
_NO_CODE = shutil.ignore_patterns(".*", "__pycache__", "changelogs", "contrib", "docs", "tests")


class Given(NamedTuple):
    """The inputs of this run that a runner needs too.

    `settings` is keyed by environment variable. `secrets` is keyed by the environment variable that will name the
    secret's file. `vaults` holds (vault id, password) pairs.
    """

    variables: Mapping[str, Any]
    settings: Mapping[str, str]
    secrets: Mapping[str, str | bytes]
    vaults: Sequence[tuple[str, bytes]]
    ssh_key: bytes | None


@contextlib.contextmanager
def folder() -> Iterator[Path]:
    """Yield a temporary directory for the payload. It is removed even if Ansible sends SIGTERM after Ctrl-C."""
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
    """Write the payload into `root`, a private directory. Raises OSError.

    `here` is the cluster directory. From its subdirectory `batches`, only `files` are copied.
    """
    project = root / "project"
    stays = shutil.ignore_patterns(*_EXCLUDED, batches.name)

    def ignored(folder: str, names: list[str]) -> set[str]:
        # Do not apply the exclusions inside group_vars and host_vars, where a group or host may be named "logs", say.
        variables = _VARIABLES.intersection(Path(folder).relative_to(here).parts)
        return set() if variables else stays(folder, names)

    shutil.copytree(here, project, ignore=ignored, ignore_dangling_symlinks=True)
    for name in files:
        (project / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(here / name, project / name)
    # Make the paths in ansible.cfg relative. An absolute one, such as that of known_hosts, would be wrong on the
    # runner.
    config = (here / CONFIG).read_text(encoding="utf-8")
    private_file.write(project / CONFIG, config.replace(f"{here}/", ""))
    complete(root, collections, given)


def complete(root: Path, collections: Iterable[Path], given: Given) -> None:
    """Add the collections and the env directory, which every payload needs. Raises OSError."""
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
        # Answer a passphrase prompt with an empty line, so that an encrypted key fails instead of hanging forever.
        secrets["passwords"] = json.dumps({"Enter passphrase for .*": ""})
    secrets["envvars"] = json.dumps(settings)
    # default=str below turns vaulted values into plain strings.
    variables = {**given.variables, "k8n_report_dir": _REPORTS}
    secrets["extravars"] = json.dumps(variables, default=str)
    env.mkdir()
    for name, secret in secrets.items():
        private_file.write(env / name, secret)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Pass this run's passwords to a child run, as password files that are named pipes."""

from __future__ import annotations

import multiprocessing
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible import constants as C
from ansible import context

from .supervisor import Command

_PROMPTS = ("ask_pass", "become_ask_pass", "ask_vault_pass")
# The command-line options that a child run does not inherit, because handed_over() supplies the passwords.
OPTIONS = (
    *_PROMPTS,
    "connection_password_file",
    "become_password_file",
    "vault_ids",
    "vault_password_files",
)


def typed() -> dict[str, Any]:
    """Return the SSH and become passwords from prompts or password files. Works only in a task's worker process."""
    # Use the worker process's play context. In the action plugin's copy, host variables have overridden these
    # passwords.
    worker: Any = multiprocessing.current_process()
    return {
        "connection": worker._play_context.password,
        "become": worker._play_context.become_pass,
    }


def handed_over(loader: Any, directory: Path, given: Mapping[str, Any] | None = None) -> Command:
    """Return the arguments, environment and named pipes that pass this run's passwords to a child run.

    Outside a task's worker process, `given` must have what typed() would return.
    """
    # Disable the prompts that ansible.cfg may enable.
    environment = {
        f"ANSIBLE_{name.upper()}": "false" for name in _PROMPTS if context.CLIARGS.get(name)
    }
    argv, pipes, identities = [], {}, []
    for kind, password in (typed() if given is None else given).items():
        if password:
            path = directory / kind
            pipes[path] = password if isinstance(password, bytes) else password.encode()
            source = path if password == password.strip() else _script(path)
            argv.append(f"--{kind}-password-file={source}")
    for number, (label, secret) in enumerate(loader._vault.secrets or ()):
        path = directory / f"vault-{number}"
        pipes[path] = secret.bytes
        identities.append(f"{label}@{path}")
    if C.DEFAULT_VAULT_IDENTITY_LIST:
        environment["ANSIBLE_VAULT_IDENTITY_LIST"] = ",".join(identities)
    else:
        argv += [f"--vault-id={each}" for each in identities]
    return Command(argv, environment, pipes)


def _script(pipe: Path) -> Path:
    """Write a script that prints the password in `pipe`, and return its path.

    Ansible strips leading and trailing spaces from a password file, but not from a script's output.
    """
    path = pipe.with_suffix(".sh")
    path.write_text('#!/bin/sh\nexec cat "${0%.sh}"\n', encoding="utf-8")
    path.chmod(0o700)
    return path

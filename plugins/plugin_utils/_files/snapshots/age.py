# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Encryption with the age binary, which streams. Ansible Vault would hold several copies of a snapshot in memory."""

from __future__ import annotations

import subprocess
from collections.abc import Sequence
from pathlib import Path

from .options import IDENTITY, RECIPIENTS, StoreError

_HEADERS = (b"age-encryption.org/", b"-----BEGIN AGE ENCRYPTED FILE-----")


def is_encrypted(path: Path) -> bool:
    with path.open("rb") as file:
        return file.read(64).startswith(_HEADERS)


def encrypt(source: Path, target: Path, recipients: Sequence[str]) -> None:
    if error := _run([f"--recipient={each}" for each in recipients], source, target):
        raise StoreError(f"Cannot encrypt a snapshot for {RECIPIENTS}: {error}.")


def decrypt(source: Path, target: Path, identity: Path) -> None:
    if error := _run(["--decrypt", f"--identity={identity}"], source, target):
        raise StoreError(
            f"Cannot decrypt {source}: {error}. Check that the file is complete, and that {IDENTITY} is the private "
            "key of one of its recipients."
        )


def _run(arguments: Sequence[str], source: Path, target: Path) -> str | None:
    """Run age and return its error, or None. It runs without a terminal, so it cannot prompt for a passphrase."""
    with source.open("rb") as reading, target.open("wb") as writing:
        try:
            done = subprocess.run(
                ["age", *arguments],
                stdin=reading,
                stdout=writing,
                stderr=subprocess.PIPE,
                start_new_session=True,
                check=False,
            )
        except FileNotFoundError as exc:
            raise StoreError(
                "Encrypted snapshots need age on the control node, and it is not in PATH. Install the age package."
            ) from exc
    line = done.stderr.decode(errors="replace").partition("\n")[0].removeprefix("age: error: ")
    return (line or f"age exited with status {done.returncode}") if done.returncode else None

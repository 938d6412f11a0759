# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Hand an encrypted snapshot to the user's own upload command. Functions raise StoreError and OSError."""

from __future__ import annotations

import subprocess
from collections.abc import Sequence
from pathlib import Path

from ..._text.mask import Mask
from ..._text.outside import printable
from . import age
from .options import FILE, UPLOAD, StoreError


def run(command: Sequence[str], snapshot: Path, directory: Path) -> None:
    """Run the command in `directory`, without a shell, and without a terminal on which it could prompt."""
    if not age.is_encrypted(snapshot):
        raise StoreError(f"{snapshot} is not encrypted, so it was not uploaded.")
    try:
        done = subprocess.run(
            [each.replace(FILE, str(snapshot)) for each in command],
            cwd=directory,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            start_new_session=True,
            check=False,
        )
    except OSError as exc:
        error = f"Cannot run {printable(command[0])}: {exc.strerror}."
    else:
        if not done.returncode:
            return
        last = done.stdout.decode(errors="replace").strip().splitlines()[-3:]
        said = printable(Mask()(" ".join(last)), 500) or "no output"
        error = f"{printable(command[0])} exited with status {done.returncode}: {said}"
    raise StoreError(
        f"The snapshot is in {snapshot}, but was not uploaded. {error}\n"
        f"Correct {UPLOAD} or its destination, then run the same command again."
    )

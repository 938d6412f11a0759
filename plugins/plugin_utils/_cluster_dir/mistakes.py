# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The mistakes in what a cluster directory is to be made from."""

from __future__ import annotations

from pathlib import Path

from .._text.words import MistakesError


class InitError(MistakesError):
    """No cluster directory can be made from what is given."""


def of_error(error: OSError) -> InitError:
    """What the operating system refused, as the mistake that it is."""
    return InitError(f"{error.filename}: {error.strerror}.")


def expand(path: str, variable: str) -> Path:
    """A given path without its ~; raises InitError naming the variable where there is no such user."""
    try:
        return Path(path).expanduser()
    except RuntimeError as exc:
        raise InitError(
            f"{variable}: {path}: the name after ~ is not a user. For your home directory, write ~/."
        ) from exc

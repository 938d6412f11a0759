# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Errors in the input for creating a cluster directory."""

from __future__ import annotations

from pathlib import Path

from .._text.words import MistakesError


class InitError(MistakesError):
    """A cluster directory cannot be created from the given input."""


def of_error(error: OSError) -> InitError:
    """Convert an OSError to an InitError."""
    return InitError(f"{error.filename}: {error.strerror}.")


def expand(path: str, variable: str) -> Path:
    """Expand ~ in a path. Raises InitError that names the variable if the user does not exist."""
    try:
        return Path(path).expanduser()
    except RuntimeError as exc:
        raise InitError(
            f"{variable}: {path}: the name after ~ is not a user. For your home directory, write ~/."
        ) from exc

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Validate what the module change_agent returns, and mask secrets in it. A host's output is untrusted."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..._live.shape import Maybe, fits
from ..._text.mask import Mask
from ..._text.outside import printable

_FAILURES = [{"component": str, "state": str, "error": str}]
_SHAPES = {
    "save": {"has_objects": bool},
    "watch": {"failures": _FAILURES, "seen": [str]},
    "inspect": {"failures": _FAILURES},
    "difference": {
        "files": [{"path": str, "entries": [{"sign": str, "name": str, "value": Maybe(str)}]}]
    },
    "restore_files": {"files": [str], "restarted": [str], "not_restored": [str]},
    "restore_objects": {"objects": [str], "kept": [str]},
}
_MAX_TEXT = 1000


def error(step: str, result: Mapping[str, Any]) -> str:
    """Return why the change_agent operation `step` failed, or "" if it returned a valid result."""
    if result.get("failed") or result.get("error"):
        reasons = (result.get(key) for key in ("error", "module_stderr", "msg"))
        reason = str(next(filter(None, reasons), "no reason was given")).strip()
        return printable(reason.rpartition("\n")[2], _MAX_TEXT).rstrip(".")
    is_valid = fits(result.get("found"), _SHAPES.get(step, {}))
    return "" if is_valid else "the response has an unexpected format"


def masked(
    records: Sequence[Mapping[str, str]], secrets: Sequence[str] | None
) -> list[dict[str, str]]:
    """Return the records as printable text, with the secrets hidden in their messages."""

    mask = Mask(secrets or ())

    def shown(key: str, text: str) -> str:
        return printable(mask(text) if key in ("error", "message", "state") else text, _MAX_TEXT)

    return [{key: shown(key, text) for key, text in each.items()} for each in records]

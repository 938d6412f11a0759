# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Cache data derived from Kubespray's source between runs. An unusable cache is ignored."""

from __future__ import annotations

import json
import os
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from ..._files import private_file

_KEPT = 16


def cached(key: str, build: Callable[[], dict[str, Any]]) -> dict[str, Any]:
    """Return the cached result for `key`, or call `build` and cache its result.

    A fresh result is also converted to JSON and back, so that it has the same types as a cached one.
    """
    base = Path(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"))
    path = base / "k8n-cluster" / "index" / f"{key}.json"
    with suppress(OSError, TypeError, ValueError), path.open(encoding="utf-8") as file:
        # Trust only a file that this user owns, because the templates in it get evaluated.
        if os.fstat(file.fileno()).st_uid == os.geteuid():
            return dict(json.load(file))
    text = json.dumps(build(), default=str, skipkeys=True)
    with suppress(OSError):
        if base.is_absolute():
            path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            private_file.write(path, text)
            for old in sorted(path.parent.glob("*.json"), key=os.path.getmtime)[:-_KEPT]:
                old.unlink()
    return dict(json.loads(text))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The images in this host's container runtime."""

from __future__ import annotations

import json
import re

from .ask import BARE, read

_PAUSE = re.compile(r"(^|[/-])pause(-\w+)?:[\w.-]+$")


def names(crictl: str, timeout: float) -> dict[str, bool]:
    """Map each tagged image to whether it is pinned. Empty if the runtime is down. Raises CommandTimeoutError."""
    try:
        images = json.loads(read([*BARE, crictl, "images", "-o", "json"], timeout))["images"]
        return {
            str(name): bool(each.get("pinned"))
            for each in images
            for name in each.get("repoTags") or ()
        }
    except (AttributeError, KeyError, TypeError, ValueError):
        return {}


def pause_image(crictl: str, timeout: float) -> str | None:
    """Return the sandbox image. A pinned image is preferred, because garbage collection never removes it."""
    found = names(crictl, timeout)
    return max(
        filter(_PAUSE.search, found),
        key=lambda name: (
            found[name],
            [int(part) for part in re.findall(r"\d+", name.rpartition(":")[2])],
        ),
        default=None,
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The deprecated APIs that clients have requested from this host's API server since it started."""

from __future__ import annotations

import re

from .ask import BARE, read
from .kubernetes import Places

_SERIES = re.compile(r"^apiserver_requested_deprecated_apis\{(.*)\} 1$", re.MULTILINE)


def requested(places: Places, timeout: float) -> list[dict[str, str]] | None:
    """Return the requested deprecated APIs, or None if the metrics cannot be read. Raises CommandTimeoutError."""
    return parse(read([*BARE, *places.get(timeout), "/metrics"], timeout))


def parse(metrics: str) -> list[dict[str, str]] | None:
    if "apiserver_request" not in metrics:
        return None
    series = [dict(re.findall(r'(\w+)="([^"]*)"', labels)) for labels in _SERIES.findall(metrics)]
    return [
        {
            "api": f"{each['resource']}.{each['version']}.{each['group']}".rstrip("."),
            "removed_in": each["removed_release"],
        }
        for each in series
    ]

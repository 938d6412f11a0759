# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Validate the structure of data from a host."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass


@dataclass(frozen=True)
class Maybe:
    """A shape for fits() that accepts None as well as any value that matches `shape`."""

    shape: object


class Added(Maybe):
    """Like Maybe, but the dictionary key may also be absent, because results that earlier releases stored lack it."""


_MAX_ITEMS = 20000
_MAX_NUMBER = 2**63
_MAX_TEXT = 1000

# The shape of the "settings" section of a cluster_probe result. Code that reads that section must validate it with
# fits() first.
SETTINGS = [{"place": str, "name": str, "value": str}]


def fits(value: object, shape: object) -> bool:
    """Return whether `value` matches `shape` and stays within the size limits.

    A shape is str, int, bool, a Maybe, a list of one shape such as [str], or a dict of shapes such as {"name": str}.
    """
    if isinstance(shape, Maybe):
        return value is None or fits(value, shape.shape)
    if isinstance(shape, dict):
        return isinstance(value, Mapping) and all(
            fits(value[key], each) if key in value else isinstance(each, Added)
            for key, each in shape.items()
        )
    if isinstance(shape, list):
        return (
            isinstance(value, list)
            and len(value) <= _MAX_ITEMS
            and all(fits(each, shape[0]) for each in value)
        )
    if shape is int:
        return isinstance(value, int) and not isinstance(value, bool) and 0 <= value < _MAX_NUMBER
    if shape is str:
        return isinstance(value, str) and len(value) <= _MAX_TEXT
    return isinstance(value, bool)

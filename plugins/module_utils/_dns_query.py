# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build a DNS query."""

from __future__ import annotations

import os
import struct


def query(name: str, kind: int) -> bytes:
    """Return a query for one record type, whose first two bytes are a random ID. The root's name is empty."""
    labels = b"".join(
        bytes([len(each)]) + each for each in name.encode("ascii").split(b".") if each
    )
    question = labels + b"\0" + struct.pack(">HH", kind, 1)
    # Recursion desired, one question.
    return os.urandom(2) + struct.pack(">HHHHH", 0x0100, 1, 0, 0, 0) + question

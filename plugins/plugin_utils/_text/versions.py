# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Compare the versions that programs and operating systems report."""

from __future__ import annotations

import contextlib
import re

# The import can fail only in ansible-test's import check, because ansible-core itself depends on packaging.
with contextlib.suppress(ImportError):
    from packaging.version import Version


def version(value: object, parts: int = 2) -> tuple[int, ...]:
    """Return the first `parts` numbers of the version in a text such as 6.1.0-13-amd64, or () if it has none."""
    found = re.search(r"[0-9]{1,9}(?:\.[0-9]{1,9})*", str(value))
    return Version(found[0]).release[:parts] if found else ()

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The control node Python versions that each ansible-core supports, from its documented support matrix.

The package metadata has only the lowest version (Requires-Python), and is not available offline. This file has no
imports, so that noxfile.py can read it too.
"""

from __future__ import annotations

# Maps each ansible-core that this collection supports to the lowest and highest Python 3 minor version.
CORE_PYTHONS = {
    "2.17": (10, 12),
    "2.18": (11, 13),
    "2.19": (11, 13),
    "2.20": (12, 14),
    "2.21": (12, 14),
    "2.22": (13, 15),
}

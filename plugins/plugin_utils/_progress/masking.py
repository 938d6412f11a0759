# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Mask secrets in the log and the live status line.

From ansible-core 2.22 on, Display masks registered secrets, but these two outputs do not pass through Display.
"""

from __future__ import annotations

try:
    from ansible.module_utils.secrets import mask_secrets
except ImportError:
    mask_secrets = None


def masked(text: str) -> str:
    return str(mask_secrets(text)) if mask_secrets else text

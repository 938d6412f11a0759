# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Prefixes of the reason for a failed collector, by which the control node tells a crash from a timeout."""

from __future__ import annotations

CRASH = "Internal error, a bug in k8n.cluster: "
TIMEOUT = "Timeout on the host: "

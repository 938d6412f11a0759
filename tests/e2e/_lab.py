# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Re-exports from tests/lab: the podman wrapper configured for this machine, and the Debian package sources."""

from __future__ import annotations

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "lab"))

from _debian import sources
from _guests import build, ensure_image, podman
from _network import DNS_HOST

__all__ = ["DNS_HOST", "build", "ensure_image", "podman", "sources"]

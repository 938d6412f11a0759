# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Shared code of the steps that add or remove nodes."""

from __future__ import annotations

from ._partial import PartialStep


class NodeStep(PartialStep):
    """A step that adds or removes nodes. The {} in its heading stands for the role of the hosts."""

    @property
    def kind(self) -> str:
        return self.heading.format("control plane host" if self.control_plane else "worker")

    @property
    def title(self) -> str:
        return f"{self.kind}{'s' if len(self.hosts) > 1 else ''} {', '.join(self.hosts)}"

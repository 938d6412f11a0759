# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The note on plugins that exist for the collection's own playbooks."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options: {}
notes:
  - This is a building block of the collection's playbooks and roles, which supply its inputs and safety checks. Prefer
    the L(playbooks, https://github.com/k8n/cluster/blob/main/docs/reference.md#playbooks) to calling it directly.
"""

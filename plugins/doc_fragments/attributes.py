# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The attributes that the modules of this collection document."""

from __future__ import annotations

# The attributes of plugins that change nothing.
_UNCHANGING = r"""
attributes:
  check_mode:
    description: Can run in C(check_mode) and return the changed status without changing anything.
    support: full
    details: It changes nothing in any mode.
  diff_mode:
    description: Returns what has changed, or what would change in C(check_mode), in diff mode.
    support: N/A
    details: It changes nothing.
"""
_ACTION = r"""
  action:
    description: Has an action plugin of the same name, which runs on the control node.
    support: full
"""
_PLATFORM = r"""
  platform:
    description: Supported operating systems of the target hosts.
    support: full
    platforms: """
_OF_CHECKS = r"""
  idempotent:
    description: Running it again under the same conditions changes nothing more.
    support: full
    details: It changes nothing.
  action_group:
    description: Action groups for use in C(module_defaults).
    support: full
    membership: k8n.cluster.checks
"""


class ModuleDocFragment:
    """The attribute descriptions and support levels for two kinds of module."""

    # DOCUMENTATION is for a read-only plugin that runs only on the control node.
    # These constants have type annotations because ansible-test's yamllint expects an unannotated one to be a string
    # literal.
    DOCUMENTATION: str = f"{_UNCHANGING}{_ACTION}{_PLATFORM}all"
    # For a host check, which is read-only and idempotent.
    CHECKS: str = f"{_UNCHANGING}{_OF_CHECKS}{_ACTION}{_PLATFORM}posix"

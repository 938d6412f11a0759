# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The attributes that the modules of this collection document."""

from __future__ import annotations

# Of all that changes nothing.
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
# Of what changes a host; how far it goes in check mode is each module's own.
_CHANGING = r"""
attributes:
  check_mode:
    description: Can run in C(check_mode) and return the changed status without changing anything.
    support: full
  diff_mode:
    description: Returns what has changed, or what would change in C(check_mode), in diff mode.
    support: none
"""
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
    """What each attribute means, and how far four kinds of modules support it."""

    # Annotated, because ansible-test's yamllint takes any other assignment here for a literal.
    # Of what works on the control node alone and changes nothing.
    DOCUMENTATION: str = f"{_UNCHANGING}{_ACTION}{_PLATFORM}all"
    # Of a module that looks at a host and changes nothing there.
    HOST: str = f"{_UNCHANGING}{_PLATFORM}posix"
    # Of a module that changes a host.
    CHANGES: str = f"{_CHANGING}{_PLATFORM}posix"
    # Of a check of a host, which is always the same: it changes nothing.
    CHECKS: str = f"{_UNCHANGING}{_OF_CHECKS}{_ACTION}{_PLATFORM}posix"

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""List, grant or revoke the access of users, on a control plane host."""

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.plugin_utils._host_module import HostModule


class ActionModule(HostModule):
    """Run the user_access module on the host, and drop any Ansible facts from its untrusted result."""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""List the playbook commands that one step of a plan would run, without running them."""

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.context import RunContext


def commands(step, *context, **named):
    return [*step.commands(RunContext(*context, **named))]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Cache the conversion of a host's facts into variables until the facts change."""

from __future__ import annotations

DOCUMENTATION = r"""
name: cleaned_facts
type: aggregate
short_description: Convert facts to variables only when they change
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - For every task and host, and every access to C(hostvars), Ansible copies the host's facts several times, marks
    their strings as unsafe and removes reserved names. ansible-core 2.19 and later decode them from JSON instead of
    marking them. Kubespray's facts are large, because they list all services.
  - This callback caches the resulting variables until the host's facts change.
  - It prints nothing. If it detects that the ansible-core internals it relies on have changed, it warns once and
    disables itself.
options:
  enabled:
    description: Set to V(false) to disable the callback without editing C(callbacks_enabled).
    type: bool
    default: true
    ini:
      - section: callback_cleaned_facts
        key: enabled
    env:
      - name: K8N_CLEANED_FACTS
requirements:
  - enabled with C(callbacks_enabled) in the configuration; the audit applies it within its own task in any case
  - on ansible-core 2.19 and later, a persistent fact cache such as C(fact_caching = jsonfile); otherwise it has no
    effect
notes:
  - The cache takes about four times the size of the facts in memory, or 0.4 MB per host in a Kubespray run.
  - If a third-party callback or strategy modifies a nested fact in place, later tasks see the change.
  - Facts are not cached for hosts that have not been in a play yet, such as those excluded by C(--limit).
seealso:
  - plugin: k8n.cluster.compiled_templates
    plugin_type: callback
  - name: Speed callbacks
    description: How to enable and disable them.
    link: https://github.com/k8n/cluster/blob/main/docs/support.md#speed-callbacks
"""

EXAMPLES = r"""
ansible.cfg: |
  # Enable it for all runs from this directory.
  [defaults]
  callbacks_enabled = k8n.cluster.cleaned_facts
"""

from typing import Any

from ansible.plugins.callback import CallbackBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import cleaned_facts


class CallbackModule(CallbackBase):
    """Patch ansible-core at the start of a play, so that it caches the variables made from a host's facts."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "k8n.cluster.cleaned_facts"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_play_start(self, play: Any) -> None:
        if self.get_option("enabled"):
            cleaned_facts.enable(play.get_variable_manager())

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Pack and compile each module only once."""

from __future__ import annotations

DOCUMENTATION = r"""
name: compiled_modules
type: aggregate
short_description: Pack each module once, and compile it once on each host
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Ansible sends a Python module to the host as a zip file of sources, and Python compiles each of them twice in every
    task.
  - This callback adds code to the module wrapper, so that each file is compiled once and the garbage collector skips
    the Ansible code that every module imports.
  - Modules that run as root keep their bytecode in C(/run/k8n-bytecode) for later tasks, if that directory exists. The
    playbooks that run Kubespray create it, and a reboot removes it. It takes a few MB, and has no module arguments.
  - The child runs of an operation such as C(apply) share the zip files that Ansible has packed.
  - On ansible-core 2.19 and later, it also preloads the JSON serialisation code for modules on the control node.
  - It adds no requirements.
  - It prints nothing. If it detects that the ansible-core internals it relies on have changed, it warns once and
    disables itself.
options:
  enabled:
    description: Set to V(false) to disable the callback without editing C(callbacks_enabled).
    type: bool
    default: true
    ini:
      - section: callback_compiled_modules
        key: enabled
    env:
      - name: K8N_COMPILED_MODULES
requirements:
  - enabled with C(callbacks_enabled) in the configuration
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
  callbacks_enabled = k8n.cluster.compiled_modules

shell: |
  # Disable it for one run.
  K8N_COMPILED_MODULES=false ansible-playbook site.yml
"""

from typing import Any

from ansible.plugins.callback import CallbackBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import compiled_modules


class CallbackModule(CallbackBase):
    """Patch how ansible-core packs modules, so that a host compiles each of their files only once."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "k8n.cluster.compiled_modules"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_start(self, playbook: Any) -> None:
        if self.get_option("enabled"):
            compiled_modules.enable()

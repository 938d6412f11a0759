# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: through_proxy
short_description: Run a local module through a proxy without exposing credentials (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Runs a module with E(http_proxy) and E(https_proxy) set. A proxy URL can contain a password, and the
    C(environment) task keyword would put it on a shell command line that any local user can read. This action passes
    it only in the module's process environment, and keeps it out of the output.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    support: full
    details: Depends on the wrapped module.
  diff_mode:
    support: full
    details: Depends on the wrapped module.
options:
  module:
    description: The fully qualified module name. Modules implemented as action plugins, such as template, are not
      supported.
    type: str
    required: true
  args:
    description: The module's options.
    type: dict
    default: {}
  proxy:
    description: The proxy, as C(http://[USER:PASSWORD@]HOST:PORT). If empty, the environment is not changed.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Install a package through a proxy
  k8n.cluster.through_proxy:
    module: ansible.builtin.pip
    args:
      name: netaddr
      virtualenv: /home/me/venv
    proxy: "{{ vault_proxy }}"
  connection: local
"""

RETURN = r"""
msg:
  description: The wrapped module's message. Its other return values are also passed through.
  type: str
  returned: if the wrapped module returns a message
"""

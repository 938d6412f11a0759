#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: settings_probe
short_description: Observe settings in the running components (building block)
version_added: 0.3.0
author:
  - The k8n maintainers (@k8n)
description:
  - Reads files, process arguments and API objects, and returns whether they match. It needs C(become).
extends_documentation_fragment:
  - k8n.cluster.attributes.host
  - k8n.cluster.places.login
  - k8n.cluster.building_block
options:
  expected:
    description: The name of the variable in which C(k8n.cluster.settings_expected) is registered.
    type: raw
    required: true
  addons:
    description: Also return RV(addons) and RV(calico). It needs a control plane host.
    type: bool
    default: false
    version_added: 0.4.0
  containerd_cfg_dir:
    description: Kubespray's variable C(containerd_cfg_dir).
    type: path
    default: /etc/containerd
"""

EXAMPLES = r"""
- name: Observe settings in the running components
  k8n.cluster.settings_probe:
    expected: expected
  become: true
  no_log: true
"""

RETURN = r"""
states:
  description: By check, V(active), V(written), V(stale), V(differs), V(missing) or V(unseen).
  returned: success
  type: dict
  sample: {kubelet_max_pods/0: active}
addons:
  description:
    - The entries of the add-ons' ConfigMaps, Deployments and DaemonSets in C(kube-system), or V(null) if they cannot be
      read. Their form is private. Use C(no_log).
  returned: if O(addons=true)
  type: list
  elements: dict
  version_added: 0.4.0
calico:
  description: The IP pools and the version that C(calicoctl.sh) reports. Their form is private.
  returned: if O(addons=true)
  type: dict
  version_added: 0.5.0
files:
  description: The text of the files that O(expected) names for this host, by path. It may have secrets. Use C(no_log).
  returned: if O(expected) names files
  type: dict
  version_added: 0.5.0
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import CONFIGURED
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.observation import (
    Host,
    Observer,
    texts,
)


def main() -> None:
    """Report whether each changed setting has taken effect. `expected` has this host's checks and files."""
    module = AnsibleModule(
        argument_spec={
            "expected": {"type": "raw", "required": True},
            "addons": {"type": "bool", "default": False},
            **CONFIGURED,
        },
        supports_check_mode=True,
    )
    host = Host(module.params)
    observer, expected = Observer(host), module.params["expected"]
    module.exit_json(
        changed=False,
        states={name: observer.state(each) for name, each in expected["checks"].items()},
        files=texts(expected["files"]),
        **(host.cluster_state() if module.params["addons"] else {}),
    )


if __name__ == "__main__":
    main()

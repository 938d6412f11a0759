#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kubelet_login
short_description: Replace an expired kubelet client certificate
author: The k8n maintainers (@k8n)
description:
  - The kubelet rotates its own client certificate. If the certificate expires while the host is powered off, the
    kubelet cannot renew it and fails to start.
  - This module reports whether the certificate has expired. If O(kubeconfig) is set, it installs a new certificate
    and restarts the kubelet.
  - The playbook C(k8n.cluster.renew) runs it on all nodes.
  - Requires root privileges (C(become)).
options:
  kubeconfig:
    description: The output of C(kubeadm kubeconfig user) for this node, generated on a control plane host.
    type: str
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.renewal import (
    Places,
    RenewalError,
    install_kubelet_certificate,
    is_locked_out,
)


def main() -> None:
    """Report whether the kubelet's client certificate has expired, and replace it if `kubeconfig` is given."""
    module = AnsibleModule(
        argument_spec={"kubeconfig": {"type": "str", "no_log": True}}, supports_check_mode=True
    )
    ended, kubeconfig = is_locked_out(Places()), module.params["kubeconfig"]
    changed = ended and kubeconfig is not None
    try:
        if changed and not module.check_mode:
            install_kubelet_certificate(Places(), kubeconfig)
    except (RenewalError, OSError) as exc:
        module.fail_json(msg=f"The kubelet still cannot authenticate to the API server: {exc}.")
    module.exit_json(changed=changed, ended=ended)


if __name__ == "__main__":
    main()

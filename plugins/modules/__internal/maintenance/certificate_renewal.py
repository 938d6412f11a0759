#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: certificate_renewal
short_description: Renew Kubernetes certificates that expire soon
author: The k8n maintainers (@k8n)
description:
  - If a kubeadm certificate expires soon, C(kubeadm certs renew all) renews all of them. The host's API server,
    controller manager, scheduler and kube-vip are then restarted, because they read some certificates only at
    startup. Nothing is renewed if the kubelet is not running.
  - If C(kubelet.crt) expires soon, the kubelet is restarted and generates a new certificate. Pods keep running.
  - On a control plane host, the module waits until the local API server responds. It does not wait if the
    certificates of a kubeadm-managed etcd have expired, because the etcd members depend on each other.
  - If root's kubeconfig is a copy of C(admin.conf), it is updated too.
  - The playbook C(k8n.cluster.renew) runs this module on one control plane host at a time.
  - Requires root privileges (C(become)).
extends_documentation_fragment:
  - k8n.cluster.places
options:
  days:
    description: Renew certificates that expire within this number of days.
    type: float
    default: 120.0
  timeout:
    description: Seconds to wait for the API server and the kubelet to restart.
    type: float
    default: 300.0
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

import signal

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PLACES
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.renewal import (
    Places,
    RenewalError,
    ending,
    renew,
)


def main() -> None:
    """Renew the expiring certificates. In check mode, only list them."""
    module = AnsibleModule(
        argument_spec={
            "days": {"type": "float", "default": 120.0},
            **PLACES,
            "timeout": {"type": "float", "default": 300.0},
        },
        supports_check_mode=True,
    )
    given = dict(module.params)
    days, timeout = given.pop("days"), given.pop("timeout")
    places = Places(**given)
    # Ignore SIGHUP, so that renewed certificates are still loaded if the SSH connection is lost.
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    try:
        paths = [*ending(places, days)] if module.check_mode else renew(places, days, timeout)
    except (RenewalError, OSError) as exc:
        module.fail_json(msg=f"Certificate renewal did not finish on this host: {exc}.")  # fmt: skip
    module.exit_json(changed=bool(paths), renewed=paths)


if __name__ == "__main__":
    main()

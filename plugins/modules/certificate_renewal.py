#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: certificate_renewal
short_description: Renew Kubernetes certificates that expire soon (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Where a certificate of kubeadm ends soon, C(kubeadm certs renew all) makes all of them again, and the API server,
    the controller manager, the scheduler and kube-vip of the host start again, since they read some only at their
    start. Nothing is renewed where no kubelet runs that would start them.
  - Where the kubelet's own C(kubelet.crt) ends soon, the kubelet makes a new one when it starts again. Its pods go on.
  - On a host of the control plane it ends when the API server there answers, so that the next host can follow. It does
    not wait for that where certificates of kubeadm's own etcd have ended, whose members need each other.
  - The kubeconfig of root follows where it is a copy of C(admin.conf).
  - The playbook C(k8n.cluster.renew) runs it on one host of the control plane after another.
  - It must run as root, so with C(become).
extends_documentation_fragment:
  - k8n.cluster.attributes.changes
  - k8n.cluster.places
  - k8n.cluster.building_block
options:
  days:
    description: How many days a certificate must still be good for, to be left as it is.
    type: float
    default: 30.0
  timeout:
    description: How many seconds the API server, and the kubelet, may take to come back.
    type: float
    default: 300.0
seealso:
  - module: k8n.cluster.cluster_check
"""

EXAMPLES = r"""
- name: Renew what ends within a month
  k8n.cluster.certificate_renewal:
  become: true
"""

RETURN = r"""
renewed:
  description: The files whose certificates ended soon, the first to end first.
  returned: success
  type: list
  elements: str
  sample: [/etc/kubernetes/admin.conf, /etc/kubernetes/ssl/apiserver.crt]
"""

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
    """Renew, or say what would be."""
    module = AnsibleModule(
        argument_spec={
            "days": {"type": "float", "default": 30.0},
            **PLACES,
            "timeout": {"type": "float", "default": 300.0},
        },
        supports_check_mode=True,
    )
    given = dict(module.params)
    days, timeout = given.pop("days"), given.pop("timeout")
    places = Places(**given)
    # Where the control node goes away, what is renewed is put to use all the same.
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    try:
        paths = [*ending(places, days)] if module.check_mode else renew(places, days, timeout)
    except (RenewalError, OSError) as exc:
        module.fail_json(msg=f"Certificate renewal did not finish on this host: {exc}.")  # fmt: skip
    module.exit_json(changed=bool(paths), renewed=paths)


if __name__ == "__main__":
    main()

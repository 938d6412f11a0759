#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_state
short_description: Report the state of kubeadm and the network plugin on a host (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - A run of Kubespray that ends between C(kubeadm init) and the network plugin cannot be continued by Kubespray
    alone. It waits for Ready nodes of the control plane wherever kubeadm has run before, and installs the network
    plugin, without which no node is Ready, only after that. The playbook C(k8n.cluster.kubespray) asks this module, and
    then leaves out the wait by Kubespray's own variable C(control_plane_node_become_ready_tries).
  - Where there is no network plugin yet, it asks the API server on the host, with C(kubectl), whether C(kubeadm init)
    came to its end.
  - A run that was killed leaves a C(kubeadm) at work on the host. It waits for that, up to a quarter of a minute.
  - It must run as root, so with C(become), and changes nothing.
extends_documentation_fragment:
  - k8n.cluster.attributes.host
  - k8n.cluster.places
  - k8n.cluster.building_block
seealso:
  - module: k8n.cluster.node_probe
"""

EXAMPLES = r"""
- name: How far has kubeadm come
  k8n.cluster.kubeadm_state:
  become: true
  register: state

- name: Tell what is missing
  ansible.builtin.debug:
    msg: kubeadm has run here, and there is no network plugin yet.
  when: state.without_network
"""

RETURN = r"""
ran:
  description: Whether kubeadm has run here, as Kubespray itself finds it out (C(/var/lib/kubelet/config.yaml)).
  returned: success
  type: bool
joined:
  description: Whether kubelet has its own C(kubelet.conf).
  returned: success
  type: bool
joining:
  description: Whether there is a C(bootstrap-kubelet.conf), with which kubelet gets its own.
  returned: success
  type: bool
ca:
  description: Whether the cluster's C(ca.crt) is there.
  returned: success
  type: bool
networks:
  description: At most five names of network plugins' files in C(/etc/cni/net.d).
  returned: success
  type: list
  elements: str
without_network:
  description: Whether RV(ran) is true and RV(networks) empty, so that the node cannot be Ready.
  returned: success
  type: bool
initialized:
  description:
    - Where RV(without_network) is true, whether C(kubeadm init) came to its end. Until then nobody can join, and
      Kubespray does not run it again.
    - V(null) where the API server does not say.
  returned: success
  type: bool
control_plane:
  description:
    - With what the control plane on the host was made, by the files that kubelet reads. V(null) where it has none.
  returned: success
  type: dict
  contains:
    version:
      description: The version of the API server.
      type: str
    cluster_name:
      description: The cluster's name, V(null) where it is Kubernetes' own default.
      type: str
    services:
      description: The networks of services, one of each address family.
      type: list
      elements: str
    pods:
      description: The networks of pods, likewise.
      type: list
      elements: str
    etcd:
      description: The URLs of the etcd members, in the order in which the inventory had them.
      type: list
      elements: str
    runtime:
      description: The socket of the container engine.
      type: str
api_server:
  description: The settings of the API server on which stored data and access depend. V(null) if the host has none.
  returned: success
  type: dict
  version_added: 0.2.0
  contains:
    flags:
      description: The values of its flags for storage, authentication and authorization, as a list for each flag.
      type: dict
    encrypted:
      description: The resources that are encrypted at rest.
      type: list
      elements: str
    providers:
      description: The encryption providers.
      type: list
      elements: str
    key_names:
      description: The names of the encryption keys. The keys are not returned.
      type: list
      elements: str
versions:
  description:
    - The version of the program C(kubelet) on a host of the control plane, and of C(etcd) on a member that is a
      service. An upgrade replaces these first.
    - A program that is not there has no key; one that does not say its version has V(null).
  returned: success
  type: dict
  sample:
    etcd: 3.6.10
    kubelet: 1.35.4
timeouts:
  description: The commands that timed out twice, by the return value that is incomplete as a result.
  returned: if a command timed out
  type: dict
  version_added: 0.2.0
  sample:
    versions: "'etcd --version' did not finish in 4 s, nor in 16 s when retried"
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PLACES
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import api_access
from ansible_collections.k8n.cluster.plugins.module_utils._host.kubeadm import state


def main() -> None:
    """Look, and return what is there."""
    module = AnsibleModule(argument_spec=PLACES, supports_check_mode=True)
    found = state(module.params)
    api_server = api_access.collect(module.params["kube_config_dir"])
    module.exit_json(changed=False, api_server=api_server, **found)


if __name__ == "__main__":
    main()

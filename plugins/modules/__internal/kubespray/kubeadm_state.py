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
  - Kubespray cannot resume a run that stopped after C(kubeadm init) but before the network plugin was installed. It
    first waits for the control plane nodes to become Ready, which requires the network plugin. The playbook
    C(k8n.cluster.kubespray) uses this module to detect that state, and skips the wait by setting Kubespray's
    C(control_plane_node_become_ready_tries).
  - If no network plugin is installed yet, the module queries the local API server with C(kubectl) to check whether
    C(kubeadm init) completed.
  - If a killed run left C(kubeadm) running on the host, the module waits up to 15 seconds for it to exit.
  - Requires root privileges (C(become)) and changes nothing.
extends_documentation_fragment:
  - k8n.cluster.attributes.host
  - k8n.cluster.places
  - k8n.cluster.building_block
seealso:
  - module: k8n.cluster.node_probe
"""

EXAMPLES = r"""
- name: Read the kubeadm state
  k8n.cluster.kubeadm_state:
  become: true
  register: state

- name: Report a missing network plugin
  ansible.builtin.debug:
    msg: kubeadm has run here, and there is no network plugin yet.
  when: state.without_network
"""

RETURN = r"""
ran:
  description: Whether kubeadm has run on the host. Like Kubespray, the module checks for
    C(/var/lib/kubelet/config.yaml).
  returned: success
  type: bool
joined:
  description: Whether C(kubelet.conf) exists.
  returned: success
  type: bool
joining:
  description: Whether C(bootstrap-kubelet.conf) exists, which the kubelet uses for TLS bootstrapping.
  returned: success
  type: bool
ca:
  description: Whether the cluster's C(ca.crt) exists.
  returned: success
  type: bool
networks:
  description: The names of up to five CNI configuration files in C(/etc/cni/net.d).
  returned: success
  type: list
  elements: str
without_network:
  description: Whether RV(ran) is true and RV(networks) empty, so that the node cannot be Ready.
  returned: success
  type: bool
initialized:
  description:
    - If RV(without_network) is true, whether C(kubeadm init) completed. If it did not, no node can join, and
      Kubespray does not run it again.
    - V(null) if this could not be determined from the API server.
  returned: success
  type: bool
control_plane:
  description:
    - The host's control plane configuration, from the files that the kubelet reads. V(null) if the host has no
      control plane.
  returned: success
  type: dict
  contains:
    version:
      description: The version of the API server.
      type: str
    cluster_name:
      description: The cluster's name, V(null) if it is Kubernetes' own default.
      type: str
    services:
      description: The service subnets, one per address family.
      type: list
      elements: str
    pods:
      description: The pod subnets, one per address family.
      type: list
      elements: str
    etcd:
      description: The etcd member URLs, in the inventory order at deployment.
      type: list
      elements: str
    runtime:
      description: The socket of the container runtime.
      type: str
half_joined:
  description: Whether the join of a control plane host stopped after it had configured the kubelet.
  returned: if true
  type: bool
api_server:
  description: The API server settings that affect stored data and access. V(null) if the host has no API server.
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
    - The version of the C(kubelet) binary on a control plane host, and of C(etcd) if it runs as a service. An upgrade
      replaces these binaries first.
    - Missing binaries are omitted. The value is V(null) if a binary does not report its version.
  returned: success
  type: dict
  sample:
    etcd: 3.6.10
    kubelet: 1.35.4
storage:
  description: The values of Kubespray's storage variables that the components on the host are configured with.
  returned: if the host shows any
  type: dict
  version_added: 0.4.0
  sample: {etcd_deployment_type: host, etcd_data_dir: /var/lib/etcd, calico_datastore: kdd}
unused_etcd_peers:
  description: The peer URLs in etcd's data.
  returned: if the data has no Kubernetes objects
  type: list
  elements: str
  version_added: 0.4.0
timeouts:
  description: The commands that timed out twice, keyed by the affected return value.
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
    """Report how far kubeadm has set up this host, and the API server's access settings."""
    module = AnsibleModule(argument_spec=PLACES, supports_check_mode=True)
    found = state(module.params)
    api_server = api_access.collect(module.params["kube_config_dir"])
    module.exit_json(changed=False, api_server=api_server, **found)


if __name__ == "__main__":
    main()

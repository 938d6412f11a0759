# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: admin_kubeconfig
short_description: Write the admin kubeconfig beside the inventory (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Takes the admin kubeconfig that M(ansible.builtin.slurp) read from a control plane host, and writes it to
    C(artifacts/admin.conf) beside the inventory with mode 0600.
  - A kubeconfig can make C(kubectl) run commands, read files and use proxies. The file is therefore rebuilt from the
    validated names, certificates and key that kubeadm generates. If the kubeconfig contains anything else, it is
    rejected and nothing is written.
  - The server address comes from the inventory.
  - Each control plane host gets an additional context, whose name ends in C(-HOST). The current context stays.
  - Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  slurped:
    description: The result of M(ansible.builtin.slurp), or the name of the registered variable.
    type: raw
    required: true
  host:
    description: The host that the kubeconfig was read from.
    type: str
    required: true
  address:
    description:
      - The address that clients use to reach the host's API server. It replaces the server address in the kubeconfig,
        unless the kubeconfig points to C(apiserver_loadbalancer_domain_name) or the address in
        C(loadbalancer_apiserver).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Read the admin kubeconfig
  ansible.builtin.slurp:
    src: /etc/kubernetes/admin.conf
  become: true
  no_log: true
  register: kubeconfig

- name: Save the admin kubeconfig
  k8n.cluster.admin_kubeconfig:
    # Pass the variable name to keep the key out of logged arguments.
    slurped: kubeconfig
    host: "{{ inventory_hostname }}"
    address: "{{ ip }}"
"""

RETURN = r"""
path:
  description: The file that was written.
  type: str
  returned: success
  sample: /home/me/prod/artifacts/admin.conf
"""

#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_probe
short_description: Collect cluster state from one host
author: The k8n maintainers (@k8n)
description:
  - In one execution, queries the local etcd member (C(etcdctl)), the API server on control plane hosts (C(kubectl)),
    the cluster DNS that pods use, the kubelet and container runtime services, and the registries of the host's
    images. It also tests the kubelet's kubeconfig, reads certificate expiry dates and the configuration written by
    Kubespray, and finds kernel settings that are not in effect.
  - It only collects data. C(cluster_check) evaluates the results of all hosts.
  - Findings never make the task fail. Data that could not be collected is returned as V(null), with the reason.
  - Requires root privileges (C(become)). It changes nothing and leaves no C(kubectl) cache behind.
  - It returns only the paths, dates and names of certificates, never the certificates or keys.
extends_documentation_fragment:
  - k8n.cluster.places
options:
  name:
    description: The host's inventory name, which Kubespray uses in the file names of the etcd certificates.
    type: str
    required: true
  etcd:
    description: Whether the host should be an etcd member.
    type: bool
    default: false
  control_plane:
    description: Whether the host should be part of the control plane.
    type: bool
    default: false
  node:
    description: Whether the host should run a kubelet.
    type: bool
    default: false
  etcd_cert_dir:
    description: The etcd certificate directory (Kubespray's C(etcd_cert_dir)).
    type: path
    default: /etc/ssl/etcd/ssl
  sysctl_file:
    description: The file that Kubespray writes kernel settings to (C(sysctl_file_path)).
    type: path
    default: /etc/sysctl.d/99-sysctl.conf
  container_manager:
    description: The container runtime (Kubespray's C(container_manager)).
    type: str
    default: containerd
  containerd_cfg_dir:
    description: The containerd configuration directory (Kubespray's C(containerd_cfg_dir)).
    type: path
    default: /etc/containerd
  namespaces:
    description: The namespaces of the enabled add-ons, whose pods are checked like those of C(kube-system).
    type: list
    elements: str
    default: []
  api_url:
    description: The URL that all API servers share. A control plane host queries the API through it.
    type: str
    default: ""
  tries_anonymous:
    description: Whether a control plane host requests C(cluster-info) without credentials.
    type: bool
    default: false
  timeout:
    description: Timeout for each request, in seconds.
    type: float
    default: 10.0
  wait:
    description:
      - Maximum number of seconds to wait for nodes to become Ready, system pods to run, the kubelet to reach the API
        server, and webhooks and cluster DNS to respond. A failed query of etcd is repeated for at most 30 of these
        seconds.
      - The default, V(0), returns the current state without waiting.
    type: float
    default: 0.0
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PLACES
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.probe import Wanted, collect


def main() -> None:
    """Probe this host of a deployed cluster."""
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "etcd": {"type": "bool", "default": False},
            "control_plane": {"type": "bool", "default": False},
            "node": {"type": "bool", "default": False},
            **PLACES,
            "etcd_cert_dir": {"type": "path", "default": "/etc/ssl/etcd/ssl"},
            "sysctl_file": {"type": "path", "default": "/etc/sysctl.d/99-sysctl.conf"},
            "container_manager": {"type": "str", "default": "containerd"},
            "containerd_cfg_dir": {"type": "path", "default": "/etc/containerd"},
            "namespaces": {"type": "list", "elements": "str", "default": []},
            "api_url": {"type": "str", "default": ""},
            "tries_anonymous": {"type": "bool", "default": False},
            "timeout": {"type": "float", "default": 10.0},
            "wait": {"type": "float", "default": 0.0},
        },
        supports_check_mode=True,
    )
    module.exit_json(changed=False, **collect(Wanted(**module.params)))


if __name__ == "__main__":
    main()

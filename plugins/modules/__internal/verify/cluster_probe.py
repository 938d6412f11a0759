#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_probe
short_description: Collect cluster state from one host (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - In one execution, queries the local etcd member (C(etcdctl)), the API server on control plane hosts (C(kubectl)),
    the cluster DNS that pods use, the kubelet and container runtime services, and the registries of the host's
    images. It also tests the kubelet's kubeconfig, reads certificate expiry dates and the configuration written by
    Kubespray, and finds kernel settings that are not in effect.
  - It only collects data. C(k8n.cluster.cluster_check) evaluates the results of all hosts.
  - Findings never make the task fail. Data that could not be collected is returned as V(null), with the reason.
  - Requires root privileges (C(become)). It changes nothing and leaves no C(kubectl) cache behind.
  - It returns only the paths, dates and names of certificates, never the certificates or keys.
extends_documentation_fragment:
  - k8n.cluster.attributes.host
  - k8n.cluster.places
  - k8n.cluster.building_block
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
  timeout:
    description: Timeout for each request, in seconds.
    type: float
    default: 10.0
  wait:
    description:
      - Maximum number of seconds to wait for nodes to become Ready, system pods to run, the kubelet to reach the API
        server, and webhooks and cluster DNS to respond.
      - The default, V(0), returns the current state without waiting.
    type: float
    default: 0.0
"""

EXAMPLES = r"""
- name: Probe every host
  k8n.cluster.cluster_probe:
    name: "{{ inventory_hostname }}"
    etcd: "{{ 'etcd' in group_names }}"
    control_plane: "{{ 'kube_control_plane' in group_names }}"
    node: "{{ 'k8s_cluster' in group_names }}"
  become: true
  register: probe
"""

RETURN = r"""
etcd:
  description: The state reported by the local etcd member, V(null) without O(etcd).
  returned: always
  type: dict
  contains:
    configured:
      description: Whether Kubespray or kubeadm has configured etcd on the host.
      type: bool
    name:
      description: The configured member name, V(null) if none is set.
      type: str
    urls:
      description: The peer and client URLs that the member is configured to advertise.
      type: list
      elements: str
    quota_bytes:
      description: The database quota in bytes, V(null) if none is configured.
      type: int
    v2_keys:
      description: Up to 20 top-level keys of the v2 store, V(null) if etcd does not return them.
      type: list
      elements: str
      returned: if the member responds and its v2 API is enabled
    empty:
      description: Whether the member's database is missing or contains no Kubernetes keys.
      type: bool
    service:
      description: The systemd state of C(etcd.service), V(null) if the unit does not exist.
      type: str
    status:
      description: The member's own state, V(null) if it does not respond.
      type: dict
      contains:
        cluster:
          description: The cluster's id, in hexadecimal.
          type: str
        member:
          description: The member's id, in hexadecimal.
          type: str
        leader:
          description: The id of the member's leader, V("0") if it has no leader.
          type: str
        term:
          description: The member's Raft term.
          type: int
        version:
          description: etcd's version.
          type: str
        size_bytes:
          description: The size of the database file, in bytes.
          type: int
        used_bytes:
          description: The database space in use, in bytes.
          type: int
        errors:
          description: The member's errors and alarms.
          type: list
          elements: str
    members:
      description: The member list reported by the local member, V(null) if it does not respond.
      type: list
      elements: dict
      contains:
        id:
          description: The member's id, in hexadecimal.
          type: str
        name:
          description: The member name, empty if the member was added but has never started.
          type: str
        urls:
          description: The member's peer and client URLs.
          type: list
          elements: str
        started:
          description: Whether the member has ever started.
          type: bool
        learner:
          description: Whether the member is a learner (non-voting).
          type: bool
    health:
      description: The health of each member as seen from this host, V(null) if it could not be checked.
      type: list
      elements: dict
      contains:
        url:
          description: The member's client URL.
          type: str
        error:
          description: The error, V(null) if the member is healthy.
          type: str
    errors:
      description: Why C(status), C(members) or C(health) are V(null).
      type: dict
  sample:
    configured: true
    name: etcd1
    urls: ["https://10.10.1.3:2380", "https://10.10.1.3:2379"]
    quota_bytes: 2147483648
    service: active
    status:
      cluster: 89f4a0c5e2d1b7a3
      member: 4f1c2d3e5a6b7c8d
      leader: 4f1c2d3e5a6b7c8d
      term: 4
      version: 3.5.30
      size_bytes: 20480
      used_bytes: 16384
      errors: []
    members:
      - id: 4f1c2d3e5a6b7c8d
        name: etcd1
        urls: ["https://10.10.1.3:2380", "https://10.10.1.3:2379"]
        started: true
        learner: false
    health:
      - url: https://10.10.1.3:2379
        error: null
    errors: {}
kubernetes:
  description: The state reported by the local API server, V(null) without O(control_plane).
  returned: always
  type: dict
  contains:
    missing:
      description: Which of C(kubectl) and C(admin.conf) are missing from the host.
      type: list
      elements: str
    version:
      description: The API server's version.
      type: str
    nodes:
      description: The nodes of the cluster.
      type: list
      elements: dict
      contains:
        name:
          description: The node's name.
          type: str
        addresses:
          description: The node's addresses.
          type: list
          elements: str
        ready:
          description: Whether the node is Ready. V(Unknown) if its kubelet has stopped reporting.
          type: str
          choices: ["True", "False", "Unknown"]
        why:
          description: Why the node is not Ready.
          type: str
        roles:
          description: The node's roles.
          type: list
          elements: str
        taints:
          description: The node's taints, as C(key:effect).
          type: list
          elements: str
        version:
          description: The kubelet version.
          type: str
        cordoned:
          description: Whether the node is cordoned.
          type: bool
        cordoned_since:
          description: When the node was cordoned, V(null) if unknown.
          type: str
        pod_ranges:
          description: The node's pod CIDRs.
          type: list
          elements: str
        in_flannel:
          description: Whether flannel has annotated the node so that other nodes can reach its pods.
          type: bool
        pressure:
          description: The node's active conditions other than C(Ready), each with C(type) and C(why).
          type: list
          elements: dict
    pods:
      description: The pods in C(kube-system).
      type: dict
      contains:
        count:
          description: The number of pods.
          type: int
        not_well:
          description:
            - The unhealthy pods, each with C(name), C(node), C(state), C(why), and C(image) if that could not be
              pulled.
            - If a container is failing, C(container) names it, and C(previous) says whether its previous log has the
              error.
            - C(starting) is V(true) if the pod started less than a minute ago and reports no error.
          type: list
          elements: dict
        more:
          description: Always V(0), because the list is complete.
          type: int
        dns:
          description: The number of CoreDNS pods (C(count)) and how many are C(ready).
          type: dict
    daemonsets:
      description:
        - The DaemonSets in C(kube-system) that lack a pod on an eligible node, each with C(name), C(critical)
          (whether the node depends on it) and the affected nodes in C(missing). C(more) is always V(0).
        - Each affected node has its name in C(node). C(excluded) shows whether the pod template excludes the node by
          name.
      type: list
      elements: dict
    dns_replicas:
      description: The Deployments of CoreDNS, each with C(name) and C(replicas).
      type: list
      elements: dict
    budgets:
      description:
        - C(found) lists the first 20 PodDisruptionBudgets that allow no evictions even though all their pods are
          healthy. C(more) counts the rest.
        - Each has C(namespace), C(name), C(pods) and C(needed), the number of pods that must stay available.
      type: dict
    dns_policies:
      description: The NetworkPolicies that select CoreDNS, if none of them allows DNS queries.
      type: list
      elements: str
    webhooks:
      description:
        - The webhooks with C(failurePolicy Fail) that do not respond, in C(found). C(more) is always V(0).
        - Each has C(kind), C(configuration), C(target), C(error) and C(rules).
      type: dict
    last_words:
      description: The most relevant line of the API server's log, if the server does not respond.
      type: str
    errors:
      description: The reason for each value that is V(null).
      type: dict
  sample: null
kubelet:
  description: The state of the kubelet and container runtime, V(null) without O(node).
  returned: always
  type: dict
  contains:
    service:
      description: The systemd state of C(kubelet.service), V(null) if the unit does not exist.
      type: str
    health:
      description: The error from the running kubelet's health check, V(null) if it is healthy.
      type: str
    said:
      description: The last error in the kubelet's journal, if the kubelet is not running.
      type: str
    engine:
      description: The services of the container runtime, each with C(unit) and C(state).
      type: list
      elements: dict
    login:
      description:
        - The result of an API request with the kubelet's kubeconfig, V(null) if there is no kubeconfig.
        - It contains the C(server) URL, the HTTP C(status), whether the client was authenticated (C(known)), and the
          C(error) if there was no response.
      type: dict
    ranges:
      description:
        - The sources of pod addresses on the host, each with C(name) and C(address). If the network plugin uses the
          node's pod CIDR, a source is a bridge or flannel's subnet file.
      type: list
      elements: dict
  sample:
    service: active
    health: null
    said: null
    engine:
      - {unit: containerd.service, state: active}
    login: {server: "https://localhost:6443", status: 200, known: true, error: null}
    ranges:
      - {name: cni0, address: 10.233.65.1/24}
registries:
  description:
    - The registries in containerd's C(certs.d) that the host's images come from. V(null) without O(node) or if there
      are none.
  returned: always
  type: list
  elements: dict
  contains:
    registry:
      description: The registry name used in image references.
      type: str
    servers:
      description: The registry's endpoints, each with C(url) and C(error), which is V(null) if the endpoint responds.
      type: list
      elements: dict
  sample:
    - registry: registry.example.org:5000
      servers:
        - {url: "https://registry.example.org:5000/v2/", error: null}
dns:
  description:
    - The result of a cluster DNS query from this host. V(null) without O(node) or if the kubelet is not configured.
  returned: always
  type: dict
  contains:
    name:
      description: The queried name.
      type: str
    answers:
      description: The C(error) for each name server, V(null) if the server responds.
      type: list
      elements: dict
  sample:
    name: kubernetes.default.svc.cluster.local
    answers:
      - server: 10.233.0.3
        error: null
certificates:
  description: The certificates that the host uses.
  returned: always
  type: dict
  contains:
    count:
      description: The number of certificate files.
      type: int
    first:
      description: The five certificates that expire first, each with C(path) and C(not_after) (a Unix timestamp in
        seconds).
      type: list
      elements: dict
    unreadable:
      description: Up to five files that contain no readable certificate.
      type: list
      elements: str
  sample:
    count: 1
    first:
      - path: /etc/ssl/etcd/ssl/ca.pem
        not_after: 4934044800
    unreadable: []
sysctl:
  description: The kernel settings that Kubespray has written, V(null) if there is no such file.
  returned: always
  type: dict
  contains:
    path:
      description: Path of the file.
      type: str
    count:
      description: The number of settings in the file.
      type: int
    differ:
      description:
        - The settings that are not in effect, each with C(key), C(written) and C(running).
        - C(running) is V(null) if the kernel has no such setting.
      type: list
      elements: dict
  sample:
    path: /etc/sysctl.d/99-sysctl.conf
    count: 8
    differ: []
settings:
  description:
    - The configuration that Kubespray applied to the host, for C(k8n.cluster.host_drift). It covers the kubelet,
      containerd, etcd, kernel and static pod settings, the versions of binaries, and the names in certificates.
    - Each entry has a C(place) (a file or V(programs)), a C(name) and a C(value). Secret values are not returned.
  returned: always
  type: list
  elements: dict
  sample:
    - {place: /etc/kubernetes/kubelet-config.yaml, name: maxPods, value: "110"}
clock:
  description: The host's clock at the time of the probe, as a Unix timestamp in seconds.
  returned: always
  type: int
  sample: 1796031237
control_plane:
  description: The health of the control plane on this host, V(null) without O(control_plane) or if none is installed.
  returned: always
  type: dict
  version_added: 0.2.0
  contains:
    readyz:
      description: V(ok), or why the API server is not ready.
      type: str
    api_server_seconds:
      description: How long the API server has run, V(null) if it does not run.
      type: int
      version_added: 0.4.0
    components:
      description:
        - The scheduler and the controller manager, each with its C(name), whether its C(manifest) exists, the C(error)
          of its health endpoint, and the last error in its C(log).
      type: list
      elements: dict
    api_services:
      description: The unavailable APIServices, each with C(name) and C(why). V(null) if they could not be listed.
      type: list
      elements: dict
  sample:
    readyz: ok
    components:
      - {name: kube-scheduler, manifest: true, error: null, log: null}
    api_services: []
not_enabled:
  description: The systemd units of the kubelet, the container runtime and etcd that will not start at boot.
  returned: always
  type: list
  elements: dict
  version_added: 0.2.0
  sample:
    - {unit: kubelet.service, state: disabled}
installed:
  description: What the host holds of a cluster, as C(k8n.cluster.restore_probe) returns it.
  returned: always
  type: dict
  version_added: 0.3.0
  sample: {control_plane: true, etcd: true, etcd_data: true}
pause_image:
  description: The pause image in the container runtime, V(null) without O(node) or if there is none.
  returned: always
  type: str
  version_added: 0.2.0
  sample: registry.example.org/pause:3.10.1
not_loaded:
  description: The configuration files that changed after their component started, with C(error) if it rejects them.
  returned: always
  type: list
  elements: dict
  version_added: 0.3.0
  sample: [{component: kube-scheduler, source: /etc/kubernetes/kubescheduler-config.yaml}]
config_maps:
  description: The ConfigMaps that changed after the pods of kube-proxy or the network plugin started.
    V(null) if that is not known.
  returned: always
  type: list
  elements: dict
  version_added: 0.3.0
  sample: [{component: kube-proxy, source: kube-proxy}]
stored_versions:
  description:
    - The distinct Kubernetes versions of the ConfigMap C(kubeadm-config) and the DaemonSet C(kube-proxy).
    - V(null) if they cannot be read, and without O(control_plane).
  returned: always
  type: list
  elements: str
  version_added: 0.5.0
  sample: [1.35.4]
objects:
  description:
    - The RBAC objects, ConfigMaps, Services and workloads of the system namespaces, each with C(name) and C(creator).
    - V(null) if they cannot be read, and without O(control_plane).
  returned: always
  type: list
  elements: dict
  version_added: 0.5.0
  sample: [{name: DaemonSet.apps/kube-system/kube-proxy, creator: kubeadm}]
failures:
  description: The return values that are V(null) after a timeout or an internal error, each with C(part) and C(reason).
  returned: always
  type: list
  elements: dict
  version_added: 0.2.0
  sample: []
"""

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
            "timeout": {"type": "float", "default": 10.0},
            "wait": {"type": "float", "default": 0.0},
        },
        supports_check_mode=True,
    )
    module.exit_json(changed=False, **collect(Wanted(**module.params)))


if __name__ == "__main__":
    main()

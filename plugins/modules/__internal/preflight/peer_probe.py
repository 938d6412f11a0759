# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: peer_probe
short_description: Measure clock skew, ports, latency and MTU between hosts (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Runs once, on the control node, and starts a small agent on every host at the same time, over the SSH connections
    that Ansible keeps open. It costs less than half of an C(ansible.builtin.ping) of the same hosts.
  - B(Clocks.) Measures each clock's offset from the median of all hosts. The round-trip time bounds the error.
  - B(Ports.) Briefly listens on each port in O(settings) that other hosts must reach, and connects from those hosts.
    If a service already uses the port, the test connects to that service.
  - B(Round trips.) Compares the latency between control plane and etcd hosts with the etcd timing settings.
  - B(Packet sizes.) Checks that packets arrive at the interface MTU, or at the size that the pod network needs.
  - All pairs of control plane and etcd hosts are tested. Each worker is tested in both directions against
    O(neighbours) of those hosts, and against the same number of workers. RV(sample) reports the counts.
  - Nothing remains on the hosts, and the agent writes no files. It exits when its connection closes, or at most four
    minutes after its last command, even if the control node fails.
  - The agent runs as root, with C(sudo -n), only if it must open a port below 1024 and M(k8n.cluster.node_probe)
    found passwordless sudo. Otherwise it runs as the SSH user.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
notes:
  - Call it once, with C(run_once), after M(k8n.cluster.node_probe), whose connections it uses.
  - Hosts need the C(ssh) connection plugin and Python. A host that requires an SSH password is tested only while a
    C(ControlPersist) connection to it is open. For other hosts, RV(hosts) lists all checks as unknown, with the
    reason.
  - Like Kubernetes, the agents listen on C(ip), falling back to the address of the default route. Peers connect to
    C(access_ip) if it is set. Without C(ipv4_stack), C(ip6) and C(access_ip6) are used.
  - A service that starts during the test may find its port in use and have to retry.
  - Services of a running cluster may log the test as a connection that sent no data.
seealso:
  - module: k8n.cluster.node_probe
options:
  probes:
    description:
      - The result of M(k8n.cluster.node_probe) for each host to test.
      - Pass a dictionary keyed by host, or the name of the variable registered on the play's hosts.
    type: raw
    required: true
  settings:
    description:
      - The result of C(k8n.cluster.kubespray_settings). Only the keys C(ports), C(etcd) and C(network) are used.
      - C(ports) is a list of dictionaries with the keys C(port), C(protocol) (V(tcp) or V(udp)), C(on) (the group
        that listens), C(from) (the group that connects, or V(null) for a local port) and C(why) (a short
        description). Quote the key C(on) in YAML.
      - Pass the dictionary or the name of the registered variable.
      - If omitted, no ports are tested.
    type: raw
    default: {}
  thresholds:
    description:
      - Threshold overrides by name. Thresholds for other checks are ignored.
      - V(clock_offset_seconds) is the maximum offset of a host's clock from the median, in seconds. The default is
        V(0.5).
      - V(clock_offset_block_seconds) is the offset at which the finding becomes blocking, in seconds. The default is
        V(60). With a large offset, a certificate issued on one host is not yet valid on another.
    type: dict
    default: {}
  neighbours:
    description:
      - The number of control plane or etcd hosts, and also the number of other workers, that each worker is tested
        against.
    type: int
    default: 3
  timeout:
    description:
      - Seconds to wait for each host's agent to start listening, including the SSH login. The individual tests have
        their own timeouts.
    type: float
    default: 20
  fail:
    description:
      - Whether a blocking problem makes the task fail. If V(false), the task returns the problems without failing.
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Probe the hosts
  k8n.cluster.node_probe:
    fail: false
  register: probe

- name: Test the network between the hosts
  k8n.cluster.peer_probe:
    probes: probe
    settings:
      ports:
        - port: 2380
          protocol: tcp
          "on": etcd
          from: etcd
          why: etcd among its members
        - port: 6443
          protocol: tcp
          "on": kube_control_plane
          from: k8s_cluster
          why: Kubernetes API
      etcd:
        heartbeat_ms: 250
        election_ms: 5000
    fail: false
  register: peers
  run_once: true

- name: Show the round trips in milliseconds
  ansible.builtin.debug:
    var: peers.rtt_ms
  run_once: true
"""

RETURN = r"""
hosts:
  description: Check results for each host.
  returned: always
  type: dict
  contains:
    problems:
      description: The problems found, each with C(id), C(severity), C(message) and C(fix).
      type: list
      elements: dict
    passed:
      description: The ids of the checks that passed.
      type: list
      elements: str
    unknown:
      description: The checks that could not be fully evaluated, each with C(id) and C(reason).
      type: list
      elements: dict
    skipped:
      description: The checks that were fully or partly skipped because they do not apply, each with C(id) and
        C(reason).
      type: list
      elements: dict
  sample:
    node-10-10-1-2:
      problems:
        - id: port_blocked
          severity: block
          message: >-
            TCP 2380 (etcd among its members) on this host (10.10.1.2) cannot be reached from node-10-10-2-2:
            no response, possibly because a firewall drops the packets.
          fix: |-
            Allow these ports in the host's firewall, and in any security group or router between the hosts.
            Run on this host as root:
              ufw allow proto tcp from 10.10.2.2 to any port 2380
      passed: [clock_offset, mtu_path]
      unknown: []
      skipped: []
cluster:
  description: Cluster-wide check results, with the same keys as each entry of RV(hosts).
  returned: always
  type: dict
  sample:
    problems: []
    passed: [etcd_rtt_high]
    unknown: []
    skipped: []
clock:
  description: Each host's clock offset from the control node.
  returned: always
  type: dict
  contains:
    offset_s:
      description: How far the host's clock is ahead, in seconds.
      type: float
      sample: 0.0004
    error_s:
      description: The margin of error in seconds, which is half of the fastest of five round trips.
      type: float
      sample: 0.0011
  sample:
    node-10-10-1-2:
      offset_s: 0.0004
      error_s: 0.0011
rtt_ms:
  description:
    - The round-trip time between each pair of control plane and etcd hosts, in milliseconds (median of five).
    - Pairs with no open port between them are omitted.
  returned: always
  type: dict
  sample:
    node-10-10-1-2:
      node-10-10-2-2: 0.412
ports:
  description: The results of the port tests.
  returned: always
  type: dict
  contains:
    pairs:
      description: The numbers of tested and open ports for each source and destination host.
      type: dict
      sample:
        node-10-10-1-2:
          node-10-10-2-2: {tried: 5, open: 5}
    tried:
      description: The total number of tested connections.
      type: int
      sample: 264
    open:
      description: The number of successful connections.
      type: int
      sample: 263
    blocked:
      description: The first 500 failed connections, each with C(from), C(to), C(port), C(protocol) and C(result).
      type: list
      elements: dict
      sample:
        - from: node-10-10-2-2
          to: node-10-10-1-2
          port: 2380
          protocol: tcp
          result: timeout
sample:
  description: The numbers of tested hosts and pairs.
  returned: always
  type: dict
  contains:
    hubs:
      description: The number of control plane and etcd hosts. All pairs of these hosts are tested.
      type: int
      sample: 3
    workers:
      description: The number of other hosts.
      type: int
      sample: 5
    neighbours:
      description: The value of O(neighbours).
      type: int
      sample: 3
    pairs:
      description: The number of tested host pairs, counting each direction separately.
      type: int
      sample: 51
    possible_pairs:
      description: The number of possible host pairs.
      type: int
      sample: 56
"""

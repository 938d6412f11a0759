#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_recovery
short_description: Recover an etcd member after data loss
author: The k8n maintainers (@k8n)
description:
  - Implements the steps of the playbooks C(etcd_restore) and C(etcd_rejoin), which
    C(k8n.cluster.apply) runs. C(k8n.cluster.plan) reports which playbook is safe to use.
  - It deletes nothing. The member's old data is kept in its data directory as C(member.before-TIME).
  - V(restored) and V(followed) are not idempotent.
  - etcd must run as a service installed by Kubespray or as a kubeadm static pod. While the pod is stopped, its
    manifest is kept as C(etcd.yaml.stopped) in O(kube_config_dir).
  - Requires root privileges (C(become)).
extends_documentation_fragment:
  - k8n.cluster.places.login
options:
  state:
    description: The desired state of the etcd member.
    type: str
    required: true
    choices:
      checked: Nothing changes. Fails if O(fingerprints) or O(required_bytes) rule out a restore.
      stopped: The member is stopped.
      empty: The member is stopped and its data is moved aside. Fails if another member is still running.
      restored: The member forms a new single-member cluster from its own data or from O(archive). Fails if
        another member is still running.
      left: The member has no data and is removed from the etcd cluster.
      joined: The member has joined the cluster, first as a learner, and has replicated the data.
      followed: For a control plane host, which need not be a member. Its pods restart and read the restored etcd.
      pruned: Members that are not in O(peers) and do not respond are removed.
      readmitted: As V(pruned), then the one missing member is added again, not yet started.
      readdressed: For any node. If the network plugin keeps address records in etcd, pods that are newer than O(taken)
        restart.
  component:
    description: For V(stopped), what to stop. V(followed) starts the API server again.
    type: str
    choices: [etcd, kube-apiserver]
    default: etcd
  read_revision:
    description: For V(stopped), whether to read the revision. That fails if the database is damaged.
    type: bool
    default: true
  taken:
    description: For V(readdressed), the time in the snapshot's manifest. If it is empty, all pods count as newer.
    type: str
    default: ""
  archive:
    description: For V(restored), the path on the host of a snapshot of this cluster, created by
      C(etcd_snapshot).
    type: path
  fingerprints:
    description: For V(checked), the C(ca_keys) or C(fingerprints) returned by C(snapshot_store).
    type: dict
  required_bytes:
    description: For V(checked), the free space required in the data directory. Defaults to the size of the current
      database.
    type: int
  peers:
    description: The peer URLs of the other members. Required with kubeadm, whose manifest does not list them.
    type: list
    elements: str
    default: []
  kube_cert_dir:
    description: Kubespray's variable C(kube_cert_dir).
    type: path
    default: /etc/kubernetes/ssl
  timeout:
    description: Timeout for each restore, start or join operation, in seconds.
    type: float
    default: 300.0
seealso:
  - name: Disaster recovery
    description: The etcd disaster recovery guide.
    link: https://etcd.io/docs/v3.6/op-guide/recovery/
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

import signal
from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PLACES
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import pod_addresses
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.etcd import Places
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.etcd_process import (
    RecoveryError,
    StaticPod,
    sandboxes,
)
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.recovery import Member
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.restarts import restart


def _reach(given: Mapping[str, Any]) -> dict[str, Any]:
    state, bin_dir, timeout = given["state"], given["bin_dir"], given["timeout"]
    places = Places.of(bin_dir, given["kube_config_dir"], given["kube_cert_dir"])
    api_server = StaticPod(places, timeout, "kube-apiserver")
    if state == "readdressed":
        return {"changed": pod_addresses.renew(bin_dir, given["taken"], timeout)}
    if state == "stopped" and given["component"] != "etcd":
        return {"changed": api_server.stop()}
    if state == "followed":
        api_server.resume()
        restart(
            bin_dir,
            given["kube_config_dir"],
            "cached data from the old etcd",
            timeout,
            RecoveryError,
            keep=sandboxes(bin_dir),
        )
        return {"changed": True}
    member = Member(places, timeout, given["peers"])
    if state == "checked":
        url = member.check(given["fingerprints"], given["required_bytes"])
        return {"changed": False, "peer_url": url}
    if state == "stopped":
        return {
            "changed": member.stop(),
            "revision": member.revision() if given["read_revision"] else 0,
        }
    if state in ("pruned", "readmitted"):
        member.prune(readmit=state == "readmitted")
        return {"changed": True}
    if state == "restored":
        member.restore(given["archive"])
        return {"changed": True}
    return {
        "changed": {"empty": member.empty, "left": member.leave, "joined": member.join}[state]()
    }


def main() -> None:
    """Bring this host's etcd member into the requested state."""
    states = ["checked", "stopped", "empty", "restored", "left", "joined", "followed"]
    states += ["pruned", "readmitted", "readdressed"]
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "required": True, "choices": states},
            "archive": {"type": "path"},
            "component": {"type": "str", "choices": ["etcd", "kube-apiserver"], "default": "etcd"},
            "read_revision": {"type": "bool", "default": True},
            "taken": {"type": "str", "default": ""},
            "fingerprints": {"type": "dict"},
            "required_bytes": {"type": "int"},
            "peers": {"type": "list", "elements": "str", "default": []},
            **PLACES,
            "timeout": {"type": "float", "default": 300.0},
        },
    )
    # Ignore SIGHUP, so that a lost SSH connection does not leave etcd's data directory half moved.
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    try:
        result = _reach(module.params)
    except (RecoveryError, OSError) as exc:
        module.fail_json(msg=f"The etcd recovery failed: {exc}.")
    module.exit_json(**result)


if __name__ == "__main__":
    main()

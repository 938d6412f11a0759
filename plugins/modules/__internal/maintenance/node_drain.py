#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: node_drain
short_description: Drain or uncordon a node
author: The k8n maintainers (@k8n)
description:
  - Runs kubectl as root on a control plane host, against that host's own API server.
  - Like Kubespray's drain, it deletes C(emptyDir) data.
extends_documentation_fragment:
  - k8n.cluster.places.login
options:
  node:
    description: The name of the node. Required to drain or uncordon.
    type: str
  state:
    description:
      - Whether to cordon and drain the node, or to uncordon it.
      - V(recorded) notes on this host how ready the workloads of O(nodes) are. V(recovered) waits until they are that
        ready again, and deletes the note.
    type: str
    required: true
    choices: [drained, uncordoned, recorded, recovered]
  nodes:
    description: The nodes for V(recorded) and V(recovered).
    type: list
    elements: str
    default: []
  wait:
    description: The time limit of V(recovered) in seconds. With V(0), the workloads are not checked.
    type: int
    default: 600
  accept:
    description: Workloads for which V(recovered) does not wait, as C(NAMESPACE/NAME).
    type: list
    elements: str
    default: []
  progress:
    description: Whether to print the pods, budgets or workloads that take longer than a few seconds.
    type: bool
    default: false
  leader_wait:
    description: Seconds that V(recorded) first waits at most for an active controller manager and scheduler.
    type: int
    default: 0
  force:
    description: Whether to delete pods that have no controller. Otherwise such a pod fails the drain.
    type: bool
    default: true
  pod_selector:
    description: A label selector that limits the drain.
    type: str
    default: ""
  attempts:
    description: The drain attempts to make, in order, until one succeeds. If the list is empty, the node is only
      cordoned.
    type: list
    elements: dict
    default: []
    suboptions:
      grace_period:
        description: Seconds for each pod to terminate. If negative, the pod's own value applies.
        type: int
        required: true
      timeout:
        description: The time limit of one drain, such as V(360s).
        type: str
        required: true
      retries:
        description: Number of times to retry a failed drain.
        type: int
        default: 0
      delay:
        description: Seconds between retries.
        type: int
        default: 10
      disable_eviction:
        description: Delete the pods regardless of PodDisruptionBudgets.
        type: bool
        default: false
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from contextlib import suppress
from typing import Any, Callable, Sequence

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import LOGIN
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import (
    evicted,
    health_check,
    node_drain,
)
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.ask import (
    BARE,
    AskError,
    ask_pages,
)
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.kubernetes import Places


def main() -> None:
    """Drain or uncordon a node, record its workloads before a drain, or wait for them to recover afterwards."""
    attempt = {
        "grace_period": {"type": "int", "required": True},
        "timeout": {"type": "str", "required": True},
        "retries": {"type": "int", "default": 0},
        "delay": {"type": "int", "default": 10},
        "disable_eviction": {"type": "bool", "default": False},
    }
    module = AnsibleModule(
        argument_spec={
            "node": {"type": "str"},
            "nodes": {"type": "list", "elements": "str", "default": []},
            "wait": {"type": "int", "default": 600},
            "leader_wait": {"type": "int", "default": 0},
            "accept": {"type": "list", "elements": "str", "default": []},
            "progress": {"type": "bool", "default": False},
            "state": {
                "type": "str",
                "required": True,
                "choices": ["drained", "uncordoned", "recorded", "recovered"],
            },
            "force": {"type": "bool", "default": True},
            "pod_selector": {"type": "str", "default": ""},
            "attempts": {"type": "list", "elements": "dict", "default": [], "options": attempt},
            **LOGIN,
        },
        required_if=[("state", "drained", ["node"]), ("state", "uncordoned", ["node"])],
        supports_check_mode=True,
    )
    given = module.params
    places = Places.of(given)
    flags = [f"--cache-dir={module.tmpdir}", *(["--dry-run=client"] if module.check_mode else [])]

    def kubectl(arguments: Sequence[str]) -> Any:
        return module.run_command([*BARE, *places.command, *arguments, *flags])

    def listed(path: str, keep: Callable[[Any], Any]) -> Any:
        return ask_pages(places.get(20.0), path, keep, 20.0)["items"]

    node, state, changed = given["node"], given["state"], False
    records, waiting = evicted.Records(given["kube_config_dir"], listed), []
    try:
        if state == "drained":
            changed = node_drain.drain(
                kubectl, node, given["pod_selector"], given["attempts"], given["force"]
            )
        elif state == "uncordoned":
            changed = node_drain.uncordon(kubectl, node)
        elif state == "recorded" and not module.check_mode:
            health_check.wait_for_leaders(listed, given["leader_wait"])
            waiting = records.record(given["nodes"])
        elif not module.check_mode and (
            waiting := records.wait(given["nodes"], given["accept"], given["wait"])
        ):
            module.fail_json(
                msg=f"Evicted workloads are not ready again: {', '.join(waiting[:10])}.",
                waiting=waiting,
            )
    except (node_drain.KubectlError, AskError, OSError) as exc:
        with suppress(AskError):
            waiting = (
                [*evicted.drain_blockers(node, listed)]
                if state == "drained" and given["progress"]
                else []
            )
        module.fail_json(msg=str(exc), waiting=waiting)
    module.exit_json(changed=changed, node=node, waiting=waiting)


if __name__ == "__main__":
    main()

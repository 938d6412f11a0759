# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Simulate verify's workload test, which sends traffic between test pods, with mocks in place of the hosts.

tests/e2e runs it on real hosts.
"""

from __future__ import annotations

from functools import partial

import healthy_cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import check
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import CLUSTER
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.workload import (
    evaluation,
    plan,
    records,
    steps,
    verdict,
)


def cluster_of(size):
    """Return a healthy cluster of `size` hosts: n1 is the control plane, the others are workers."""
    cluster = healthy_cluster.whole()
    for number in range(4, size + 1):
        name, address = f"n{number}", f"10.1.{number // 250}.{number % 250 + 1}"
        cluster.hosts[name] = Host(name, frozenset({"kube_node", "k8s_cluster"}), {"ip": address})
        cluster.found[name] = {**healthy_cluster.probe("n2"), "etcd": None}
        node = {**healthy_cluster.node("n2"), "name": name, "addresses": [address]}
        cluster.found["n1"]["kubernetes"]["nodes"].append(node)
    return cluster


class Simulation:
    """A simulated run of verify's workload test.

    `fails(source, probe)` returns the fraction of a probe's attempts that fail. `pods` and `created` override parts of
    the result of the step that creates the test pods.
    """

    def __init__(self, cluster, fails=lambda source, probe: 0, pods=None, **created):
        self.cluster, self.fails, self.pods, self.created = cluster, fails, pods or {}, created
        # Maps (host, step) to a result that replaces the simulated one.
        self.results = {}
        self.requests = []

    def execute(self, host, step, request):
        self.requests.append((host, step, request))
        found = {}
        if step == "create":
            found = {
                "pods": [self._pod(name) for name in request["hosts"]],
                "service_ips": ["10.233.0.9", "fd85::9"], "api_ips": ["10.233.0.1"], "node_port": 30001, "note": "",
                "policies": [], "other_runs": [], "fault": "", **self.created,
            }  # fmt: skip
        elif step == "probe":
            shares = (self.fails(host, each) for each in request["probes"])
            found = {
                "probes": [
                    {"attempts": 12, "failed": int(12 * each), "error": "timeout"}
                    for each in shares
                ]
            }
        return self.results.get((host, step), {"found": found, "error": None})

    def _pod(self, host):
        number = int(host[1:])
        state, reason = self.pods.get(host, ("running", ""))
        return {
            "host": host, "node": host, "node_ips": [self.cluster.hosts[host].variables["ip"]], "state": state,
            "reason": reason, "name": f"test-{host}", "container": "ab",
            "ips": [f"10.234.{number // 250}.{number % 250}", f"fd86::{number}"],
        }  # fmt: skip

    def records(self, limit=None, planned=None):
        """Simulate the steps of playbooks/__internal/tasks/workload.yml in order, and return the results by host."""
        hosts = limit or list(self.cluster.hosts)
        planned = planned or plan.make(
            self.cluster, set(self.cluster.hosts) - set(hosts), 0, "owner"
        )
        on_api_host = partial(self.execute, planned["api_host"])
        workload = steps.create(planned, on_api_host)

        def probe(host, reference):
            execute = partial(self.execute, host)
            listener = steps.listen(host, planned, workload, execute)
            return steps.probe(host, planned, workload, listener, reference, execute)

        reference = probe(planned["reference"], {}) if planned["reference"] else {}
        found = {host: probe(host, reference) for host in hosts}
        self.warning = steps.delete(planned, workload, on_api_host)
        return found

    def verify(self, results=None, levels=None):
        """Evaluate the hosts' workload test results, and return the problems keyed by (host or CLUSTER, check id)."""
        self.workload = records.read(self.cluster, results or self.records())
        hosts, whole = check.judge(
            self.cluster,
            {},
            evaluation.evaluate(self.cluster, self.workload),
            lambda _place: levels or {},
        )
        self.places = {**hosts, CLUSTER: whole}
        self.verdict = verdict.summary(self.workload, self.places.values())
        problems = [
            ((place, each["id"]), each)
            for place, said in self.places.items()
            for each in said.problems
        ]
        assert len(dict(problems)) == len(problems), "a finding is reported twice"
        return dict(problems)

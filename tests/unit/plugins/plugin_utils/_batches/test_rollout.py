# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test joining and upgrading workers in successive groups on remote runner machines. Cluster and runners are mocks."""

from __future__ import annotations

import json
import random
from types import SimpleNamespace

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches.workers import rollout, waves
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches.workers.cluster import Cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches.workers.options import Options
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.lock.lease import HostError
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import model, run
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.context import RunContext
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.draining.waves import (
    limits,
    loads,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.playbooks import (
    OnRunners,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.add import Add
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.upgrade import Upgrade
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import journal

WORKERS = [f"w{number}" for number in range(9)]


class Mock:
    first, shared = "cp", ("cp",)

    def __init__(self, logs):
        self.live = dict.fromkeys(["cp", *WORKERS], waves.READY)
        self.logs, self.extra, self.output, self.finished = logs, {}, [], []
        self.unreachable, self.unavailable, self.forecast = set(), [], {}

    def states(self):
        self.unavailable.append({host for host in self.live if self.live[host] != waves.READY})
        return dict(self.live)

    def loads(self):
        return loads({host: self.forecast.get(host, {}) for host in self.live})

    def join_variables(self):
        return {}

    def execute(self, host, _script):
        if host in self.unreachable:
            raise HostError("no route")

    def write(self, root, _reached, extra, _ssh):
        self.extra[root] = extra

    def send(self, runner, root, job, _at, watchdog):
        hosts = job.options[-1].split(",")
        self.unavailable[-1].update(hosts)
        if runner == "rack":
            self.unreachable.update(hosts)
        if runner in ("lost", "rack"):
            self.live[hosts[0]] = waves.CORDONED
            return {}, "connection closed"
        if runner == "fails":
            return {"rc": b"2", "stdout": b"fatal: no space\n" + b"recap\n" * 50}, ""
        if self.extra[root].get("upgrade_node_always_cordon"):
            self.live.update(dict.fromkeys(hosts, waves.READY))
        self.finished.extend(hosts)
        return {
            "rc": b"0",
            "stdout": f"PLAY RECAP\n\x1b[0;33m{hosts[0]}\x1b[0m  : ok=9  changed=7".encode(),
        }, ""

    def run(self, runners, limits=(), size=100, dead=()):
        work = OnRunners(WORKERS, {}, bool(limits), dead)
        return rollout.Rollout(
            work, Options(runners, size), limits, (), self, self, self.logs, self.output.append
        ).run()


@pytest.fixture
def mock(tmp_path, monkeypatch):
    made = Mock(tmp_path)
    monkeypatch.setattr(rollout.runners, "send", made.send)
    monkeypatch.setattr(rollout, "WAIT_SECONDS", 0)
    return made


@pytest.mark.parametrize("seed", range(12))
def test_unavailable_nodes_never_exceed_the_limit_even_if_runners_disconnect(mock, seed):
    chance = random.Random(seed)
    limit = chance.randint(1, 6)
    runners = [*chance.choices(["lost", "good"], k=3), "good"]
    assert mock.run(runners, [limit], chance.randint(1, 4)) == 0
    assert sorted(mock.finished) == WORKERS
    assert max(map(len, mock.unavailable)) <= limit
    assert {*mock.live.values()} == {waves.READY}


def test_nodes_that_host_all_ready_replicas_of_a_workload_are_not_drained_together(mock):
    mock.forecast = {host: {"spread": {"web": 2}} for host in ("w0", "w1")}
    assert mock.run(["good"] * 2, [2]) == 0
    assert mock.unavailable[:2] == [{"w0", "w2"}, {"w1", "w3"}]


@pytest.mark.parametrize(("is_intact", "first"), [(True, ["w0", "w2"]), (False, ["w0"])])
def test_runners_read_the_budgets_page_by_page(is_intact, first):
    def execute(_host, script, as_root):
        page = {"metadata": {}, "items": []}
        if "/pods" in script:
            is_last = "continue=a%2Bb" in script
            pod = {
                "metadata": {"namespace": "shop", "name": "db"},
                "spec": {"nodeName": WORKERS[is_last]},
                "status": {},
            }
            page = {"metadata": {} if is_last else {"continue": "a+b"}, "items": [pod]}
        elif "budgets" in script:
            budget = {"metadata": {"namespace": "shop", "name": "db"}, "spec": {"selector": {}}}
            page["items"] = [{**budget, "status": {"disruptionsAllowed": 1}}]
        return f"banner {{}}\r\n{json.dumps(page if is_intact else {})}\r\nclosed"

    shell = SimpleNamespace(run=execute, add=lambda *_given: None)
    values = SimpleNamespace(text=lambda _name: "")
    groups = {"kube_control_plane": ["cp"], "kube_node": WORKERS}
    known = Cluster(shell, groups, lambda _host: values, (), True).loads()
    assert (
        waves.to_upgrade(WORKERS, (), dict.fromkeys(WORKERS, waves.READY), 2, known).hosts == first
    )


def test_upgraded_and_cordoned_nodes_and_changed_task_counts_are_saved_if_a_batch_fails(
    mock, tmp_path
):
    journal.Operation().write(journal.own())
    with operation.editing(tmp_path) as record:
        record.upgrade = operation.Upgrade()
    assert mock.run(["good", "fails"], [2]) == rollout.FAILED
    upgrade = operation.read(tmp_path).upgrade
    assert (upgrade.done, sorted(upgrade.done + upgrade.cordons)) == (mock.finished, ["w0", "w1"])
    assert journal.Operation.read(journal.own()).changed == dict.fromkeys(mock.finished, 7)


def test_serial_accepts_a_list_of_numbers_and_percentages_as_wave_sizes(mock):
    assert mock.run(["good"] * 2, limits([1, "50%"], 9)) == 0
    assert [*map(len, mock.unavailable)] == [1, 4, 4]
    with pytest.raises(ValueError, match="expected a number"):
        limits("half", 9)


def test_node_cordoned_by_someone_else_is_skipped_and_uses_up_the_unavailable_limit(mock):
    mock.live["w3"] = waves.CORDONED
    assert mock.run(["good"] * 2, [2]) == rollout.HALTED
    assert {*WORKERS} - {*mock.finished} == {"w3"}
    assert max(map(len, mock.unavailable)) == 2
    assert "w3 is cordoned" in mock.output[-1]


@pytest.mark.parametrize(
    ("runners", "code", "message"),
    [
        (["rack", "good"], rollout.HALTED, "- w0: no route"),
        (["fails", "good"], rollout.FAILED, "fatal: no space\nBatch 1 failed"),
        (["lost"], rollout.FAILED, "No runner machine is available for w0"),
    ],
)
def test_no_further_wave_starts_after_a_failure(mock, runners, code, message):
    assert mock.run(runners, size=1) == code
    assert len(mock.unavailable) == 1
    assert message in "\n".join(mock.output)


def test_no_batch_starts_if_a_fencing_token_cannot_be_written_to_a_host(mock):
    mock.unreachable.add("cp")
    assert (mock.run(["good"]), mock.finished) == (rollout.HALTED, [])


def test_node_join_is_not_retried_on_another_runner_if_the_control_plane_is_not_ready(mock):
    mock.live["cp"] = waves.NOT_READY
    assert mock.run(["lost", "good"]) == rollout.HALTED
    assert mock.output[-1] == "No batch can start: cp is not Ready."


@pytest.mark.parametrize("limits", [(), [1]])
def test_no_batch_waits_for_an_accepted_dead_worker(mock, limits):
    mock.live["dead"] = waves.NOT_READY
    assert mock.run(["lost", "good"], limits, dead=["dead"]) == 0
    assert sorted(mock.finished) == WORKERS


def test_node_list_output_is_parsed_into_ready_cordoned_not_ready_or_absent_per_host():
    output = "banner\r\nnode=a.lan,True,\r\nnode=b,True,true\nnode=c,Unknown,true\n"
    found = waves.states(output, {"a": "a.lan", "b": "b", "c": "c", "d": "d"})
    assert [*found.values()] == [waves.READY, waves.CORDONED, waves.NOT_READY, waves.ABSENT]


def test_control_plane_and_etcd_hosts_are_never_delegated_to_runners(tmp_path):
    groups = {"kube_control_plane": ["a"], "etcd": ["a", "b"], "kube_node": ["a", "b", "c"]}
    step = Upgrade((), "upgrade_cluster")
    context = RunContext([], tmp_path, remote=step.for_runners(groups), groups=groups)
    _snapshot, _facts, local, proxy, work, _adopt = step.commands(context)
    assert local[1:3] == ["--limit", "a,b"]
    assert proxy[1:] == ["--tags", "facts,kube-proxy", "--limit", "a"]
    assert (work.hosts, work.drains) == (["c"], True)
    assert [*step.cleanup(work, tmp_path)] == [["k8n.cluster.__internal.uncordon"]]
    assert not step.for_runners({**groups, "kube_node": ["b"]})
    assert not Add(("a",), "cluster").for_runners(groups)


@pytest.mark.parametrize(("send", "code"), [(lambda: 2, 2), (None, 7)])
def test_scale_playbook_runs_on_the_control_node_only_if_runners_cannot_be_used(
    tmp_path, send, code
):
    plan = model.Plan((Add(("a",), "scale"),), (), "", "")
    runners = SimpleNamespace(groups={}, prepare=lambda _work: send)
    assert (
        run.run(plan, [], tmp_path, lambda words: 7 * ("scale" in words[-1]), print, runners)
        == code
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test complete runs of the maintain playbook's logic, with a mock in place of the playbooks that it starts."""

from __future__ import annotations

import os
from functools import partial

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.maintenance import (
    options,
    plan,
    refusals,
    roll,
    survey,
)
from ansible_collections.k8n.cluster.tests.unit import mock_maintenance as mock

OWN = {"boot_id": "own", "pid_namespace": "pid:[1]"}


class KilledError(Exception):
    pass


class MockCluster:
    """A mock cluster with one-letter host names. `hooks` maps an event such as "reboot a" to a callback."""

    def __init__(self, directory, servers="abc", members="abc", workers=""):
        self.directory, self.groups = directory, mock.inventory(servers, members, workers)
        self.core, self.leader = sorted({*servers, *members}), members[0]
        self.systems = {host: {**mock.SYSTEM} for host in self.groups["all"]}
        self.zones = dict.fromkeys(self.groups["all"], "one")
        self.cordoned, self.down = set(), set()
        self.events, self.output, self.steps = [], [], []
        self.hooks, self.traffic, self.probes, self.levels = {}, {}, {}, {}
        self.drain, self.drains, self.in_pod = {**mock.DRAIN}, {}, False

    def event(self, name, host):
        self.events.append(f"{name} {host}")
        self.hooks.pop(self.events[-1], lambda: None)()

    def order(self, name):
        return "".join(each[-1] for each in self.events if each.startswith(name))

    def child(self, step):
        self.steps.append(step)
        for host in step.get("work", ()):
            if step["hosts"][host]["node"]:
                self.cordoned.add(host)
                self.event("drain", host)
            if step["hosts"][host]["apt"]:
                self.event("update", host)
        for host in step.get("reboot", ()):
            self.event("shutdown", host)
            self.systems[host]["boot"] += "1"
            self.event("reboot", host)
        if self.down & {*step.get("work", ()), *step.get("reboot", ())}:
            return None
        for host in step.get("uncordon", ()):
            self.cordoned.discard(host)
            self.event("uncordon", host)
        for host in step.get("hosts", ()) if step.get("test") else ():
            self.event("verify", host)
        hosts = step.get("inspect") or step.get("work", ())
        probe = partial(
            mock.probe, self.groups, leader=self.leader, cordoned=self.cordoned, down=self.down
        )
        return {
            "wanted": {
                "started": "",
                "levels": {},
                "run": {"levels": self.levels, "thresholds": {}},
            },
            "forecast": {
                "nodes": {
                    host: {**self.drain, **self.drains.get(host, {})}
                    for host in step.get("selectors", ())
                }
            },
            "cluster_probe": {host: {**probe(host), **self.probes.get(host, {})} for host in hosts},
            "traffic": {
                host: {**mock.traffic(host), **self.traffic.get(host, {})}
                for host in hosts
                if step.get("test")
            },
            "system": {host: self.systems[host] for host in hosts if host not in self.down},
        }

    def run(self, limit="", variables=(), **given):
        given = {
            f"k8n_maintain_{key}": value for key, value in {"reboot": "always", **given}.items()
        }
        given.update(variables)
        wanted = options.read(
            dict.fromkeys(limit or self.zones, given.get), given, [self.directory]
        )
        evaluate = partial(
            survey.read,
            self.groups,
            {host: {"ansible_host": host} for host in self.zones},
            dead=wanted.dead,
        )
        request = plan.Request(wanted, self.zones, self.core, OWN, self.in_pod)
        rolling = roll.Roll(request, self.directory, self.child, evaluate, self.output.append)
        self.plan = rolling.prepare()
        return "".join(rolling.execute(self.plan))

    def fails(self, **given):
        with pytest.raises(RefusedError) as caught:
            self.run(**given)
        return f"{caught.value} {caught.value.msg}"

    def kill_at(self, event, **given):
        def kill():
            raise KilledError

        self.hooks[event] = kill
        with pytest.raises(KilledError):
            self.run(**given)


@pytest.fixture(autouse=True)
def _no_sleep(monkeypatch):
    monkeypatch.setattr(roll.time, "sleep", lambda _seconds: None)


@pytest.fixture
def cluster(tmp_path):
    return MockCluster(tmp_path)


def test_hosts_are_maintained_one_at_a_time_with_the_etcd_leader_last(cluster):
    cluster.run(update=True)
    phases = ("drain", "update", "shutdown", "reboot", "verify", "uncordon")
    assert cluster.events == [f"{phase} {host}" for host in "bca" for phase in phases]
    assert all(step["api_host"] not in step["hosts"] for step in cluster.steps[2:])
    assert len(cluster.steps) == 2 + 3 * 3
    lines = "3. a (control plane, etcd leader)\n   Pending packages: unknown.\n   Pods to evict: 2."
    assert lines in cluster.output[0]
    assert not (cluster.directory / ".k8n/maintain.json").exists()


def test_hosts_are_reordered_if_the_etcd_leader_changes_during_maintenance(cluster):
    cluster.hooks["reboot b"] = partial(setattr, cluster, "leader", "c")
    assert cluster.run() == "bac"


@pytest.mark.parametrize("most", [2, "50%"])
def test_workers_are_grouped_by_zone_and_dedicated_etcd_hosts_are_not_drained(tmp_path, most):
    cluster = MockCluster(tmp_path, "a", "def", "vwxyz")
    cluster.zones.update(w="two", y="two")
    cluster.run(max_unavailable=most)
    assert (
        " ".join("".join(each["work"]) for each in cluster.steps if "work" in each)
        == "a e f d vx z wy"
    )
    assert cluster.order("drain") == cluster.order("uncordon") == "avxzwy"
    assert cluster.steps[-2]["inspect"] == [*"awy"]
    assert "while a is down, because it has the only API server" in cluster.output[0]


@pytest.mark.parametrize(("hosts", "last"), [("a", "verify a"), ("ab", "uncordon a")])
def test_node_is_uncordoned_before_the_workload_test_only_in_a_single_node_cluster(
    tmp_path, hosts, last
):
    cluster = MockCluster(tmp_path, hosts, hosts)
    cluster.run()
    assert (cluster.events[-1], cluster.cordoned) == (last, set())
    assert "etcd then has no quorum" in cluster.output[0]


def test_reboot_if_required_skips_only_hosts_known_to_need_no_reboot(cluster):
    assert (cluster.run(reboot="if_required"), cluster.events) == ("", [])
    cluster.systems["a"]["reboot_required"] = None
    cluster.systems["b"]["reboot_required"] = True
    assert (
        cluster.run(reboot="if_required")
        == cluster.order("reboot")
        == cluster.order("drain")
        == "ba"
    )


def test_host_is_rebooted_if_its_package_update_makes_a_reboot_required(cluster):
    cluster.hooks["update c"] = partial(cluster.systems["c"].update, reboot_required=True)
    cluster.run(reboot="if_required", update=True)
    assert cluster.order("reboot") == "c"


@pytest.mark.parametrize("before", ["", "c"])
@pytest.mark.parametrize("phase", ["drain", "update", "shutdown", "reboot", "verify", "uncordon"])
def test_resumed_maintenance_reboots_no_host_twice_and_leaves_only_preexisting_cordons(
    cluster, phase, before
):
    cluster.cordoned = {*before}
    cluster.kill_at(f"{phase} {'a' if before and phase == 'uncordon' else 'c'}", update=True)
    assert "b" not in cluster.run(update=True)
    assert (cluster.order("reboot"), cluster.cordoned) == ("bca", {*before})
    assert cluster.order("update") == ("bcca" if phase == "update" else "bca")


def test_changing_options_after_an_interruption_requires_a_restart_that_clears_cordons(cluster):
    cluster.kill_at("drain c")
    assert "-e k8n_maintain_restart=true" in cluster.fails(update=True)
    assert (cluster.run(update=True, restart=True), cluster.cordoned) == ("cba", set())


def test_resuming_with_limit_leaves_the_remaining_hosts_for_the_next_run(cluster):
    cluster.kill_at("drain c")
    assert "maintenance of c is unfinished" in cluster.fails(limit="a")
    assert (cluster.run(limit="c"), cluster.run()) == ("c", "a")


def test_maintenance_stops_if_a_host_does_not_return_from_reboot_and_resumes_once_it_does(cluster):
    cluster.hooks["reboot c"] = partial(cluster.down.add, "c")
    message = cluster.fails()
    assert "etcd: 2 of 3 " in message and "Not started: a. STOPPED: c did not return" in message
    assert "Cannot inspect c." in cluster.fails()
    cluster.down.clear()
    assert (cluster.run(), cluster.order("reboot")) == ("ca", "bca")


def test_resumed_maintenance_does_not_reboot_while_another_etcd_member_is_down(cluster):
    cluster.kill_at("shutdown c")
    cluster.down.add("b")
    assert "c must stay up while another etcd member is unhealthy" in cluster.fails()
    assert cluster.order("reboot") == "b"


@pytest.mark.parametrize("state", ["not_started", "skipped", "rejected"])
def test_failed_workload_test_stops_maintenance_and_leaves_the_node_cordoned(cluster, state):
    cluster.hooks["reboot b"] = partial(cluster.traffic.update, b={"state": state})
    assert "b did not pass verification" in cluster.fails()
    assert (cluster.order("drain"), cluster.cordoned) == ("b", {"b"})


@pytest.mark.parametrize("namespace", ["pid:[1]", "pid:[4026531836]"])
def test_host_that_runs_ansible_is_maintained_last_and_must_be_rebooted_manually(
    cluster, namespace
):
    cluster.systems["b"].update(boot_id="own", pid_namespace=namespace)
    # Host c is a container on the control node's kernel: same boot ID, other PID namespace. It must be rebooted
    # normally.
    cluster.systems["c"].update(boot_id="own", pid_namespace="pid:[2]")
    for _attempt in range(2):
        assert "b is the control node" in cluster.fails()
    cluster.systems["b"]["boot"] = "2"
    assert (cluster.run(), cluster.order("reboot"), cluster.cordoned) == ("b", "ca", set())


DISABLED = {"not_enabled": [{"unit": "kubelet", "state": "disabled"}]}
REFUSED = {
    "The cluster is unhealthy": lambda it: it.down.add("a"),
    "apt-mark hold containerd.io": lambda it: it.systems["b"].update(unheld=["containerd.io"]),
    "neither apt nor dnf": lambda it: it.systems["b"].update(package_manager=""),
    "k8n_accept_budgets=default/db": lambda it: it.drain.update(forbidden=["default/db"]),
    "Cannot list the pods": lambda it: it.drain.clear(),
    "test is incomplete on b": lambda it: it.traffic.update(b={"state": "rejected"}),
    "systemctl enable kubelet": lambda it: it.probes.update(b=DISABLED),
    "in a pod on b": lambda it: it.systems["b"].update(OWN),
}


@pytest.mark.parametrize("message", REFUSED)
def test_failed_precondition_stops_maintenance_before_any_host_or_file_is_changed(cluster, message):
    cluster.in_pod = True
    REFUSED[message](cluster)
    assert message in cluster.fails(limit="b", update=True)
    assert not cluster.events and not [*cluster.directory.iterdir()]


@pytest.mark.parametrize(
    "variables",
    [
        {"k8n_accept_budgets": "default/db"},
        {"drain_fallback_enabled": "true"},
        {"drain_nodes": "false"},
    ],
)
def test_drain_variables_let_maintenance_proceed_despite_a_blocking_disruption_budget(
    cluster, variables
):
    cluster.drain["forbidden"] = ["default/db"]
    assert cluster.run(limit="b", variables=variables) == "b"


def test_all_invalid_maintenance_variables_are_reported_before_any_playbook_runs(cluster):
    (cluster.directory / "play.yml").write_text("- hosts: all")
    message = cluster.fails(
        reboot=True, max_unavailable=0, tasks="play.yml", variables={"drain_timeout": 5}
    )
    assert message.count("; expected ") == 3 and "is not a list of tasks" in message
    assert "cannot read" in cluster.fails(tasks="missing.yml")
    assert "no other maintenance" in cluster.fails(reboot="never")
    assert not cluster.steps


def test_damaged_progress_file_is_not_overwritten(cluster):
    cluster.kill_at("drain b")
    path = cluster.directory / ".k8n/maintain.json"
    path.write_text('{"version": 1}')
    with pytest.raises(StateError):
        cluster.run(restart=True)
    assert path.read_text() == '{"version": 1}'


@pytest.mark.parametrize("next_month", [{}, {"update": True}])
def test_maintenance_finished_by_hand_does_not_make_the_next_run_skip_hosts_or_fail(
    cluster, next_month
):
    cluster.systems["b"].update(OWN)
    cluster.fails()
    cluster.systems["b"]["boot"] = "2"
    cluster.cordoned.clear()
    assert "b is the control node" in cluster.fails(**next_month)
    assert cluster.order("drain") == "cab" * 2


def test_maintenance_interrupted_long_ago_starts_over_and_uncordons_the_leftover_node(cluster):
    cluster.kill_at("drain c")
    os.utime(cluster.directory / ".k8n/maintain.json", (0, 0))
    assert (cluster.run(), cluster.cordoned) == ("cba", set())


def test_worker_that_dies_during_its_reboot_can_be_skipped_with_k8n_accept_dead(tmp_path):
    cluster = MockCluster(tmp_path, "a", "a", "xyz")
    cluster.hooks["reboot x"] = partial(cluster.down.add, "x")
    cluster.fails()
    assert "-e k8n_accept_dead=x" in cluster.fails()
    assert "y is not a dead worker" in cluster.fails(variables={"k8n_accept_dead": "x,y"})
    assert (cluster.run(variables={"k8n_accept_dead": "x"}), cluster.cordoned) == ("yz", {"x"})


def test_resumed_maintenance_does_not_drain_while_another_worker_is_down(tmp_path):
    cluster = MockCluster(tmp_path, "a", "a", "xyz")
    cluster.kill_at("drain x", limit="x")
    cluster.down.add("z")
    assert "The cluster is unhealthy" in cluster.fails(limit="x")
    assert cluster.order("drain") == "x"


def test_admission_webhook_that_is_down_only_during_the_drain_does_not_stop_maintenance(tmp_path):
    cluster = MockCluster(tmp_path, "a", "a", "xy")
    webhook = {
        "kind": "webhooks",
        "configuration": "policy",
        "target": "it",
        "error": "refused",
        "rules": [],
    }
    api = mock.probe(cluster.groups, "a", "a", ["x"])["kubernetes"]
    silent = {"kubernetes": {**api, "webhooks": {"found": [webhook], "more": 0}}}
    cluster.hooks = {
        "drain x": partial(cluster.probes.update, a=silent),
        "uncordon x": cluster.probes.clear,
    }
    assert cluster.run(limit="xy") == cluster.order("uncordon") == "xy"


def waves_of(cluster):
    return ["".join(each["work"]) for each in cluster.steps if "work" in each]


@pytest.mark.parametrize(
    ("variables", "waves"), [({}, ["xy", "z"]), ({"drain_nodes": False}, ["xz", "y"])]
)
def test_pods_that_are_not_evicted_count_against_their_budget(tmp_path, variables, waves):
    cluster = MockCluster(tmp_path, "a", "a", "xyz")
    budgeted = [{"budget": "shop/db", "allowed": 1, "spare": {"a": ""}}]
    cluster.drains = {host: {"budgeted": budgeted} for host in "xy"}
    cluster.run(limit="xyz", max_unavailable=2, variables=variables)
    assert waves_of(cluster) == waves


@pytest.mark.parametrize(
    ("drains", "most", "released", "waves"),
    [
        ({}, 2, "", ["xy"]),
        ({}, 1, "xy", ["x", "y"]),
        # y is fully drained, and a disruption budget blocks x until the pod evicted from y is back. So x is uncordoned,
        # and y goes first.
        ({"x": {"forbidden": ["shop/db"]}, "y": {"pods": 0}}, 2, "x", ["y", "x"]),
        # Both nodes are fully drained and their maintenance may be half done, so they stay together despite the limit
        # of 1.
        ({"x": {"pods": 0}, "y": {"pods": 0}}, 1, "", ["xy"]),
    ],
)
def test_a_resume_splits_a_wave_that_cannot_finish(tmp_path, drains, most, released, waves):
    cluster = MockCluster(tmp_path, "a", "a", "xyz")
    cluster.kill_at("drain y", limit="xy", max_unavailable=2)
    cluster.drains, cluster.steps, cluster.events = drains, [], []
    cluster.run(limit="xy", max_unavailable=most)
    before = cluster.events[: cluster.events.index(f"drain {waves[0][0]}")]
    assert before == [f"uncordon {host}" for host in released]
    assert (waves_of(cluster), cluster.cordoned) == (waves, set())
    if released:
        assert cluster.steps[2]["recover"] == ([*"xy"] if released == "xy" else [])


def test_only_a_pod_that_the_plan_names_is_deleted_for_good_and_it_needs_a_confirmation(cluster):
    cluster.drains["b"] = {"lost": ["shop/database"]}
    cluster.run()
    forced = {
        host
        for step in cluster.steps
        for host in step.get("work", ())
        if step["hosts"][host]["force"]
    }
    assert forced == {"b"}
    [(_cause, fix)] = refusals.unconfirmed(cluster.plan, ["a"])
    assert fix.endswith("-e k8n_confirm=a,shop/database")
    assert not [*refusals.unconfirmed(cluster.plan, fix.rpartition("=")[2].split(","))]

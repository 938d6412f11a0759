# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the plans for inventory changes, using the recorded probe results of a real cluster."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    block,
    on_control_node,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.commands import playbook
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import Cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.reach import Reach
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import model, run, text
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.differences import changes
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._lifecycle.step_commands import (
    commands,
)
from recorded_cluster import (
    DRAIN,
    GROUPS,
    HEAD,
    HOSTS,
    NEW,
    RECORDED,
    cluster,
    ip,
    planned,
    record,
    with_etcd,
    with_worker,
)

# The command that gathers the facts of all hosts without installing anything.
FACTS = [
    "k8n.cluster.kubespray", "-e", '{"k8n_playbook": "facts"}', "--skip-tags", "bootstrap_os",
]  # fmt: skip


def test_unchanged_cluster_has_an_empty_plan() -> None:
    made = planned(cluster())
    assert (made.steps, made.refused) == ((), ())
    assert list(text.lines(made, {})) == [
        "PLAN: nothing to do. The cluster matches the hosts and the settings in the inventory."
    ]


def test_new_worker_is_added_with_scale_yml_limited_to_that_host() -> None:
    made = planned(cluster([*HOSTS, NEW]))
    assert made.refused == ()
    assert list(text.lines(made, {"Add the worker": 191.4})) == [
        "PLAN: 1 step. Nothing was changed.",
        f"\n1. Add the worker {NEW}",
        f"   Kubespray's scale.yml --limit {NEW}",
        "   No pod is evicted, and nothing restarts on the other hosts.",
        "   The last step of this kind took 3:11.",
        f"\netcd: {made.etcd} No step changes its members.",
    ]
    assert made.etcd.endswith("may fail.")


@pytest.mark.parametrize(
    ("ready", "known", "steps"),
    [("False", (), ["add"]), ("True", (), ["add"]), ("True", (NEW,), []), ("False", (NEW,), [])],
    ids=["interrupted", "joined", "finished", "ill"],
)
def test_worker_that_joined_but_is_not_in_the_state_file_is_added_again(
    ready: str, known: tuple[str, ...], steps: list[str]
) -> None:
    """Being Ready does not prove that the join finished, because Kubespray sets labels and taints after that."""
    inventory = cluster([*HOSTS, NEW], with_worker(ready))
    assert [step.what for step in planned(inventory, known=record(*known)).steps] == steps


def test_plan_for_two_workers_resumes_after_one_has_joined() -> None:
    other = "node-10-107-32-98"
    silent = {other: {"etcd": None, "kubernetes": None}}
    saved = planned(cluster([*HOSTS, NEW, other], silent))
    now = planned(cluster([*HOSTS, NEW, other], {**silent, **with_worker()}))
    assert now.remainder_of(saved) == now
    assert now.steps[0].effects[1:] == (
        Fix(
            f"Already in the cluster, but the join was not recorded as complete: {NEW}.",
            [
                playbook(
                    "adopt",
                    purpose="If the host joined successfully, skip this plan. To record the join",
                )
            ],
        ),
    )


def new_host(*groups: str) -> Cluster:
    """Return an inventory with one new worker that is also in these groups."""
    inventory = cluster([*HOSTS, NEW])
    host = inventory.hosts[NEW]
    both = replace(host, groups=frozenset({*host.groups, *groups}))
    return replace(inventory, hosts={**inventory.hosts, NEW: both})


def test_new_control_plane_host_is_added_by_a_snapshot_and_a_deploy(tmp_path: Path) -> None:
    (step,) = planned(new_host("kube_control_plane")).steps
    assert step.title == f"Add the control plane host {NEW}"
    assert commands(step, ["a.yml"], tmp_path) == [
        ["k8n.cluster.snapshot"],
        ["k8n.cluster.deploy"],
    ]


def test_new_host_outside_the_kube_node_group_is_refused_because_scale_yml_skips_it() -> None:
    inventory = cluster([*HOSTS, NEW])
    reflector = replace(inventory.hosts[NEW], groups=frozenset({"calico_rr", "k8s_cluster"}))
    made = planned(replace(inventory, hosts={**inventory.hosts, NEW: reflector}))
    assert made.steps == ()
    assert made.refused[0] == (
        f"{NEW} is not added: it is not in the group kube_node, and Kubespray's scale.yml adds only hosts of that "
        "group.",
        Fix(
            "Add it to kube_node, or deploy on all hosts.",
            [
                on_control_node(
                    "ansible-playbook k8n.cluster.deploy -b -e k8n_unprotected=true",
                    purpose="To deploy",
                )
            ],
        ),
    )


def left_control_plane(name: str = NEW) -> deployed.Deployed:
    """Return the state file data of a cluster with one extra control plane host."""
    groups = {**GROUPS, "kube_node": [*HOSTS, name]}
    groups["kube_control_plane"] = [*GROUPS["kube_control_plane"], name]
    return deployed.of_groups(groups, {host: ip(host) for host in [*HOSTS, name]})


LEFT = block("control_plane_left", f"{NEW}: part of the live cluster's control plane.", "Plan.")


def test_removing_a_control_plane_host_takes_a_snapshot_and_updates_the_load_balancers(
    tmp_path: Path,
) -> None:
    said = with_worker()
    said[HEAD]["kubernetes"]["nodes"][-1]["roles"] = ["control-plane"]
    known = left_control_plane()
    made = planned(cluster(found=said), {NEW: DRAIN}, differences=[LEFT], known=known)
    (step,) = made.steps
    assert step.title == f"Remove the control plane host {NEW}"
    ran = commands(step, ["a.yml"], tmp_path)
    assert [each[0].rpartition(".")[2] for each in ran] == [
        "snapshot", "kubespray", "kubespray", "kubespray", "adopt"
    ]  # fmt: skip
    assert ran[1] == FACTS
    assert ran[3][1:] == ["--tags", "haproxy,nginx"]
    groups = json.loads(step.files()[Path(".k8n/leaving.yml")])["k8s_cluster"]["children"]
    assert [*groups] == ["kube_node", "kube_control_plane"]
    # If the host has already left the cluster but is still in the state file, the plan is refused with a fix.
    made = planned(cluster(), differences=[LEFT], known=known)
    assert made.refused == (
        (
            f"{NEW} has left the cluster, but .k8n/deployed.json still lists it.",
            Fix(
                "Remove the host from the load balancers on the nodes, then record the cluster state.",
                [
                    on_control_node(
                        "ansible-playbook k8n.cluster.kubespray -b --tags haproxy,nginx"
                    ),
                    on_control_node("ansible-playbook k8n.cluster.adopt -b"),
                ],
            ),
        ),
    )


def test_no_host_joins_while_a_control_plane_host_leaves() -> None:
    known = left_control_plane("node-10-107-32-98")
    made = planned(cluster([*HOSTS, NEW]), differences=[LEFT], known=known)
    assert made.steps == ()
    # The fix says to remove first and join later, because the leaving host may be dead and would then block every join.
    assert made.refused[0] == (
        f"{NEW} would join while node-10-107-32-98 leaves the control plane: these changes must be applied separately.",
        f"Take {NEW} out of the inventory until node-10-107-32-98 has left, then plan again.",
    )


def test_adding_a_worker_is_refused_while_an_existing_node_is_not_ready() -> None:
    said = json.loads(json.dumps(RECORDED["whole"]))
    nodes = said[HEAD]["kubernetes"]["nodes"]
    ill = nodes[-1]["name"]
    nodes[-1]["ready"] = "False"
    made = planned(cluster([*HOSTS, NEW], {HEAD: said[HEAD]}))
    assert made.steps == ()
    assert made.refused[0][0] == f"{ill} is not Ready."
    # If there is nothing to change, an unhealthy node causes no refusal; reporting it is left to verify.
    assert planned(cluster(found={HEAD: said[HEAD]})).refused == ()


def test_unreachable_new_host_is_refused() -> None:
    problem = block("unreachable", "Ansible cannot connect to it.", "Look whether the host is up.")
    made = planned(cluster([*HOSTS, NEW], {NEW: None}), lost={NEW: problem})
    assert made.steps == ()
    assert made.refused == (
        (f"{NEW} is not added: Ansible cannot connect to it.", "Look whether the host is up."),
    )
    assert next(text.lines(made, {})) == "PLAN: no step can run. See the reasons below."


def test_running_worker_removed_from_the_inventory_is_drained_and_reset() -> None:
    made = planned(cluster(found=with_worker()), {NEW: DRAIN}, known=record(NEW))
    (step,) = made.steps
    assert (step.title, step.playbook) == (f"Remove the worker {NEW}", "remove_node")
    assert step.variables == {"node": NEW, "skip_confirmation": True}
    assert step.effects == (
        "3 pods are evicted, then the host is reset: Kubernetes and its iptables rules are removed.",
        "Unavailable until rescheduled (single replica): default/web-1.",
    )


def test_dead_worker_is_removed_ungracefully_with_a_short_drain_timeout_and_no_reset(
    tmp_path: Path,
) -> None:
    made = planned(cluster(found=with_worker("Unknown")), known=record(NEW))
    (step,) = made.steps
    assert step.title == f"Remove the dead worker {NEW}"
    assert step.variables == {
        "node": NEW,
        "skip_confirmation": True,
        "reset_nodes": False,
        "allow_ungraceful_removal": True,
        "drain_timeout": "30s",
    }
    # Kubespray needs no facts to remove a dead worker.
    assert FACTS not in commands(step, ["a.yml"], tmp_path)
    # With Ready=False the kubelet is still running, so the host is not treated as dead.
    (step,) = planned(cluster(found=with_worker("False")), {NEW: DRAIN}, known=record(NEW)).steps
    assert "reset_nodes" not in step.variables


@pytest.mark.parametrize(
    ("forecast", "known", "why"),
    [
        ({NEW: {**DRAIN, "forbidden": ["a/b"]}}, record(NEW),
            "PodDisruptionBudgets block the eviction of its pods: a/b."),
        ({}, record(NEW), "the effects of draining it cannot be predicted."),
        ({NEW: {"pods": "x"}}, record(NEW), "the effects of draining it cannot be predicted."),
        ({NEW: DRAIN}, record(), "neither the inventory nor .k8n/deployed.json lists it."),
    ],
    ids=["budget", "unknown", "strange", "foreign"],
)  # fmt: skip
def test_worker_is_not_removed_if_missing_from_the_state_file_or_unsafe_to_drain(
    forecast: dict[str, Any], known: deployed.Deployed, why: str
) -> None:
    made = planned(cluster(found=with_worker()), forecast, known=known)
    assert made.steps == ()
    ((said, _fix),) = made.refused
    assert why in said


def test_etcd_member_that_leaves_kube_node_is_not_reset() -> None:
    """A reset would delete the member's etcd data.

    In this test etcd lists the member under its access_ip, which matches no Node object.
    """
    member = next(name for name in GROUPS["etcd"] if name != HEAD)
    inventory = cluster()
    only = replace(inventory.hosts[member], groups=frozenset({"etcd"}))
    said = json.loads(json.dumps(RECORDED["whole"]).replace(f"https://{ip(member)}:", "https://x:"))
    inventory = replace(inventory, hosts={**inventory.hosts, member: only}, found=said)
    made = planned(inventory, {member: DRAIN})
    assert made.steps == ()
    assert made.refused[0][0].startswith(f"{member} is not removed:")


def test_adding_a_worker_is_refused_while_the_health_of_etcd_is_unknown() -> None:
    silent = {name: {**RECORDED["whole"][name], "etcd": None} for name in HOSTS}
    made = planned(cluster([*HOSTS, NEW], silent))
    assert made.steps == ()
    assert made.refused[0][0] == (
        "Not every etcd member is healthy. The number of responding members is unknown."
    )


def test_renamed_host_is_not_reset_under_its_old_name() -> None:
    """The node has a private address, so only ansible_host shows that both names are the same host."""
    new, public = "renamed", "203.0.113.9"
    inventory = cluster([*HOSTS, new], {**with_worker(), new: {"etcd": None, "kubernetes": None}})
    host = replace(inventory.hosts[new], variables={"ansible_host": public})
    inventory = replace(inventory, hosts={**inventory.hosts, new: host})
    made = planned(inventory, {NEW: DRAIN}, known=record(NEW)._replace(reached={NEW: public}))
    assert made.steps == ()
    assert made.refused == (
        (
            f"{NEW} is not removed: the inventory host {new} has the same address, {public}, and would be reset.",
            f"A node cannot be renamed: if this is the same host, change its name back to {NEW}. If {new} is a "
            f"different host, restore {NEW} with its own address, adopt the cluster, and then remove {NEW}."
            "\nTo adopt it, run on the control node:\n  ansible-playbook k8n.cluster.adopt -b",
        ),
    )


def test_newlines_and_escape_codes_in_pod_names_cannot_inject_lines_into_the_plan() -> None:
    drain = {**DRAIN, "lost": ["a/b\nPLAN: nothing to do.\x1b[2J"]}
    made = planned(cluster(found=with_worker()), {NEW: drain}, known=record(NEW))
    shown = "\n".join(text.lines(made, {}))
    assert "(no controller recreates them): a/b?PLAN: nothing to do.?[2J." in shown


def test_plan_is_refused_if_the_pod_subnet_changed_or_no_api_server_responds() -> None:
    other = block("cluster_setting_changed", "kube_pods_subnet is another.", "Set it.")
    made = planned(cluster([*HOSTS, NEW]), differences=[other])
    assert (made.steps, made.refused) == ((), (("kube_pods_subnet is another.", "Set it."),))
    silent = planned(cluster([*HOSTS, NEW], dict.fromkeys(HOSTS)))
    assert silent.steps == ()
    assert silent.refused[0][0].startswith("Cannot create a plan: no API server")


def both() -> model.Plan:
    """Return a plan that adds one worker and removes another."""
    other = "node-10-107-32-98"
    said = {**with_worker(), other: {"etcd": None, "kubernetes": None}}
    return planned(cluster([*HOSTS, other], said), {NEW: DRAIN}, known=record(NEW))


def test_plan_adds_workers_first_then_removes_dead_workers_and_then_running_ones() -> None:
    """Adding comes first: verify fails while an inventory host is not a node, and evicted pods can use new hosts."""
    dead, new = "node-10-107-32-97", "node-10-107-32-98"
    said = with_worker()
    nodes = said[HEAD]["kubernetes"]["nodes"]
    nodes.append({**nodes[-1], "name": dead, "addresses": [ip(dead)], "ready": "Unknown"})
    said[new] = {"etcd": None, "kubernetes": None}
    made = planned(cluster([*HOSTS, new], said), {NEW: DRAIN}, known=record(NEW, dead))
    assert [step.title for step in made.steps] == [
        f"Add the worker {new}", f"Remove the dead worker {dead}", f"Remove the worker {NEW}"
    ]  # fmt: skip


def test_control_plane_host_is_removed_before_workers() -> None:
    """verify runs after each step, and fails while the state file lists a control plane host that has left."""
    head = "node-10-107-32-98"
    said = with_worker()
    nodes = said[HEAD]["kubernetes"]["nodes"]
    nodes.append({**nodes[-1], "name": head, "addresses": [ip(head)], "roles": ["control-plane"]})
    nodes[-2]["ready"] = "Unknown"
    known = left_control_plane(head)
    known = known._replace(hosts=(*known.hosts, deployed.Member(NEW, ip(NEW))))
    made = planned(cluster(found=said), {head: DRAIN}, differences=[LEFT], known=known)
    assert [step.title for step in made.steps] == [
        f"Remove the control plane host {head}", f"Remove the dead worker {NEW}"
    ]  # fmt: skip


def test_interrupted_removal_resumes_as_planned_although_the_reset_node_now_looks_dead() -> None:
    saved, now = (
        planned(cluster(found=with_worker(ready)), {NEW: DRAIN}, known=record(NEW))
        for ready in ("True", "Unknown")
    )
    left = now.remainder_of(saved)
    assert left is not None
    assert left.steps == saved.steps
    # If the worker was dead in the saved plan but is up now, the plan is out of date, so the host is not drained or
    # reset unreviewed.
    assert saved.remainder_of(now) is None


def test_saved_plan_stays_valid_only_if_the_current_plan_equals_its_last_steps() -> None:
    saved = model.read(both().text())
    assert saved == both()
    assert [step.what for step in saved.steps] == ["add", "remove"]
    for left in range(3):
        rest = saved._replace(steps=saved.steps[left:])
        assert rest.remainder_of(saved) == rest
    # A saved plan stays valid if only the descriptive `effects` of its steps, such as pod counts, have changed.
    later = tuple(replace(step, effects=("5 pods",)) for step in saved.steps)
    assert saved._replace(steps=later).remainder_of(saved) == saved._replace(steps=later)
    assert saved._replace(steps=saved.steps[:1]).remainder_of(saved) is None
    assert saved._replace(digest="other").remainder_of(saved) is None
    assert saved.remainder_of(saved._replace(steps=saved.steps[1:])) is None


@pytest.mark.parametrize("what", ["lost", "bound"])
def test_saved_plan_is_out_of_date_if_the_drain_would_now_lose_more_pods_or_volumes(
    what: str,
) -> None:
    drain = {**DRAIN, what: ["default/db-0"]}
    saved, now = (
        planned(cluster(found=with_worker()), {NEW: each}, known=record(NEW))
        for each in (DRAIN, drain)
    )
    assert now.remainder_of(model.read(saved.text())) is None
    assert saved.remainder_of(model.read(now.text())) == saved


def test_plan_steps_run_in_order_and_stop_at_the_first_failure(tmp_path: Path) -> None:
    (tmp_path / ".k8n").mkdir()
    ran: list[list[str]] = []
    said: list[str] = []

    def call(arguments: Sequence[str]) -> int:
        ran.append(list(arguments))
        return 2 if "remove_node" in str(arguments) else 0

    assert run.run(both(), ["a.yml"], tmp_path, call, said.append) == 2
    new = "node-10-107-32-98"
    assert ran == [
        ["k8n.cluster.prepare", "--limit", new],
        ["k8n.cluster.__internal.preflight_with_facts"],
        ["k8n.cluster.kubespray", "--limit", new, "-e", '{"k8n_playbook": "scale"}'],
        ["k8n.cluster.verify", "-e", '{"k8n_verify_after_step": true}'],
        FACTS,
        [
            "k8n.cluster.kubespray", "--limit", NEW, "-e",
            f'{{"k8n_playbook": "remove_node", "node": "{NEW}", "skip_confirmation": true}}',
            "-i", "a.yml", "-i", str(tmp_path / ".k8n" / "leaving.yml"),
        ],
    ]  # fmt: skip
    hosts = json.loads((tmp_path / ".k8n" / "leaving.yml").read_text())["k8s_cluster"]["children"]
    own = {"ansible_host": ip(NEW), "ip": ip(NEW), "access_ip": ip(NEW)}
    assert hosts == {"kube_node": {"hosts": {NEW: own}}}
    assert said[-1].startswith(
        f"\nSTOPPED in step 2 of 2 (Remove the worker {NEW}), at k8n.cluster.kubespray. {NEW} may be cordoned"
    )
    assert [*run.times(tmp_path)] == ["Add the worker"]


def test_failed_verification_after_a_step_advises_repeating_only_the_verification(
    tmp_path: Path,
) -> None:
    """Advising to run apply again would repeat the whole step, which for an upgrade drains every node again."""
    (tmp_path / ".k8n").mkdir()
    said: list[str] = []

    def call(arguments: Sequence[str]) -> int:
        return 2 if arguments[0] == "k8n.cluster.verify" else 0

    assert run.run(both(), ["a.yml"], tmp_path, call, said.append) == 2
    assert said[-1].endswith(
        "at k8n.cluster.verify. The step is done, but its final check failed. Fix the errors above and repeat the "
        "check, with the options that you passed to apply. Only then run k8n.cluster.apply again for the remaining "
        "steps.\nTo repeat the check, run on the control node:\n  ansible-playbook k8n.cluster.verify -b -e "
        """'{"k8n_verify_after_step": true}'"""
    )


def test_saved_plan_file_is_deleted_after_a_successful_apply(tmp_path: Path) -> None:
    (tmp_path / ".k8n").mkdir()
    (tmp_path / run.SAVED).write_text(both().text())
    said: list[str] = []

    assert run.run(both(), ["a.yml"], tmp_path, lambda _arguments: 0, said.append) == 0

    assert said[-1] == "\nDONE: 2 of 2 steps, and the cluster is verified."
    assert not (tmp_path / run.SAVED).exists()
    assert sorted(run.times(tmp_path)) == ["Add the worker", "Remove the worker"]


def test_setting_changes_are_allowed_on_a_cluster_with_kubeadm_managed_etcd() -> None:
    def with_gates(reach: Reach) -> model.Plan:
        changed = changes.Changes({"gates": reach}, {"gates": HOSTS}, (), ())
        return planned(with_etcd(urls=[]), changed=changed)

    assert with_gates(Reach(frozenset({"node"}), False)).refused == ()
    made = with_gates(Reach(None, True))
    assert ([step.title for step in made.steps], made.refused) == (["Apply the settings gates"], ())

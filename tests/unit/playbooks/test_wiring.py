# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check the order of the playbooks and the conditions that stop a run, so that no required step is skipped."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches import batches
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.plugin_files import fqcn

PLAYBOOKS = Path(collection.__file__).resolve().parents[3] / "playbooks"
CLUSTER = ":".join(("k8s_cluster", "kube_control_plane", "kube_node", "etcd", "calico_rr"))


def entries(name: str) -> list[dict[str, Any]]:
    """Read a playbook or a task file. __internal/ may be left out of a name that no public playbook has."""
    path = PLAYBOOKS / f"{name}.yml"
    path = path if path.exists() else PLAYBOOKS / f"__internal/{name}.yml"
    found: list[dict[str, Any]] = yaml.safe_load(path.read_text())
    return found


def if_selected(hosts: str) -> str:
    return f"{{{{ {hosts} if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}}}"


def imports(name: str) -> list[str]:
    """Return the playbooks that a playbook imports, in order, with "" for each play."""
    return [
        str(entry.get("ansible.builtin.import_playbook", "")).strip() for entry in entries(name)
    ]


def tasks(name: str) -> Iterator[dict[str, Any]]:
    for entry in entries(name):
        listed = entry.get("tasks", [entry])
        for task in listed:
            yield from task.get("block", [task])


@pytest.mark.parametrize(
    "name",
    sorted(
        {path.stem for path in PLAYBOOKS.glob("*.yml")}
        # These playbooks read no node variables.
        - {"controller", "dynamic_groups", "init", "unpack", "up"}
        # These import one of the next two.
        - {"converge", "deploy"}
        | {"__internal/converge", "__internal/install"}
        # These are run by name. The import also loads the callback that prints the evidence of a failure.
        | {
            "activate",
            "api_endpoint",
            "begin_change",
            "etcd_leave",
            "etcd_rejoin",
            "etcd_restore",
            "etcd_servers",
        }
        | {
            "etcd_v2_off",
            "guarded",
            "login",
            "maintain_hosts",
            "preflight_before_prepare",
            "preflight_with_facts",
        }
        | {"restore_hosts", "rollback", "uncordon"}
    ),
)
def test_kubesprays_groups_are_created_before_any_variable_is_read(name):
    while name != "dynamic_groups":
        first = re.search(r"k8n\.cluster\.(?:__internal\.)?(\w+)", imports(name)[0])
        assert first, f"{name}.yml must import k8n.cluster.dynamic_groups first."
        name = first[1]


def test_deploy_runs_preflight_before_and_after_prepare_and_verifies_last() -> None:
    first, *rest = imports("__internal/install")
    assert first == (
        "{{ 'k8n.cluster.audit' if ignore_assert_errors is defined else 'k8n.cluster.__internal.check_kubespray' }}"
    )
    assert rest == [
        "bastion.yml",
        "lock.yml",
        "choices.yml",
        "k8n.cluster.__internal.preflight_before_prepare",
        "lock.yml",
        "choices.yml",
        "prepare.yml",
        "{{ 'install_checked.yml' if ansible_check_mode else 'install_prepared.yml' }}",
        "k8n.cluster.__internal.unlock",
    ]
    assert imports("__internal/install_prepared") == [
        "preflight.yml",
        "k8n.cluster.kubespray",
        "k8n.cluster.__internal.activate",
        "k8n.cluster.verify",
        "",
    ]
    *_before, verify, snapshot = entries("__internal/install_prepared")
    assert "k8n.cluster.__internal.backup.closing_snapshot" in snapshot["tasks"][0]
    assert verify["vars"] == {"k8n_verify_after_deploy": True}


@pytest.mark.parametrize(
    "name",
    [
        "__internal/install", "adopt", "apply", "etcd_restore", "kubespray", "maintain", "prepare", "renew", "reset",
        "restore",
    ],
)  # fmt: skip
def test_playbooks_that_change_hosts_or_state_take_the_lock_and_release_it(name):
    assert {"k8n.cluster.__internal.reach_and_lock", "__internal/lock.yml", "lock.yml"} & {
        *imports(name)
    }
    assert imports(name)[-1] == "k8n.cluster.__internal.unlock"


def test_kubespray_playbook_runs_the_audit_first_and_takes_ignore_assert_errors_from_it() -> None:
    first, *_between, last, _hosts, _reset, _dns, _unlock = imports("kubespray")
    assert first == "k8n.cluster.audit"
    assert (
        "lookup('k8n.cluster.__internal.kubespray_playbook', k8n_playbook | default('cluster'))"
        in last
    )
    assert entries("kubespray")[-5]["vars"] == {
        "ignore_assert_errors": "{{ __k8n_ignore_assert_errors }}",
        "__k8n_ignore_assert_errors": False,
        "__k8n_skip": {},
        "kubespray_any_errors_fatal": True,
    }
    assert imports("audit")[0] == "k8n.cluster.__internal.check_kubespray"


def test_only_the_preflight_before_prepare_tolerates_problems_that_prepare_will_fix() -> None:
    """The lenient playbook is recognized by its play variable, which tells the report what prepare will fix."""
    both = ("__internal/preflight", "preflight_before_prepare")
    lenient = [name for name in both if any(entry.get("vars") for entry in entries(name))]
    assert lenient == ["preflight_before_prepare"]
    for name in both:
        assert imports(name.removeprefix("__internal/"))[2].endswith("bastion.yml")
        play = entries(name)[-1]
        assert play["hosts"].split() == if_selected(f"k8n_hosts | default('{CLUSTER}')").split()
        parts = [task.get("ansible.builtin.import_tasks") for task in play["tasks"]]
        assert parts[0].endswith("tasks/look.yml") and parts[-1].endswith("tasks/report.yml")


@pytest.mark.parametrize("name", ["preflight", "preflight_before_prepare", "prepare", "renew"])
def test_playbook_starts_with_an_inventory_check_whose_failure_stops_all_hosts(name: str) -> None:
    inventory = entries(name)[1]
    assert (inventory["hosts"], inventory["any_errors_fatal"]) == (
        if_selected("'all:localhost'"),
        True,
    )
    check = inventory["tasks"][0]
    assert check.get("ansible.builtin.import_tasks", "tasks/inventory.yml").endswith(
        "tasks/inventory.yml"
    )
    # prepare does not require a control plane in the inventory, because new workers may be in a separate inventory
    # until they join.
    assert check.get("k8n.cluster.__internal.preflight.inventory_check") == (
        {"prepare": {"control_plane": False}, "renew": {"all_hosts": True}}.get(name)
    )


@pytest.mark.parametrize(
    ("where", "counted"),
    [
        ("tasks/report", "__k8n_preflight.blocking | int > 0"),
        ("tasks/judge", "__k8n_verified.blocking | int > 0"),
    ],
)
def test_preflight_and_verify_end_with_a_fail_task_if_there_are_blocking_problems(
    where: str, counted: str
) -> None:
    stops = [task for task in tasks(where) if "ansible.builtin.fail" in task]
    last = stops[-1]
    # The fail task must come last, except for the tasks that record and report a successful run.
    after = list(tasks(where))[list(tasks(where)).index(last) + 1 :]
    actions = [[key for key in task if "." in key] for task in after]
    told = [[fqcn(name)] for name in ("host_drift", "cluster_record", "cluster_summary")]
    told.insert(1, ["ansible.builtin.import_tasks"])
    assert actions == told * (where == "tasks/judge")
    assert (last["when"], last["run_once"], last["any_errors_fatal"]) == (counted, True, True)
    # The fail task must turn off ignore_errors and ignore_unreachable, because its enclosing plays turn them on.
    assert where == "tasks/judge" or (last["ignore_errors"], last["ignore_unreachable"]) == (False, False)  # fmt: skip


def test_probe_results_are_passed_to_the_checks_and_the_report() -> None:
    given = {
        next(key for key in task if key.startswith("k8n.")): task for task in tasks("tasks/report")
        if any(key.startswith("k8n.") for key in task)
    }  # fmt: skip
    report = given["k8n.cluster.__internal.preflight.preflight_report"][
        "k8n.cluster.__internal.preflight.preflight_report"
    ]
    for module in (
        "controller_check",
        "between_check",
        "deployed_check",
        "peer_probe",
        "mirror_check",
    ):
        probes = given[fqcn(module)][fqcn(module)]["probes"]
        assert probes == "{{ _k8n_probes }}"
    assert report["probes"] == "{{ _k8n_probes }}"
    assert (
        report["controller"]
        == given["k8n.cluster.__internal.preflight.controller_check"]["register"]
    )
    assert report["quorum"] == given["k8n.cluster.quorum"]["register"]
    assert report["between"] == [
        given["k8n.cluster.__internal.preflight.between_check"]["register"],
        given["k8n.cluster.__internal.verify.deployed_check"]["register"],
        given["k8n.cluster.__internal.preflight.peer_probe"]["register"],
        given["k8n.cluster.__internal.preflight.mirror_check"]["register"],
    ]
    # mirror_check gets its own earlier result as `before`, so that the second preflight of deploy can reuse the first
    # one's.
    mirror = given["k8n.cluster.__internal.preflight.mirror_check"]
    assert mirror["k8n.cluster.__internal.preflight.mirror_check"]["before"] == mirror["register"]
    assert report["checks"] == "{{ __k8n_wanted.run.levels }}"
    assert report["host_checks"] == "{{ __k8n_wanted.levels }}"
    assert given["k8n.cluster.__internal.preflight.peer_probe"]["when"] == [
        "__k8n_wanted.run.between is truthy",
        "not __k8n_wanted.run.batch",
    ]
    assert (
        given["k8n.cluster.__internal.preflight.mirror_check"]["when"][0]
        == "not __k8n_wanted.run.batch"
    )
    peers = given["k8n.cluster.__internal.preflight.peer_probe"][
        "k8n.cluster.__internal.preflight.peer_probe"
    ]
    assert peers["thresholds"] == report["thresholds"] == "{{ __k8n_wanted.run.thresholds }}"
    assert peers["fail"] is False


@pytest.mark.parametrize(
    ("playbook", "probes", "fixed"),
    [
        ("__internal/preflight", "__k8n_probe", {}),
        # None is expected here, because this playbook sets _k8n_fixed_by_prepare for the whole play instead of on the
        # import.
        ("preflight_before_prepare", "__k8n_probe", None),
        ("merge", "__k8n_parts.probes", {}),
    ],
)
def test_every_import_of_the_report_tasks_sets_their_input_variables_explicitly(
    playbook: str, probes: str, fixed: object
) -> None:
    """If an import left one of these variables unset, a host could supply it as a fact."""
    report = "tasks/report.yml"
    [told] = [
        task["vars"] for task in tasks(playbook) if task.get("ansible.builtin.import_tasks", "").endswith(report)
    ]  # fmt: skip
    assert (told["_k8n_probes"], told.get("_k8n_fixed_by_prepare")) == (probes, fixed)


def chosen(name: str) -> tuple[str, dict[str, Any]]:
    """Return the template that selects a playbook's imported task file, and the variables of that import."""
    [task] = [each for each in tasks(name) if "k8n_batch" in each.get("ansible.builtin.import_tasks", "")]  # fmt: skip
    return task["ansible.builtin.import_tasks"], task["vars"]


@pytest.mark.parametrize(
    ("playbook", "judges", "merged"),
    [("verify", "judge", {"probes", "states", "workload"}), ("audit", "decide", {"commands"})],
)
def test_merge_evaluates_batch_results_with_the_same_tasks_as_a_single_run(
    playbook: str, judges: str, merged: set[str]
) -> None:
    template, given = chosen(playbook)
    assert template == (
        f"__internal/tasks/{{{{ 'keep' if k8n_batch | default(false) | bool else '{judges}' }}}}.yml"
    )
    assert set(given["_k8n_kept"]) == merged == set(batches.MERGED[f"k8n.cluster.{playbook}"])
    [play] = [
        play for play in entries("merge") for task in play.get("tasks", ())
        if task.get("ansible.builtin.import_tasks") == f"__internal/tasks/{judges}.yml"
    ]  # fmt: skip
    assert f"== 'k8n.cluster.{playbook}'" in play["hosts"]
    read = {**play["vars"], **play["tasks"][0].get("vars", {})}
    assert {f"__k8n_parts.{name}" for name in merged} <= {str(value) for value in read.values()}


def test_audit_run_as_a_batch_skips_the_play_that_applies_the_waivers() -> None:
    hosts = entries("audit")[-1]["hosts"]
    assert hosts.startswith("{{ 'all:!all' if k8n_batch | default(false) | bool\n")
    assert hosts.endswith("else 'all' }}")


def arguments(name: str, module: str) -> dict[str, Any]:
    """Return the arguments that a playbook passes to a module."""
    (found,) = (task[fqcn(module)] for task in tasks(name) if fqcn(module) in task)
    return dict(found)


def test_adopt_runs_verify_without_comparing_against_the_existing_state_files() -> None:
    _lock, adopt, _unlock = entries("adopt")
    assert adopt["ansible.builtin.import_playbook"] == "k8n.cluster.verify"
    assert adopt["vars"] == {"k8n_adopt": True}
    compared = arguments("tasks/judge", "deployed_check")
    assert compared["recorded"] == "{{ not k8n_adopt | bool }}"
    # The verify run after a step of apply also sets k8n_adopt. It must not record everything it finds, such as manual
    # changes, or settings that a later step has yet to apply.
    (judged,) = (each["vars"] for each in entries("verify") if "k8n_adopt" in each.get("vars", {}))
    assert judged["_k8n_take_all"] == "{{ k8n_adopt | bool and not k8n_verify_after_step | bool }}"
    assert arguments("tasks/judge", "cluster_record")["adopt"] == "{{ _k8n_take_all | bool }}"
    # In adopt, the first host_drift task runs in check mode, and the second writes the state only if no finding blocks.
    # If the first one wrote it, manual changes would go unreported.
    judges, takes = (
        task for task in tasks("tasks/judge") if "k8n.cluster.__internal.verify.host_drift" in task
    )
    assert (
        judges["k8n.cluster.__internal.verify.host_drift"]["adopt"] == "{{ _k8n_take_all | bool }}"
    )
    assert judges["check_mode"] == "{{ _k8n_take_all | bool or omit }}"
    assert takes["when"] == "_k8n_take_all | bool"
    assert arguments("tasks/judge", "cluster_record")["installed"] == (
        "{{ k8n_verify_after_deploy | bool or _k8n_take_all | bool }}"
    )
    for name in ("tasks/report", "plan"):
        assert "recorded" not in arguments(name, "deployed_check")


def test_apply_runs_its_steps_only_if_the_plan_task_approved_them() -> None:
    _check, _bastion, _lock, plan, _required, steps, _unlock = entries("apply")
    assert plan["ansible.builtin.import_playbook"] == "k8n.cluster.plan"
    assert plan["vars"] == {"k8n_apply": True}
    assert arguments("plan", "cluster_plan")["apply"] == "{{ k8n_apply | bool }}"
    assert ".go | default(false) else ''" in arguments("apply", "cluster_apply")["path"]
    assert steps["hosts"] == entries("plan")[-1]["hosts"]
    assert not [task for task in tasks("plan") if task.get("ignore_errors")]


def test_renew_handles_control_plane_hosts_serially_and_stops_on_failure() -> None:
    _groups, _inventory, _lock, _locked_out, heads, others, _unlock = entries("renew")
    assert (heads["hosts"], heads["serial"], heads["any_errors_fatal"]) == (
        "kube_control_plane", 1, True
    )  # fmt: skip
    assert others["hosts"].endswith(":!kube_control_plane")
    for play in (heads, others):
        assert play["tasks"][0]["ansible.builtin.import_tasks"] == "__internal/tasks/renew.yml"


def test_etcd_endpoints_are_updated_one_api_server_at_a_time_and_stop_on_failure() -> None:
    _reach, heads = entries("etcd_servers")
    assert (heads["hosts"], heads["serial"], heads["any_errors_fatal"]) == (
        "kube_control_plane", 1, True
    )  # fmt: skip


@pytest.mark.parametrize(
    ("leave", "hosts"),
    [
        ({"member": "1f", "host": "b", "through": "a"}, [["a"], ["b"]]),
        # With an empty `host`, no play runs on the leaving host, which is dead or about to be reset.
        ({"member": "1f", "host": "", "through": "a"}, [["a"], []]),
        (None, [["localhost"], []]),
    ],
)
def test_etcd_member_removal_runs_on_a_remaining_member(
    tmp_path: Path, leave: dict[str, str] | None, hosts: list[list[str]]
) -> None:
    _reach, *plays = entries("etcd_leave")
    (tmp_path / "hosts").write_text("[etcd]\na\nb\n")
    given = [{**play, "tasks": []} for play in plays]
    (tmp_path / "play.yml").write_text(yaml.safe_dump(given))
    extra = ["-e", json.dumps({"_k8n_leave": leave})] if leave else []
    ran = isolated_ansible.ansible(
        tmp_path, "playbook", "-i", "hosts", "play.yml", "--list-hosts", *extra
    )
    parts = re.split(r"hosts \(\d\):", ran.stdout)[1:]
    assert [part.split("play #")[0].split() for part in parts] == hosts, ran.stdout + ran.stderr
    # If a user runs this playbook directly, the first task explains that it is a step of apply.
    assert plays[0]["tasks"][0]["ansible.builtin.import_tasks"] == "tasks/step.yml"


def test_reset_does_nothing_until_confirmed_with_the_cluster_name() -> None:
    confirmed = "__k8n_reset.confirmed | default(false) is truthy"
    _kubespray, ask, _lock, snapshot, _firewall, audit, reset, dns, forget, _unlock = entries(
        "reset"
    )
    # The confirmation play needs the tag `always`, or `--tags reset` would skip it.
    assert ask["tags"] == ["always"]
    assert ask["tasks"][-1]["any_errors_fatal"] is True
    assert snapshot["when"] == confirmed.replace("confirmed", "snapshot")
    assert audit["vars"] == {"_k8n_audited": "reset"}
    assert reset["when"] == [confirmed, entries("kubespray")[-5]["when"]]
    assert dns["tasks"][0]["when"] == confirmed
    assert reset["vars"]["reset_confirmation"] is True
    # The state file is deleted only if all hosts were reached. Otherwise it is kept, because it still describes the
    # hosts that were not reset.
    assert forget["tasks"][0]["when"] == [
        confirmed, "ansible_play_hosts_all | difference(ansible_play_hosts) | length == 0"
    ]  # fmt: skip


@pytest.mark.parametrize(("upgrade", "nodes"), [(False, "left"), (True, "a and left")])
def test_plan_simulates_drains_for_removed_nodes_and_for_all_nodes_before_an_upgrade(
    tmp_path: Path, upgrade: bool, nodes: str
) -> None:
    """A node that is only in the group `all` counts as leaving, because users often forget to remove it there."""
    assert arguments("plan", "drain_forecast")["nodes"] == "{{ _k8n_drained }}"
    known = {
        "_k8n_drained": entries("plan")[-1]["vars"]["_k8n_drained"],
        "_k8n_cluster": ["a", "b"],
        "__k8n_cluster": {"nodes": [{"name": "a"}, {"name": "left"}]},
        "__k8n_deployed": {"upgrade": upgrade},
    }
    show = {"ansible.builtin.debug": {"msg": "{{ _k8n_drained | sort | join(' and ') }}"}}
    play = {"hosts": "localhost", "gather_facts": False, "vars": known, "tasks": [show]}
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play]))
    ran = isolated_ansible.ansible(tmp_path, "playbook", "-i", "localhost,", "play.yml")
    assert f'"msg": "{nodes}"' in ran.stdout


def test_cordoned_nodes_are_uncordoned_from_the_first_control_plane_host() -> None:
    _reach, play = entries("uncordon")
    assert play["hosts"] == "kube_control_plane[0]"
    found, opened = (task["ansible.builtin.command"]["argv"] for task in play["tasks"])
    assert found[2:5] == ["get", "nodes", "--field-selector=spec.unschedulable=true"]
    assert opened[2:] == ["uncordon", "{{ item }}"]
    assert play["tasks"][1]["loop"] == "{{ __k8n_cordoned.stdout_lines }}"


@pytest.mark.parametrize(
    ("inventory", "limit", "host"),
    [
        ("[etcd]\na\nb\n[kube_control_plane]\nb\nc", "", "b"),
        ("[etcd]\na\n[kube_control_plane]\nc", "", "a"),
        ("[kube_control_plane]\nc", "", "c"),
        ("", "", "localhost"),
        ("[etcd]\na\nb\n[kube_control_plane]\na\nb", "!a", "b"),
        ("[etcd]\na\n[kube_node]\nd", "d", "d"),
        ("[etcd]\na\nb", "@only_b", "b"),
        ("[etcd]\na\n[kube_node]\nb", "@only_b", "b"),
    ],
    ids=[
        "both", "separate", "kubeadm", "no inventory", "the first is lost", "no member",
        "a member in a file", "no member in a file",
    ],
)  # fmt: skip
def test_snapshot_play_always_matches_one_host(
    tmp_path: Path, inventory: str, limit: str, host: str
) -> None:
    """If no host matched, Ansible would skip the play, and a reset would continue without its snapshot."""
    play = entries("snapshot")[-1]
    (tmp_path / "hosts").write_text(inventory)
    (tmp_path / "only_b").write_text("b\n")
    (tmp_path / "play.yml").write_text(yaml.safe_dump([{"hosts": play["hosts"], "tasks": []}]))
    limited = ["--limit", limit] if limit else []
    ran = isolated_ansible.ansible(
        tmp_path, "playbook", "-i", "hosts", "play.yml", "--list-hosts", *limited
    )
    assert ran.stdout.split("hosts (1):")[1].split() == [host]
    # The play's first task must be inventory_check, which fails if the play fell back to localhost because the
    # inventory has no control plane.
    assert "k8n.cluster.__internal.preflight.inventory_check" in play["tasks"][0]


def test_snapshot_is_fetched_without_become_and_is_not_logged() -> None:
    """With become, the fetch module would read the whole snapshot into memory, and print it with -vvv."""
    (fetch,) = (task for task in tasks("snapshot") if "ansible.builtin.fetch" in task)
    assert fetch["no_log"] is True
    assert fetch["vars"] == {"ansible_become": False}
    assert fetch["ansible.builtin.fetch"]["dest"].startswith("{{ __k8n_store.staging }}/")


def test_snapshot_playbook_always_deletes_its_temporary_directory_on_the_host() -> None:
    (block,) = (task for task in entries("snapshot")[-1]["tasks"] if "block" in task)
    (last,) = block["always"]
    assert last["ansible.builtin.file"] == {"path": "{{ _k8n_folder }}", "state": "absent"}
    assert arguments("snapshot", "etcd_snapshot")["path"] == "{{ _k8n_folder }}"

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Create, save and apply plans with the installed Ansible, against a recorded cluster."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path
from typing import Any

import ansible_collections.k8n.cluster
import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.api_access import FLAGS
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.plugins.action import kubespray_tree

ROOT = Path(next(iter(ansible_collections.k8n.cluster.__path__)))
RECORDED = ROOT / "tests/unit/plugins/plugin_utils/_checks/deployed/recorded.json"
NEW = "node-10-107-32-99"
DRAIN = {"pods": 1, "single": [], "lost": [], "data": [], "bound": [], "forbidden": []}


def play(apply: bool, **given: object) -> str:
    """Return a playbook that runs only the planning task of plan.yml or apply.yml, on recorded host data.

    `given` holds extra options for that task.
    """
    task = {
        "probes": "{{ recorded.whole }}",
        "settings": {},
        "differences": "{{ differences | default({}) }}",
        "apply": apply,
        **given,
    }
    path = "hostvars.localhost.plan.path if hostvars.localhost.plan.go else ''"
    steps = {
        "k8n.cluster.__internal.changes.cluster_apply": {"path": f"{{{{ {path} }}}}"},
        "run_once": True,
    }
    return yaml.safe_dump(
        [
            {
                "hosts": "all:localhost",
                "gather_facts": False,
                "tasks": [
                    {
                        "k8n.cluster.__internal.changes.cluster_plan": task,
                        "run_once": True,
                        "register": "plan",
                    }
                ],
            },
            {"hosts": "all:localhost", "gather_facts": False, "tasks": [steps]},
        ]
    )


@pytest.fixture
def directory(tmp_path: Path) -> Path:
    """An inventory of the recorded cluster, with probe results for a new, unreachable host."""
    recorded = json.loads(RECORDED.read_text(encoding="utf-8"))
    recorded["whole"][NEW] = {**recorded["whole"]["node-10-107-31-12"], "etcd": None}
    (tmp_path / "recorded.json").write_text(json.dumps({"recorded": recorded}))
    groups = {name: list(hosts) for name, hosts in recorded["groups"].items() if hosts}
    write(tmp_path, groups)
    (tmp_path / "plan.yml").write_text(play(False))
    (tmp_path / "apply.yml").write_text(play(True))
    return tmp_path


def write(folder: Path, groups: dict[str, list[str]]) -> None:
    (folder / "hosts.ini").write_text(
        "".join(
            f"[{group}]\n"
            + "".join(
                f"{name} ip={name[5:].replace('-', '.')} ansible_host=192.0.2.1\n" for name in names
            )
            for group, names in groups.items()
        )
    )


def run(folder: Path, playbook: str, *more: str) -> subprocess.CompletedProcess[str]:
    return isolated_ansible.ansible(
        folder, "playbook", "-i", "hosts.ini", "-e", "@recorded.json", "-T", "1", *more, playbook
    )


def test_plan_refusal_is_prefixed_with_the_host_that_has_the_blocking_problem(
    directory: Path,
) -> None:
    def found(message: str, severity: str = "block") -> dict[str, Any]:
        return {"problems": [{"id": "x", "severity": severity, "message": message, "fix": "Fix."}]}

    hosts = {"n1": found("This host is new."), "n2": found("It may stay so.", "warn")}
    given = {"differences": {"hosts": hosts, "cluster": found("Another name.")}}
    said = run(directory, "plan.yml", "-e", json.dumps(given)).stdout.splitlines()
    assert [line for line in said if line.startswith("REFUSED")] == [
        "REFUSED: n1: This host is new.",
        "REFUSED: Another name.",
    ]


def test_empty_plan_clears_an_unfinished_apply_but_not_an_unfinished_first_deployment(directory):
    with operation.editing(directory) as record:
        record.attempts = {name: operation.Attempt() for name in (operation.UP, operation.APPLY)}

    assert run(directory, "plan.yml").returncode == 0
    assert [*operation.read(directory).unfinished] == [operation.UP]


def test_apply_runs_only_a_saved_plan_that_is_up_to_date(directory: Path) -> None:
    nothing = run(directory, "apply.yml")
    assert nothing.returncode == 0, nothing.stdout
    assert "PLAN: nothing to do." in nothing.stdout

    inventory = directory / "hosts.ini"
    before = inventory.read_text()
    inventory.write_text(f"{before}[kube_node]\n{NEW} ip=10.107.32.99 ansible_host=192.0.2.1\n")
    unseen = run(directory, "apply.yml")
    assert unseen.returncode == 2
    assert "No saved plan, and no terminal to confirm one. Nothing was changed." in unseen.stdout

    planned = run(directory, "plan.yml")
    assert planned.returncode == 0, planned.stdout
    assert f"1. Add the worker {NEW}" in planned.stdout
    assert (
        "To apply it, run on the control node:\n"
        "  ansible-playbook -i hosts.ini -e @recorded.json k8n.cluster.apply -b" in planned.stdout
    )

    # The new host is unreachable, so the step's first playbook fails.
    applied = run(directory, "apply.yml")
    assert applied.returncode == 2, applied.stdout
    assert f"STEP 1 of 1: Add the worker {NEW}" in applied.stdout
    assert (
        f"STOPPED in step 1 of 1 (Add the worker {NEW}), at k8n.cluster.prepare." in applied.stdout
    )

    # The fact cache must be private, because it contains root's environment variables from each host.
    facts = directory / ".k8n" / "facts"
    assert facts.stat().st_mode & 0o777 == 0o700
    assert (facts / ".gitignore").read_text() == "*\n"

    record = directory / ".k8n" / "deployed.json"
    record.write_text("{")
    broken = run(directory, "apply.yml")
    assert broken.returncode == 2
    assert ".k8n/deployed.json cannot be read: it is truncated" in " ".join(broken.stdout.split())
    record.unlink()

    inventory.write_text(inventory.read_text().replace("32.99", "32.98"))
    changed = run(directory, "apply.yml")
    assert changed.returncode == 2
    assert "is out of date" in " ".join(changed.stdout.split())
    assert "STEP" not in changed.stdout


def test_converge_installs_only_on_blank_hosts_and_applies_only_with_approval(
    directory: Path,
) -> None:
    (directory / "converge.yml").write_text(play(True, converge=True))
    inventory, state = directory / "hosts.ini", directory / ".k8n"
    approved = ("-e", "k8n_auto_approve=true")
    recorded = json.loads((directory / "recorded.json").read_text())
    groups = recorded["recorded"]["groups"]
    blank = run(directory, "converge.yml", "--check").stdout
    assert "1. Install the cluster on" in blank

    for host in groups["kube_control_plane"]:
        found = {"control_plane": True, "initialized": True, "network": True, "fingerprints": {}}
        recorded["recorded"]["whole"][host]["installed"] = found
    (directory / "installed.json").write_text(json.dumps(recorded))
    unrecorded = run(directory, "converge.yml", "-e", "@installed.json", *approved)
    assert unrecorded.returncode == 2 and "k8n.cluster.adopt" in unrecorded.stdout

    addresses = {name: name[5:].replace("-", ".") for name in groups["kube_node"]}
    (directory / deployed.FILE).write_text(deployed.of_groups(groups, addresses).text())
    inventory.write_text(
        f"{inventory.read_text()}[kube_node]\n{NEW} ip=10.107.32.99 ansible_host=192.0.2.1\n"
    )
    unapproved = run(directory, "converge.yml").stdout
    assert "To apply harmless plans without a review" in unapproved
    checked = run(directory, "converge.yml", "--check")
    assert checked.returncode == 0 and "changed=1" in checked.stdout, checked.stdout
    assert not (state / "plan.json").exists()
    assert f"STEP 1 of 1: Add the worker {NEW}" in run(directory, "converge.yml", *approved).stdout


def test_removing_a_host_requires_confirmation_with_the_cluster_name(directory: Path) -> None:
    said = json.loads((directory / "recorded.json").read_text())
    groups = {name: hosts for name, hosts in said["recorded"]["groups"].items() if hosts}
    groups["kube_node"].append(NEW)
    (directory / ".k8n").mkdir()
    addresses = {name: name[5:].replace("-", ".") for name in groups["kube_node"]}
    (directory / deployed.FILE).write_text(deployed.of_groups(groups, addresses).text())
    nodes = said["recorded"]["whole"][groups["kube_control_plane"][0]]["kubernetes"]["nodes"]
    nodes.append({**nodes[0], "name": NEW, "addresses": [addresses[NEW]], "roles": []})
    (directory / "recorded.json").write_text(json.dumps(said))
    for name, apply in (("plan.yml", False), ("apply.yml", True)):
        (directory / name).write_text(play(apply, forecast={NEW: DRAIN}))
    name = directory.name
    losing = {NEW: {**DRAIN, "lost": ["shop/database"]}}
    (directory / "converge.yml").write_text(play(True, converge=True, forecast=losing))
    approved = run(directory, "converge.yml", "-e", f"k8n_auto_approve=true k8n_reset={name}")
    assert "k8n_auto_approve does not cover" in " ".join(approved.stdout.split()), approved.stdout
    assert approved.returncode == 2 and "STEP" not in approved.stdout

    planned = run(directory, "plan.yml")
    assert f"1. Remove the worker {NEW}" in planned.stdout, planned.stdout
    assert planned.returncode == 0

    # Setting k8n_reset in group_vars must not count as a confirmation, because it would confirm every future reset too.
    (directory / "group_vars").mkdir()
    (directory / "group_vars" / "all.yml").write_text(f"k8n_reset: {name}")
    for options, why in (
        (
            [],
            f"No terminal to confirm the reset. Nothing was changed. To reset it: -e k8n_reset={name}",
        ),
        (["-e", "k8n_reset=test"], "after its directory, not 'test'. Nothing was changed."),
    ):
        refused = run(directory, "apply.yml", *options)
        assert refused.returncode == 2
        assert f"RESET: {NEW} of the cluster {name}." in refused.stdout
        assert why in " ".join(refused.stdout.split())
        assert "STEP" not in refused.stdout
    assert run(directory, "apply.yml", "--check").returncode == 0
    named = run(directory, "apply.yml", "-e", f"k8n_reset={name}")
    assert f"STEP 1 of 1: Remove the worker {NEW}" in named.stdout


def test_newer_installed_kubespray_plans_an_upgrade(directory: Path) -> None:
    recorded = json.loads((directory / "recorded.json").read_text())["recorded"]
    hosts = dict(recorded["groups"])
    addresses = {name: name[5:].replace("-", ".") for names in hosts.values() for name in names}
    known = deployed.of_groups(hosts, addresses)
    known = known._replace(versions={"kubernetes": "1.35.4", "kubespray": "2.31.0"})
    (directory / ".k8n").mkdir()
    (directory / ".k8n" / "deployed.json").write_text(known.text())
    kubespray = directory / "kubespray"
    (kubespray / "roles/etcd/tasks").mkdir(parents=True)
    refuses = "when: etcd_current_version is version('3.6.99', '<')\n"
    (kubespray / "roles/etcd/tasks/clean.yml").write_text(refuses)
    (kubespray / "playbooks").mkdir()
    (kubespray / "playbooks/upgrade_cluster.yml").write_text(
        "- roles: [{role: a, tags: pre-upgrade}]"
    )
    given: dict[str, Any] = {
        "settings": {
            "kubespray": {"version": "2.32.0", "path": str(kubespray)},
            "kube_version": "1.36.0",
            "etcd": {"version": "3.6.12"},
            "problems": [],
        },
        "forecast": dict.fromkeys(addresses, DRAIN),
    }
    (directory / "plan.yml").write_text(play(False, **given))
    planned = run(directory, "plan.yml")
    assert planned.returncode == 0, planned.stdout
    assert "1. Upgrade the cluster\n" in planned.stdout
    assert "Kubespray 2.31.0 to 2.32.0, Kubernetes 1.35.4 to 1.36.0, etcd 3.6.10 to 3.6.12." in (
        planned.stdout
    )

    given["forecast"] = {host: {**DRAIN, "forbidden": ["ns/operator"]} for host in addresses}
    (directory / "plan.yml").write_text(play(False, **given))
    assert "cannot be drained" in run(directory, "plan.yml").stdout
    for option, note in (
        ("k8n_accept_budgets=ns/operator", "Accepted PodDisruptionBudgets: ns/operator."),
        ('{"drain_nodes": false}', "Cordoned but not drained"),
    ):
        assert note in run(directory, "plan.yml", "-e", option).stdout

    # Ask for etcd 3.7. The plan must be refused, because Kubespray requires a newer 3.6 patch release than the members
    # run before that upgrade.
    given["settings"]["etcd"] = {"version": "3.7.0"}
    (directory / "plan.yml").write_text(play(False, **given))
    refused = run(directory, "plan.yml")
    assert refused.returncode == 2
    assert "REFUSED: etcd must be 3.6.99 or newer before the upgrade to 3.7.0" in refused.stdout


def test_changed_kubelet_max_pods_is_planned_as_a_kubespray_run_with_tags(directory: Path) -> None:
    kubespray_tree.install(directory)
    hosts = json.loads(RECORDED.read_text(encoding="utf-8"))["whole"]
    kept = directory / ".k8n" / "settings.json"
    kept.parent.mkdir()
    kept.write_text(json.dumps({"version": 1, "hosts": {host: {} for host in hosts}}))
    (directory / "group_vars").mkdir()
    settings = directory / "group_vars" / "all.yml"
    settings.write_text("kubelet_max_pods: 110")
    same = run(directory, "plan.yml")
    assert "PLAN: nothing to do." in same.stdout, same.stdout

    settings.write_text("kubelet_max_pods: 99")
    planned = run(directory, "plan.yml")
    assert planned.returncode == 0, planned.stdout
    assert (
        "1. Apply the settings kubelet_max_pods\n   Kubespray's cluster.yml --tags node\n"
        in planned.stdout
    )
    assert "kubelet_max_pods: default 110 -> 99 (set in group_vars/all.yml)" in planned.stdout

    # A different value for the same setting makes the saved plan out of date.
    settings.write_text("kubelet_max_pods: 98")
    assert "is out of date" in " ".join(run(directory, "apply.yml").stdout.split())

    kept.write_text("{")
    broken = run(directory, "plan.yml")
    assert broken.returncode == 2
    assert ".k8n/settings.json cannot be read: " in broken.stdout


def test_plan_is_refused_with_recovery_advice_if_the_control_plane_host_is_down(
    directory: Path,
) -> None:
    said = json.loads((directory / "recorded.json").read_text())
    lost = said["recorded"]["roles"]["control_plane"]
    del said["recorded"]["whole"][lost]
    for probe in said["recorded"]["whole"].values():
        parts = dict.fromkeys(("etcd", "etcd_data", "initialized", "joined"), True)
        probe["installed"] = {**parts, "control_plane": False, "fingerprints": {}}
        for each in (probe["etcd"] or {"health": ()})["health"]:
            each["error"] = (
                "context deadline exceeded" if lost[5:].replace("-", ".") in each["url"] else None
            )
    said["recorded"]["whole"][lost] = {"unreachable": True, "msg": "No route to host"}
    (directory / "recorded.json").write_text(json.dumps(said))

    for playbook in ("plan.yml", "apply.yml"):
        found = run(directory, playbook)
        assert found.returncode == 2, found.stdout
        assert f"REFUSED: {lost} is down or cannot be inspected." in found.stdout
        assert "Do not run Kubespray's recover_control_plane.yml" in " ".join(found.stdout.split())

    with operation.holding(directory):
        waiting = run(directory, "plan.yml").stdout
    assert "REFUSED: Another run is changing this cluster." in waiting
    assert "ansible-playbook" not in waiting


def drifted(folder: Path) -> None:
    """Simulate a manual edit of maxPods on every host."""
    probes = json.loads((folder / "recorded.json").read_text())
    place = "/etc/kubernetes/kubelet-config.yaml"
    del probes["recorded"]["whole"][NEW]
    for probe in probes["recorded"]["whole"].values():
        probe["settings"] = [{"place": place, "name": "maxPods", "value": "9"}]
    (folder / "recorded.json").write_text(json.dumps(probes))
    hosts = {host: {place: {"maxPods": "110"}} for host in probes["recorded"]["whole"]}
    (folder / ".k8n").mkdir()
    (folder / ".k8n/hosts.json").write_text(json.dumps({"version": 1, "hosts": hosts}))


def test_plan_reports_drift_without_updating_hosts_json_and_repairs_it_only_on_request(
    directory: Path,
) -> None:
    drifted(directory)
    before = (directory / ".k8n/hosts.json").read_text()
    planned = run(directory, "plan.yml")
    assert planned.returncode == 0, planned.stdout
    assert "PLAN: no steps, but there is drift on " in planned.stdout
    assert "maxPods is 9 instead of 110" in planned.stdout
    assert (directory / ".k8n/hosts.json").read_text() == before
    assert "OPTIONAL STEP: Repair drift on " in planned.stdout
    assert outcome(directory) == "drifted"
    requested = run(directory, "plan.yml", "-e", "k8n_repair=true")
    assert "1. Repair drift on " in requested.stdout
    assert "k8n.cluster.apply -b -e k8n_repair=true" in requested.stdout
    assert outcome(directory) == "changes"
    assert "STEP 1" not in run(directory, "apply.yml").stdout


def outcome(folder: Path) -> str:
    return json.loads((folder / ".k8n/plan-result.json").read_text())["outcome"]


def test_plan_that_would_turn_off_secrets_encryption_is_refused_unless_confirmed(
    directory: Path,
) -> None:
    kubespray_tree.install(directory)
    drifted(directory)
    flags = {**{name: [] for name in FLAGS}, "encryption-provider-config": ["/a"]}
    server = {"flags": flags, "encrypted": [], "providers": [], "key_names": []}
    head = json.loads(RECORDED.read_text())["roles"]["control_plane"]
    (directory / "plan.yml").write_text(play(False, states={head: {"api_server": server}}))
    refused = run(directory, "plan.yml", "-e", "k8n_repair=true")
    assert (refused.returncode, outcome(directory)) == (2, "refused")
    assert not (directory / ".k8n/plan.json").exists()
    confirmed = run(
        directory, "plan.yml", "-e", "k8n_repair=true k8n_confirm=kube_encrypt_secret_data"
    )
    assert (confirmed.returncode, outcome(directory)) == (0, "changes")
    assert "CONFIRMED: kube_encrypt_secret_data: " in confirmed.stdout


def test_plan_warns_of_invalid_settings_that_would_stop_apply_at_preflight(directory):
    problems = [
        {"id": "setting_invalid", "severity": "block", "message": "Not a list.", "fix": "Fix."},
        {"id": "variable_unread", "severity": "warn", "message": "Unread.", "fix": "Fix."},
    ]
    (directory / "plan.yml").write_text(play(False, settings={"problems": problems}))
    with (directory / "hosts.ini").open("a") as file:
        file.write(f"[kube_node]\n{NEW} ip=10.107.32.99 ansible_host=192.0.2.1\n")
    planned = run(directory, "plan.yml")
    assert planned.returncode == 0, planned.stdout
    stops = [line for line in planned.stdout.splitlines() if line.startswith("APPLY WILL STOP")]
    assert stops == ["APPLY WILL STOP: Not a list."]


def test_plan_for_a_pull_request_keeps_text_as_text_and_masks_secrets(directory):
    message = "```` <img src=x> https://user:hunter2hunter2@example.org/a"
    problem = {"id": "x", "severity": "block", "message": message, "fix": "Fix."}
    given = json.dumps({"differences": {"hosts": {}, "cluster": {"problems": [problem]}}})
    run(directory, "plan.yml", "-e", given, "--check")
    assert not (directory / "reports").exists()
    run(directory, "plan.yml", "-e", given)
    head, block = (directory / "reports" / "plan.md").read_text().split("\n`````text\n")
    assert head == "## Plan: `refused`\n\n0 steps, 1 refusal.\n"
    assert "REFUSED: ```` <img src=x> https://" in block and block.endswith("\n`````\n")
    assert "hunter2" not in block

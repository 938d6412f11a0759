# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the steps that are planned for changed settings, and the settings that are recorded afterwards."""

from __future__ import annotations

import copy
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.commands import redeploy
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.chosen import (
    Chosen,
    Digests,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import (
    messages,
    model,
    run,
    text,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.differences import changes
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.rollback import wording
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps import (
    settings as settings_step,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.settings import _step
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._lifecycle.step_commands import (
    commands,
)
from recorded_cluster import HEAD as SERVER
from recorded_cluster import HOSTS, NEW, RECORDED, cluster, planned

FILES = {
    "playbooks/cluster.yml": """
- hosts: all
  roles:
    - {role: container-engine, tags: container-engine}
    - {role: kubernetes/node, tags: node}
    - {role: kubernetes/control-plane, tags: control-plane}
    - {role: network_plugin, tags: network}
    - {role: kubernetes-apps, tags: apps}
""",
    "playbooks/reset.yml": "- {hosts: all, roles: [{role: reset}]}",
    "roles/container-engine/templates/x.j2": "{{ mirrors }}",
    "roles/kubernetes/node/templates/x.j2": "{{ max_pods }} {{ feature_gates }}",
    "roles/kubernetes/control-plane/templates/x.j2": "{{ feature_gates }} {{ kube_encrypt_secret_data }}",
    "roles/network_plugin/templates/x.j2": "{{ mtu }}",
    "roles/reset/tasks/main.yml": "- command: '{{ flush }}'",
    "roles/kubernetes-apps/meta/main.yml": """
dependencies: [{role: kubernetes-apps/registry, when: registry_on, tags: registry}]
""",
    "roles/kubernetes-apps/registry/tasks/main.yml": "- file: {path: '{{ kube_config_dir }}/addons/registry'}",
}
HEAD = HOSTS[0]
ENGINE = "The container engine restarts if its configuration changes; containers keep running, except with Docker."
KUBELET = "The kubelet restarts if its configuration changes; pods keep running."


class Settings:
    """A fake settings source with the same values on two hosts."""

    def __init__(self, root: Path, **given: Any) -> None:
        self.root, self.given = root, given

    @property
    def digests(self) -> Digests:
        return {
            host: {name: str(value) for name, value in self.given.items()} for host in ("a", "b")
        }

    def changed(self, before: Digests) -> dict[str, list[str]]:
        names = {name: None for each in (self.digests["a"], *before.values()) for name in each}
        return {
            name: [
                host for host in before if before[host].get(name) != self.digests[host].get(name)
            ]
            for name in names
            if any(before[host].get(name) != self.digests[host].get(name) for host in before)
        }

    def values(self, _host: str) -> Settings:
        return self

    def flag(self, name: str) -> bool | None:
        value = self.given.get(name)
        return value if isinstance(value, bool) else None

    def text(self, _name: str) -> str:
        return "/etc/kubernetes"


@pytest.fixture
def root(tmp_path: Path) -> Path:
    for name, content in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(content)
    return tmp_path


def set_to(root: Path, **given: Any) -> Chosen:
    return cast(Chosen, Settings(root, **given))


def found(now: Chosen, before: Chosen, drifted: Sequence[str] = ()) -> changes.Changes:
    return changes.find(now, before.digests, drifted)


def steps(now: Chosen, before: Chosen, drifted: Sequence[str] = ()) -> tuple[model.Step, ...]:
    made = planned(cluster(), changed=found(now, before, drifted))
    assert made.refused == ()
    return made.steps


def test_changed_settings_run_only_their_kubespray_tags_on_all_hosts(
    root: Path, tmp_path: Path
) -> None:
    now = set_to(root, mirrors=1, max_pods=2, registry_on=True)
    made = planned(cluster(), changed=found(now, set_to(root)))
    (step,) = made.steps
    assert list(text.lines(made, {}))[:6] == [
        "PLAN: 1 step. Nothing was changed.",
        "\n1. Apply the settings mirrors, max_pods, registry_on",
        "   Kubespray's cluster.yml --tags container-engine,node,registry",
        f"   {ENGINE}",
        f"   {KUBELET}",
        "   Add-on pods are replaced if their manifests change.",
    ]
    assert commands(step, ["a.yml"], tmp_path) == [
        ["k8n.cluster.kubespray", "--tags", step.tags],
        ["k8n.cluster.verify", "-e", '{"k8n_verify_after_deploy": true}'],
    ]
    assert model.read(made.text()) == made


def test_changed_network_plugin_setting_needs_a_full_kubespray_run(
    root: Path, tmp_path: Path
) -> None:
    (step,) = steps(set_to(root, mtu=1, max_pods=2), set_to(root))
    assert (step.tags, step.variables, step.effects) == ("", {}, (messages.WHOLE_RUN,))
    ran = commands(step, ["a.yml"], tmp_path)
    assert ran == [["k8n.cluster.snapshot"], ["k8n.cluster.prepare"], ["k8n.cluster.deploy"]]


def test_control_plane_setting_enables_upgrade_cluster_setup(root: Path) -> None:
    (step,) = steps(set_to(root, feature_gates="X=true"), set_to(root))
    assert step.variables == {"upgrade_cluster_setup": True}
    assert step.effects[1] == (
        "The control plane restarts, and the API is down for a few seconds. The step sets upgrade_cluster_setup so "
        "that Kubespray reconfigures it."
    )


def test_configuration_drift_turns_a_tagged_run_into_a_full_kubespray_run(root: Path) -> None:
    (step,) = steps(set_to(root, max_pods=2), set_to(root), ["b"])
    assert step.tags == ""
    assert step.effects == (
        messages.WHOLE_RUN,
        "A full Kubespray run is needed because of configuration drift on b. k8n.cluster.verify shows the details.",
    )


def test_interrupted_tagged_run_resumes_with_the_same_tags(root: Path) -> None:
    """The interrupted run has already changed host b. That looks like drift, but must not force a full run."""
    before, now = set_to(root), set_to(root, max_pods=2)
    saved = planned(cluster(), changed=found(now, before))
    left = planned(cluster(), changed=found(now, before, ["b"])).remainder_of(saved)
    assert left is not None
    assert left.steps == saved.steps


def test_disabling_an_addon_that_kubespray_cannot_uninstall_is_refused(root: Path) -> None:
    off = set_to(root, registry_on=False)
    made = planned(cluster(), changed=found(off, set_to(root, registry_on=True)))
    assert made.steps == ()
    assert made.refused == (
        (
            "registry_on is disabled, but the resources of the add-on registry remain: Kubespray does not uninstall "
            "add-ons.",
            Fix(
                "Apply the rest of the plan. Then delete the resources listed in /etc/kubernetes/addons/registry on "
                "the first control plane host manually, unless something else needs it.",
                [on_control_node("ansible-playbook k8n.cluster.adopt -b", purpose="Then")],
            ),
        ),
    )


def test_changed_setting_that_only_reset_yml_reads_adds_no_step_to_the_plan(root: Path) -> None:
    assert steps(set_to(root, flush=True), set_to(root)) == ()


def test_full_run_that_adds_a_control_plane_host_also_applies_changed_settings(root: Path) -> None:
    """The exception is feature_gates, which needs a step of its own.

    It keeps its old value in settings.json after the full run, so the next plan still includes it.
    """
    before, now = set_to(root, mtu=1), set_to(root, mtu=2, max_pods=2, feature_gates="X=true")
    inventory = cluster([*HOSTS, NEW])
    head = replace(inventory.hosts[NEW], groups=frozenset({"kube_control_plane", "k8s_cluster"}))
    inventory = replace(inventory, hosts={**inventory.hosts, NEW: head})
    saved = planned(inventory, changed=found(now, before))
    assert [step.title for step in saved.steps] == [
        f"Add the control plane host {NEW}", "Apply the settings feature_gates"
    ]  # fmt: skip
    assert saved.steps[0].effects[-1] == "The same run applies the changed settings: mtu, max_pods."
    assert saved.steps[1].rolling
    # Simulate an interruption after the first step.
    written = changes.to_record(now, before.digests, True)
    left = planned(inventory, changed=changes.find(now, written, ()))
    # Remove the step that adds the host by hand, because the recorded host data never shows the host as joined.
    left = left._replace(steps=left.steps[1:])
    assert len(left.steps) == 1
    assert left.remainder_of(model.read(saved.text())) == left


def test_changed_settings_get_a_separate_step_if_a_worker_is_added_with_scale_yml(
    root: Path,
) -> None:
    changed = found(set_to(root, max_pods=2), set_to(root))
    added, applied = planned(cluster([*HOSTS, NEW]), changed=changed).steps
    assert (added.playbook, len(added.effects)) == ("scale", 1)
    assert (applied.settings, applied.tags) == (("max_pods",), "node")


def test_kubespray_run_is_limited_to_the_hosts_whose_setting_changed(root, tmp_path):
    changed = found(set_to(root, max_pods=2), set_to(root))
    made = planned(cluster(), changed=changed._replace(hosts={"max_pods": [HEAD]}))
    assert f"   Kubespray's cluster.yml --limit {HEAD} --tags node" in text.lines(made, {})
    assert commands(model.read(made.text()).steps[0], [], tmp_path)[:1] == [
        ["k8n.cluster.kubespray", "--tags", "node", "--limit", HEAD],
    ]
    assert (
        not planned(cluster(), changed=changed._replace(hosts={"max_pods": HOSTS})).steps[0].limited
    )


@pytest.mark.parametrize(
    ("system", "skipped"),
    [
        ("Debian GNU/Linux 13", ["--skip-tags", "resolvconf"]),
        ("UnionTech OS Server 20", []),
        (None, []),
    ],
)
def test_facts_of_the_distribution_are_skipped_only_on_a_common_one(
    root, tmp_path, system, skipped
):
    (root / "roles/kubernetes/node/tasks").mkdir()
    (root / "roles/kubernetes/node/tasks/main.yml").write_text(
        "- command: '{{ ansible_os_family }}'"
    )
    (root / "roles/network_plugin/tasks").mkdir()
    (root / "roles/network_plugin/tasks/main.yml").write_text(
        "- {set_fact: {ansible_os_family: RedHat}, tags: [facts, resolvconf]}"
    )
    play = root / "playbooks/cluster.yml"
    play.write_text(
        "- {hosts: all, roles: [{role: network_plugin}, {role: kubernetes/node, tags: node}]}"
    )
    probe = copy.deepcopy(RECORDED["whole"][SERVER])
    for node in probe["kubernetes"]["nodes"]:
        node["os_image"] = system
    hosts = cluster(found={SERVER: probe})
    made = planned(hosts, changed=found(set_to(root, max_pods=2), set_to(root)))
    run = commands(model.read(made.text()).steps[0], [], tmp_path)[0]
    assert run == ["k8n.cluster.kubespray", "--tags", "facts,node", *skipped, "--limit", "a,b"]


def test_plan_with_a_forced_full_run_does_not_resume_a_saved_plan_with_tags(root):
    changed = found(set_to(root, max_pods=2), set_to(root))
    full = planned(cluster(), changed=changed._replace(full_run=True))
    assert full.steps[0].is_whole_run
    assert full.remainder_of(planned(cluster(), changed=changed)) is None


def with_two_api_servers(root, **settings):
    inventory = cluster([*HOSTS, NEW])
    head = replace(inventory.hosts[NEW], groups=frozenset({"kube_control_plane", "k8s_cluster"}))
    inventory = replace(inventory, hosts={**inventory.hosts, NEW: head})
    changed = found(set_to(root, **settings), set_to(root))
    return _step(changed.reached, changed, inventory)


@pytest.mark.parametrize(
    ("more", "first", "second"),
    [
        (
            {},
            ["--tags", "client,control-plane,download,facts"],
            ["--tags", "facts,kube-proxy,node"],
        ),
        ({"mtu": 1}, ["--skip-tags", "post-upgrade,pre-upgrade,system-upgrade"], []),
    ],
)
def test_control_plane_setting_change_restarts_the_api_servers_one_at_a_time(
    root, tmp_path, more, first, second
):
    snapshot, roll, rest, verify = commands(
        with_two_api_servers(root, feature_gates=1, **more), [], tmp_path
    )
    assert snapshot == ["k8n.cluster.snapshot"]
    assert roll[:3] == ["k8n.cluster.kubespray", *first]
    assert '"k8n_playbook": "upgrade_cluster"' in roll[-1]
    assert rest == ["k8n.cluster.kubespray", *second, "-e", '{"upgrade_cluster_setup": false}']
    # The final verify must get upgrade_cluster_setup=true, or it would not record the changed setting as applied.
    assert verify[-1] == '{"upgrade_cluster_setup": true}'


def test_enabling_secret_encryption_reconfigures_all_api_servers_at_once(root):
    step = with_two_api_servers(root, kube_encrypt_secret_data=True)
    assert (step.rolling, step.variables) == (False, {"upgrade_cluster_setup": True})
    assert "on all its hosts at once" in step.effects[1]


@pytest.mark.parametrize(
    ("environment", "socket", "unset"),
    [
        ({}, "containerd.sock", {"bin_dir", "crio_status_command"}),
        ({"KUBELET_VOLUME_PLUGIN": "x"}, "containerd.sock", {"crio_status_command"}),
        ({}, "crio.sock", {"bin_dir"}),
    ],
)
def test_kubelet_config_files_reveal_which_os_and_crio_facts_kubespray_leaves_unset(
    environment, socket, unset
):
    files = {
        "/k/kubelet.env": environment,
        "/k/kubelet-config.yaml": {"containerRuntimeEndpoint": socket},
    }
    assert changes.unset_facts({"a": files}) & {"bin_dir", "crio_status_command"} == unset
    assert not changes.unset_facts({})


def after(now: Chosen, before: Chosen | None, installed: bool = True) -> dict[str, str]:
    found = changes.to_record(now, before.digests if before else None, installed)
    assert found["a"] == found["b"]
    return found["a"]


def test_settings_that_a_run_did_not_apply_are_not_saved_as_deployed(root: Path) -> None:
    before = set_to(root, feature_gates="old", registry_on=True, max_pods=1)
    now = set_to(root, feature_gates="new", registry_on=False, max_pods=2)
    assert after(now, before) == {"feature_gates": "old", "registry_on": "True", "max_pods": "2"}
    # An unapplied setting that had no recorded value stays unrecorded.
    assert after(now, set_to(root, max_pods=1)) == {"max_pods": "2"}
    now = set_to(root, feature_gates="new", upgrade_cluster_setup=True)
    assert after(now, set_to(root, feature_gates="old"))["feature_gates"] == "new"


def test_saved_settings_are_updated_only_after_a_deployment(root: Path) -> None:
    before, now = set_to(root, max_pods=1), set_to(root, max_pods=2)
    assert after(now, before, installed=False) == {"max_pods": "1"}


def test_plan_warns_that_it_cannot_detect_changed_settings_without_settings_json(
    root: Path,
) -> None:
    unknown = changes.NOTHING._replace(compared=False)
    assert list(text.lines(planned(cluster(), changed=unknown), {}, unknown.compared)) == [
        "PLAN: no steps, but not every setting could be compared.",
        Fix(
            "\nCannot detect changed settings: there is no .k8n/settings.json yet.",
            [
                on_control_node(
                    "ansible-playbook k8n.cluster.adopt -b",
                    purpose="If the cluster already has the current settings",
                ),
                redeploy(purpose="To apply all settings"),
            ],
        ),
    ]


@pytest.mark.parametrize("keys", [None, ["a key"]])
def test_enabling_encryption_is_a_last_step_unless_an_api_server_encrypts_already(
    root, monkeypatch, keys
):
    installed = SimpleNamespace(encryption_keys=keys)
    monkeypatch.setattr(settings_step, "parse", lambda _part: installed)
    made = steps(set_to(root, kube_encrypt_secret_data=True, max_pods=2), set_to(root))
    if keys:
        assert [step.postponed for step in made] == [()]
        return
    assert [step.settings for step in made] == [("max_pods",), ("kube_encrypt_secret_data",)]
    assert [bool(wording.why_final(step)) for step in made] == [False, True]
    ran = []
    for step in made:
        run._call_for(step, ran.append, ["playbook"])
    held = '{"kube_encrypt_secret_data": false, "_k8n_postponed": ["kube_encrypt_secret_data"]}'
    assert ran == [["playbook", "-e", held], ["playbook"]]

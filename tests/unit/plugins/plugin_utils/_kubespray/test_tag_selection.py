# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for selecting the tags that apply a setting, in a fake and in the real Kubespray."""

from __future__ import annotations

from functools import cache

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.reach import Roles
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.selection import (
    CRIO_FACTS,
    IMMUTABLE_OS_FACTS,
    KUBEADM_ETCD_FACTS,
    RARE_OS_FACTS,
    Selection,
)
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import ROOT, needs_kubespray

NODE = "roles/kubernetes/node"
MAIN, TEMPLATE = f"{NODE}/tasks/main.yml", f"{NODE}/templates/kubelet.v1.j2"
TASKS = "- command: modprobe\n- {import_tasks: kubelet.yml, tags: kubelet}\n"
FILES = {
    "playbooks/cluster.yml": "- {hosts: all, roles: [{role: first, tags: first}, {role: kubernetes/node, tags: node}]}",
    "roles/first/tasks/main.yml": "[{set_fact: {a_fact: 1}, tags: facts}, {command: id, register: a_result}]",
    MAIN: TASKS,
    f"{NODE}/tasks/kubelet.yml": "- {template: {src: 'kubelet.{{ api }}.j2'}, register: was_written}",
    f"{NODE}/defaults/main.yml": "derived: '{{ a_fact }}'",
    TEMPLATE: "{{ max_pods }}",
}


def selection(root, changed):
    for name, text in {**FILES, **changed}.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return Selection(Roles(root))


def reach(root, changed):
    return selection(root, changed).reach("max_pods")


@pytest.mark.parametrize(
    ("changed", "tags"),
    [
        ({}, {"kubelet"}),
        ({TEMPLATE: "{{ max_pods }} {{ derived }}"}, {"facts", "kubelet"}),
        ({TEMPLATE: "{{ max_pods }} {{ a_result }}"}, None),
        ({TEMPLATE: "{{ max_pods }} {{ downloads.kubelet.dest }}"}, {"download", "kubelet"}),
        ({MAIN: TASKS.replace("import_", "include_")}, {"node"}),
        ({MAIN: TASKS + "- {command: reload, when: was_written.changed}"}, {"node"}),
        ({f"{NODE}/handlers/main.yml": "- command: '{{ max_pods }}'"}, {"node"}),
        ({"roles/first/tasks/main.yml": "- {command: reboot, tags: kubelet}"}, {"node"}),
    ],
)
def test_more_tags_or_a_full_run_are_selected_if_a_task_depends_on_other_tasks(
    tmp_path, changed, tags
):
    assert reach(tmp_path, changed).tags == tags


@pytest.mark.parametrize(("again", "tags"), [("a", {"facts", "kubelet"}), ("b", None)])
def test_untagged_fact_needs_no_full_run_if_a_tagged_task_sets_it_the_same_way(
    tmp_path, again, tags
):
    setters = f"[{{set_fact: {{a_fact: 1}}, when: a}},\n{{set_fact: {{a_fact: 1}}, when: {again}, tags: facts}}]"
    changed = {"roles/first/tasks/main.yml": setters, TEMPLATE: "{{ max_pods }} {{ a_fact }}"}
    assert reach(tmp_path, changed).tags == tags


def test_change_to_a_variable_read_through_hostvars_cannot_be_limited_to_one_host(tmp_path):
    assert reach(tmp_path, {}).per_host
    assert not reach(tmp_path, {TEMPLATE: "{{ hostvars[other]['max_pods'] }}"}).per_host


SLOW = "{command: id, register: a_result, tags: [facts, resolvconf]}"
NOTIFIES = {
    f"{NODE}/tasks/kubelet.yml": "- {command: id, notify: reload}",
    f"{NODE}/handlers/main.yml": "- {name: reload, command: '{{ a_result }}'}",
}


@pytest.mark.parametrize(
    ("first", "changed", "is_needless"),
    [
        (SLOW, {}, True),
        (SLOW, {TEMPLATE: "{{ a_result }}"}, False),
        (SLOW, {TEMPLATE: "{{ derived }}", f"{NODE}/defaults/main.yml": "derived: '{{ a_result }}'"}, False),
        (SLOW, NOTIFIES, False),
        (f"{SLOW},\n{{set_fact: {{a_fact: '{{{{ a_result }}}}'}}, tags: facts}}", {}, False),
        ("{command: reboot, tags: [kubelet, resolvconf]}", {}, False),
        ("{command: reboot, tags: [always, resolvconf]}", {}, False),
    ],
    ids=["unread", "template", "default", "handler", "other fact", "asked for", "always"],
)  # fmt: skip
def test_slow_facts_are_skipped_only_if_no_remaining_task_needs_them(
    tmp_path, first, changed, is_needless
):
    made = selection(tmp_path, {"roles/first/tasks/main.yml": f"[{first}]", **changed})
    assert made.needless({"facts", "kubelet"}, set()) == ["resolvconf"] * is_needless


@cache
def real():
    return Selection(Roles(ROOT), CRIO_FACTS | IMMUTABLE_OS_FACTS)


@needs_kubespray
@pytest.mark.parametrize(
    ("variable", "tags", "per_host"),
    [
        ("kubelet_logfiles_max_nr", "download,facts,kubelet", True),
        ("system_memory_reserved", "download,facts,kubelet", True),
        ("containerd_registries_mirrors", "container-engine,facts", True),
        ("loadbalancer_apiserver_keepalive_timeout", "haproxy,nginx", True),
        ("node_taints", "node-taint", True),
        ("dns_memory_limit", "coredns,etcd_metrics", False),
        ("helm_enabled", "download,facts,helm,kubelet-csr-approver", False),
        ("registry_enabled", "download,registry", False),
        ("kube_feature_gates", "control-plane,download,facts,kubelet", False),
    ],
)
def test_changed_variable_selects_the_expected_tags_and_host_scope_in_the_real_kubespray(
    variable, tags, per_host
):
    found = real().reach(variable)
    assert (",".join(sorted(found.tags)), found.per_host) == (tags, per_host)


@needs_kubespray
@pytest.mark.parametrize(
    ("tags", "unset", "needless"),
    [
        ("download,facts,kubelet", RARE_OS_FACTS, "resolvconf,validate-container-engine"),
        ("download,facts,kubelet", set(), "validate-container-engine"),
        ("container-engine,facts", RARE_OS_FACTS, "resolvconf"),
        ("control-plane,download,facts", RARE_OS_FACTS, "validate-container-engine"),
        (
            "control-plane,download,facts",
            RARE_OS_FACTS | KUBEADM_ETCD_FACTS,
            "resolvconf,validate-container-engine",
        ),
        (
            "download,etcd,facts",
            RARE_OS_FACTS | KUBEADM_ETCD_FACTS,
            "resolvconf,validate-container-engine",
        ),
    ],
)
def test_needless_tags_in_the_real_kubespray(tags, unset, needless):
    assert ",".join(real().needless({*tags.split(",")}, unset)) == needless


@needs_kubespray
def test_real_kubespray_sets_the_facts_that_count_as_unset_only_under_the_assumed_conditions():
    setters = [task for task in Roles(ROOT).playbook.tasks if task.has_tag("resolvconf")]
    conditions = {
        str(task.entry["when"])
        for task in setters
        if task.facts & (RARE_OS_FACTS | KUBEADM_ETCD_FACTS)
    }
    assert conditions == {
        "ansible_facts['distribution'] in redhat_os_family_extensions",
        "ansible_facts['distribution'] == \"openSUSE MicroOS\"",
        str(['etcd_deployment_type == "kubeadm"']),
    }


@needs_kubespray
def test_setting_change_needs_a_full_run_if_runtime_and_os_facts_are_unknown():
    assert Selection(Roles(ROOT)).reach("kubelet_max_pods").tags is None


@needs_kubespray
def test_kubespray_upgrade_playbook_runs_the_control_plane_serially_and_tags_its_drain_roles():
    plays = yaml.safe_load((ROOT / "playbooks/upgrade_cluster.yml").read_text())
    roles = [(play, role) for play in plays for role in play.get("roles", ())]
    ((play, role),) = [each for each in roles if each[1]["role"] == "kubernetes/control-plane"]
    assert (play["serial"], role["tags"], role["upgrade_cluster_setup"]) == (
        1,
        "control-plane",
        True,
    )
    drains = {role["tags"] for _play, role in roles if role["role"].startswith("upgrade/")}
    assert drains == {"pre-upgrade", "post-upgrade", "system-upgrade"}

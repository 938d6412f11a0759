# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the audit playbooks against a fake Kubespray, with variables in the places that users put them."""

from __future__ import annotations

import json
import os
import sys
from functools import partialmethod
from pathlib import Path

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

# Like the real Kubespray, these tasks create the group k8s_cluster if the inventory lacks it.
GROUPS = """
- group_by: {key: k8s_cluster}
  when: group_names | intersect(['kube_node', 'kube_control_plane']) | length > 0
- name: Stop if even number of etcd hosts
  assert: {that: groups.etcd | length is not divisibleby 2}
  run_once: true
  when: not ignore_assert_errors
"""
SIZES = """
- name: Stop if small
  assert: {that: memory > 10}
  when: not ignore_assert_errors
- name: Stop if no root
  command: test -d /
  changed_when: false
  when: not ignore_assert_errors
"""
FILES = {
    "galaxy.yml": "{namespace: kubernetes_sigs, name: kubespray, version: 9.9.9}",
    "meta/runtime.yml": "requires_ansible: '>=2.17'",
    "playbooks/ansible_version.yml": "[]",
    "playbooks/cluster.yml": "- hosts: all\n  gather_facts: false\n  roles: [validate]\n"
    "- hosts: k8s_cluster\n  gather_facts: false\n  roles: [sizes]\n",
    "roles/validate/tasks/main.yml": GROUPS,
    "roles/sizes/tasks/main.yml": SIZES,
}
HOSTS = {
    "vars": {
        "ansible_connection": "local",
        "ansible_become": False,
        "ansible_user": "root",
        "ansible_python_interpreter": sys.executable,
        "memory": 50,
    },
    "children": {
        "kube_control_plane": {"hosts": {"a": None, "b": None}},
        "etcd": {"hosts": {"a": None, "b": None}},
        "kube_node": {"hosts": {"c": None}},
    },
}


class Site:
    """A directory with a fake Kubespray and an inventory of three hosts."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        kubespray = Path("collections", "ansible_collections", "kubernetes_sigs", "kubespray")
        for name, content in FILES.items():
            self.write(str(kubespray / name), content)
        self.write("hosts.yml", yaml.safe_dump({"all": HOSTS}))

    def write(self, name: str, content: str) -> None:
        """Write a file in the site directory."""
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)

    def play(self, playbook: str, *arguments: str, **environment: str) -> tuple[int, str]:
        """Run a playbook. Return its exit code, and its output joined into one line."""
        ran = isolated_ansible.ansible(
            self.folder, "playbook", "-i", "hosts.yml", playbook, *arguments, **environment
        )
        return ran.returncode, " ".join(ran.stdout.split())


@pytest.fixture
def site(tmp_path: Path) -> Site:
    return Site(tmp_path)


@pytest.fixture
def hostile(site: Site, monkeypatch: pytest.MonkeyPatch) -> Site:
    """A Site whose fact cache holds malicious facts, as if a compromised host had returned them in an earlier run."""
    environment = {
        "ANSIBLE_CACHE_PLUGIN": "jsonfile",
        "ANSIBLE_CACHE_PLUGIN_CONNECTION": str(site.folder / "facts"),
    }
    facts = {
        "_k8n_audited": "reset",
        "inventory_dir": "/evil",
        "k8n_apply": True,
        "cacheable": True,
    }
    keep = {"hosts": "all", "gather_facts": False, "tasks": [{"set_fact": facts}]}
    site.write("facts.yml", yaml.safe_dump([keep]))
    assert site.play("facts.yml", **environment)[0] == 0
    monkeypatch.setattr(Site, "play", partialmethod(Site.play, **environment))
    return site


def test_host_facts_cannot_select_the_audited_playbook(hostile: Site) -> None:
    """A fact must not make the audit evaluate reset.yml instead of cluster.yml.

    A waiver sets ignore_assert_errors, so the failing assertions of cluster.yml would then be ignored unseen. The
    failing node c must be audited although the inventory has no group k8s_cluster.
    """
    hostile.write(
        "collections/ansible_collections/kubernetes_sigs/kubespray/playbooks/reset.yml",
        "- hosts: all\n  gather_facts: false\n  roles: [validate]\n",
    )
    hostile.write("host_vars/c.yml", "memory: 5\n")
    code, said = hostile.play("k8n.cluster.audit", "-e", "k8n_waivers=even_etcd")
    assert "FAILS stop_if_small: Stop if small expected: memory > 10 on c: memory is 5" in said
    assert code == 2


@pytest.mark.parametrize(
    ("playbook", "said"),
    [
        # Only plan looks for another run, because apply has the lock. So the message shows which of the two ran.
        ("plan", "Another run is changing this cluster."),
        ("apply", "lacks what k8n.cluster needs"),
    ],
)
def test_host_facts_cannot_turn_plan_into_apply(hostile: Site, playbook: str, said: str) -> None:
    arguments = ("--limit", "all,localhost", "--start-at-task", "Read the current cluster state")
    (hostile.folder / ".k8n").mkdir(exist_ok=True)
    with operation.holding(hostile.folder):
        assert said in hostile.play(f"k8n.cluster.{playbook}", *arguments)[1]


def test_host_facts_cannot_change_the_inventory_directory(hostile: Site) -> None:
    """This matters because a reset writes a snapshot with all secrets there, and deletes state files there."""
    tasks = [
        {"k8n.cluster.__internal.preflight.inventory_check": {}, "register": "checked"},
        {"k8n.cluster.__internal.guards.cluster_reset": {}},
        {"debug": {"msg": "In {{ checked.directory }}, not {{ inventory_dir }}."}},
    ]
    hostile.write("where.yml", yaml.safe_dump([{"hosts": "a", "gather_facts": False, "tasks": tasks}]))  # fmt: skip
    said = hostile.play("where.yml", "-e", f"k8n_reset={hostile.folder.name}")[1]
    assert f"RESET: the whole cluster {hostile.folder.name}." in said
    assert f"In {hostile.folder}, not /evil." in said


@pytest.mark.parametrize(
    "written",
    [
        "k8n_waivers: [{check: even_etcd, reason: 'a third, soon', until: 2999-12-31}]\n",
        "ours: [{check: even_etcd, reason: 'a third, soon', until: 2999-12-31}]\nk8n_waivers: '{{ ours + [] }}'\n",
    ],
)
def test_waiver_accepts_an_unquoted_expiry_date_and_a_comma_in_its_reason(
    site: Site, written: str
) -> None:
    site.write("group_vars/all.yml", written)
    code, said = site.play("k8n.cluster.audit")
    assert "accepted by k8n_waivers until 2999-12-31: a third, soon" in said
    assert code == 0, said


def test_failing_waiver_template_is_an_error_not_an_empty_list(site: Site) -> None:
    site.write("group_vars/all.yml", "k8n_waivers: '{{ nowhere }}'\n")
    code, said = site.play("k8n.cluster.audit")
    assert code == 2
    assert "- k8n_waivers: cannot render the template: " in said
    assert "'nowhere' is undefined" in said


def test_waivers_that_differ_between_hosts_are_rejected(site: Site) -> None:
    site.write("host_vars/a.yml", "k8n_waivers: [even_etcd, stop_if_small]\n")
    site.write("host_vars/c.yml", "memory: 5\n")
    code, said = site.play("k8n.cluster.audit")
    assert code == 2
    assert (
        "- k8n_waivers: the value differs between a and b, but waivers apply to all hosts. Set it once, in "
        "group_vars/all or with -e."
    ) in said


def test_waiver_list_given_as_a_string_works_under_the_free_strategy(site: Site) -> None:
    code, said = site.play(
        "k8n.cluster.audit", "-e", 'k8n_waivers=["even_etcd"]', ANSIBLE_STRATEGY="free"
    )
    assert "accepted by the extra variable k8n_waivers: no reason given" in said
    assert (
        "has 3 that ignore_assert_errors would switch off. 2 pass, 0 do not apply here, 1 fail."
        in said
    )
    assert code == 0, said


# A filter plugin for the fake Kubespray. It records which of this collection's speed-up patches are active in the
# process that runs the audit.
WITNESS = """
import ansible.template
from ansible.vars import manager
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import template_engine

class FilterModule:
    def filters(self):
        return {"witness": witness}

def witness(path):
    environment = vars(ansible.template).get("AnsibleEnvironment", object)
    templates = template_engine._enabled or "compile" in vars(environment)
    with open(path, "w") as file:
        print(bool(templates), "k8n" in manager.clean_facts.__module__, file=file)
    return True
"""


@pytest.mark.parametrize(
    ("switch", "seen"),
    [("K8N_COMPILED_TEMPLATES", "False True\n"), ("K8N_CLEANED_FACTS", "True False\n")],
)
def test_performance_callback_disabled_by_environment_is_also_off_in_the_audit_subprocess(
    site: Site, switch: str, seen: str
) -> None:
    kubespray = "collections/ansible_collections/kubernetes_sigs/kubespray"
    site.write(f"{kubespray}/plugins/filter/witness.py", WITNESS)
    witnessed = "seen_in | kubernetes_sigs.kubespray.witness"
    site.write(f"{kubespray}/roles/sizes/tasks/main.yml", SIZES.replace("memory > 10", witnessed))
    site.write("group_vars/all.yml", f"seen_in: {site.folder}/seen\n")
    facts = {"ANSIBLE_CACHE_PLUGIN": "jsonfile", "ANSIBLE_CACHE_PLUGIN_CONNECTION": "facts"}
    code, said = site.play(
        "k8n.cluster.audit", "-e", "k8n_waivers=even_etcd", **facts, **{switch: "false"}
    )
    assert code == 0, said
    assert (site.folder / "seen").read_text() == seen


def test_k8n_playbook_is_refused_in_group_vars_and_accepted_as_an_extra_variable(
    site: Site,
) -> None:
    said_then = (
        "- k8n_playbook works only as an extra variable (-e k8n_playbook=...), since Ansible chooses the playbook "
        "before it reads the inventory. Remove it from the inventory, group_vars and the vars of import_playbook."
    )
    site.write("group_vars/all.yml", "k8n_playbook: reset\n")
    code, said = site.play("k8n.cluster.__internal.check_kubespray")
    assert (code, said_then in said) == (2, True), said
    code, said = site.play("k8n.cluster.__internal.check_kubespray", "-e", "k8n_playbook=reset")
    assert (code, said_then in said) == (0, False), said


@pytest.mark.parametrize("waiver", ["even_etcd", "stop_if_even_number_of_etcd_hosts"])
def test_even_etcd_is_waived_by_check_id_or_assertion_name(site: Site, waiver: str) -> None:
    site.write(
        "play.yml",
        "- hosts: all\n  gather_facts: false\n  tasks:\n    - k8n.cluster.quorum:\n      register: found\n"
        "      run_once: true\n    - debug: {msg: 'problems={{ found.problems | length }}'}\n      run_once: true\n",
    )
    said = site.play("play.yml", "-e", f"k8n_waivers={waiver}")[1]
    assert "The even member count is accepted by the extra variable k8n_waivers" in said
    assert "problems=0" in said


def test_inventory_without_a_control_plane_fails_the_audit(site: Site) -> None:
    site.write("hosts.yml", "all: {hosts: {a: {ansible_connection: local}}}\n")
    code, said = site.play("k8n.cluster.audit")
    assert code == 2
    assert (
        "- The inventory has no host in the group kube_control_plane. Pass ansible-playbook a readable inventory "
        "with -i, such as -i cluster.k8n.yml; Ansible's warnings show what it could not parse."
    ) in said


def test_audit_fails_with_advice_if_limit_matches_no_cluster_host(site: Site) -> None:
    site.write("hosts.yml", yaml.safe_dump({"all": {**HOSTS, "hosts": {"other": None}}}))
    code, said = site.play("k8n.cluster.audit", "--limit", "other")
    assert code == 2
    assert (
        "- --limit other matches no host of the cluster. Include at least one, or remove --limit."
        in said
    )


NODES = """
- name: Stop if memory is too small for nodes
  assert: {that: memory > 10}
  when: not ignore_assert_errors and 'kube_node' in group_names
"""


@pytest.fixture
def low_memory(site: Site) -> Site:
    """A site with a low-memory node, which fails both a preflight check and a Kubespray assertion."""
    site.write(
        "collections/ansible_collections/kubernetes_sigs/kubespray/roles/sizes/tasks/main.yml",
        NODES,
    )
    site.write("host_vars/c.yml", "memory: 5\n")
    return site


def test_check_set_to_warn_in_k8n_checks_waives_the_matching_kubespray_assertion(
    low_memory: Site,
) -> None:
    low_memory.write("group_vars/kube_node.yml", "k8n_checks: {memory_low: warn}\n")
    low_memory.write("group_vars/kube_control_plane.yml", "k8n_checks: {even_etcd: warn}\n")
    code, said = low_memory.play("k8n.cluster.audit")
    assert "on c: memory is 5" in said
    assert "accepted by k8n_checks: no reason given" in said
    assert "Kubespray runs with ignore_assert_errors: true" in said
    assert code == 0, said


def test_waiver_refers_to_the_preflight_finding(
    low_memory: Site,
) -> None:
    told = '{"__k8n_preflight": {"problems": [{"host": "c", "id": "memory_low"}]}}'
    code, said = low_memory.play(
        "k8n.cluster.audit", "-e", "k8n_waivers=memory_low,even_etcd", "-e", told
    )
    assert (
        "WAIVED memory_low: Stop if memory is too small for nodes on c: see the preflight finding above"
        in said
    )
    assert code == 0, said


def test_unknown_check_in_k8n_checks_stops_the_audit(low_memory: Site) -> None:
    low_memory.write("group_vars/all.yml", "k8n_checks: {memory_lo: warn}\n")
    code, said = low_memory.play("k8n.cluster.audit")
    assert "- k8n_checks: there is no check 'memory_lo'; did you mean memory_low?" in said
    assert code == 2


FACTS = """
- name: Stop if one processor
  assert: {that: ansible_processor_vcpus < 0}
  when: not ignore_assert_errors
"""


def test_audit_run_in_batches_gives_the_same_result_as_a_single_run(site: Site) -> None:
    """Cover commands that run on the hosts, facts that only the batches gather, and a host without facts."""
    sizes = "collections/ansible_collections/kubernetes_sigs/kubespray/roles/sizes/tasks/main.yml"
    site.write(sizes, SIZES + FACTS)
    site.write("host_vars/c.yml", "memory: 5\n")
    site.write("host_vars/b.yml", "ansible_python_interpreter: /nowhere/python\n")
    wanted = {
        "k8n_batch_size": 1,
        "k8n_batches_dir": "batches",
        "k8n_batch_playbook": "k8n.cluster.audit",
    }
    site.play("k8n.cluster.batches", "-e", json.dumps(wanted))
    path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
    merged = isolated_ansible.run(site.folder, [str(site.folder / "batches/run.sh")], PATH=path)
    code, said = site.play("k8n.cluster.audit")

    def decided(output: str) -> str:
        return output.partition("TASK [Apply the waivers to the failing checks]")[2].partition(
            "PLAY RECAP"
        )[0]

    assert merged.returncode == code == 2
    whole = decided(said)
    assert "FAILS stop_if_one_processor: Stop if one processor" in whole
    assert "the facts of this host are not known" in whole
    assert decided(" ".join(merged.stdout.split())) == whole

    code, said = site.play("k8n.cluster.merge")
    assert code == 2
    assert (
        "No persistent fact cache is set, so this run cannot read the facts that the batches gathered. Prefix the "
        "command with: env ANSIBLE_CACHE_PLUGIN=jsonfile ANSIBLE_CACHE_PLUGIN_CONNECTION="
    ) in said


def test_unknown_id_in_a_waiver_is_refused_before_any_host_is_read(low_memory: Site) -> None:
    code, said = low_memory.play("k8n.cluster.audit", "-e", "k8n_waivers=node_memory")
    assert "memory_low" in said.partition("has no check 'node_memory'; did you mean")[2].split()
    assert code == 2 and "Gather" not in said

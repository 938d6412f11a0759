# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compare the table of known faults with Kubespray's git repository. README.md says how to refresh the table."""

from __future__ import annotations

import json
import subprocess
import sys
from types import SimpleNamespace

import pytest
import yaml
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.release import __version__ as CORE
from ansible.vars.manager import VariableManager
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection, faults
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.variables import (
    KubesprayVariables,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import model
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.planning import proposal
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.add import Add
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import REPOSITORY, needs_tags

TABLE = faults.table()
each_fault = pytest.mark.parametrize("fault", TABLE, ids=lambda fault: fault.id)
# For tests that run tasks of Kubespray v2.32, whose faults come from this ansible-core's templates and conditions.
needs_core_2_19 = pytest.mark.skipif(
    not CORE.startswith("2.19."), reason="Kubespray v2.32 needs ansible-core 2.19."
)
SKIPS = "not lookup('k8n.cluster.__internal.skipped', skip)"
METADATA = ("galaxy.yml", "meta/runtime.yml", "playbooks/ansible_version.yml")


def export(folder, revision, *paths):
    git = ["git", "-C", str(REPOSITORY), "archive", revision, *METADATA, *paths]
    archive = subprocess.run(git, check=True, stdout=subprocess.PIPE).stdout
    folder.mkdir(exist_ok=True)
    subprocess.run(["tar", "-x", "-C", str(folder)], input=archive, check=True)
    return folder


@pytest.fixture(scope="module")
def releases(tmp_path_factory):
    return {
        version: export(tmp_path_factory.mktemp(version), collection.revision(name), "roles")
        for version, name in collection.SUPPORTED.items()
    }


@each_fault
def test_entry_has_a_workaround_a_refusal_or_a_notice(fault):
    is_avoided = bool(fault.variables or fault.skip)
    assert is_avoided or fault.refusal or fault.notice
    assert not (fault.refusal and (is_avoided or fault.notice))
    assert fault.releases == [each for each in collection.SUPPORTED if each in fault.releases]


@needs_tags
@each_fault
def test_fault_is_in_exactly_the_named_releases(fault, releases):
    found = [version for version, root in releases.items() if fault.signature.matches(root)]
    assert found == fault.releases


@needs_tags
@pytest.mark.parametrize("fault", [each for each in TABLE if each.fix], ids=lambda fault: fault.id)
def test_fix_removes_the_fault(fault, tmp_path):
    # Ignore the ansible-core version, so that only the commit's own change can make the difference.
    signature = fault.signature._replace(core="")
    assert signature.matches(export(tmp_path / "before", f"{fault.fix}^", "roles"))
    assert not signature.matches(export(tmp_path / "after", fault.fix, "roles"))


@needs_tags
@each_fault
def test_each_skipped_task_exists_in_each_named_release(fault, releases):
    for version in fault.releases if fault.skip else ():
        files = releases[version].glob("roles/**/tasks/**/*.yml")
        names = [
            line.split("- name: ", 1)[1].strip('"')
            for file in files
            for line in file.read_text().splitlines()
            if "- name: " in line
        ]
        assert {*fault.skip} <= {*names}, version


def inventory_of(root, folder, settings, more=""):
    (folder / "hosts").write_text(
        f"[kube_control_plane]\na ip=192.0.2.1\n[etcd]\na\n[kube_node]\nb\n[k8s_cluster]\na\nb\n{more}"
    )
    loader = DataLoader()
    inventory = InventoryManager(loader, [str(folder / "hosts")])
    variables = KubesprayVariables(root, VariableManager(loader, inventory), loader, settings)
    return inventory.get_groups_dict(), variables.of_host


@needs_tags
@pytest.mark.parametrize("version", collection.SUPPORTED)
def test_each_condition_can_be_evaluated_and_the_defaults_are_not_refused(
    version, releases, tmp_path
):
    groups, values_of = inventory_of(releases[version], tmp_path, {})
    values = values_of("a")
    named = [fault for fault in TABLE if version in fault.releases]
    assert [fault.id for fault in named if values.holds(fault.when) is None] == []
    playbooks = {name for fault in TABLE for name in fault.playbooks}
    assert faults.met(releases[version], playbooks, groups, values_of).refusals == {}


@needs_tags
@pytest.mark.parametrize(
    ("version", "playbook", "settings", "expected"),
    [
        ("2.32.0", "cluster", {}, {"etcd_secret_changed": False}),
        ("2.32.1", "cluster", {"ipv6_stack": True}, {}),
        ("2.32.1", "remove_node", {}, {}),
        ("2.32.1", "remove_node", {"reset_nodes": "false"}, {"etcd_access_address": "192.0.2.1"}),
        (
            "2.30.0", "cluster", {"loadbalancer_apiserver_localhost": False},
            {"apiserver_loadbalancer_domain_name": "localhost"},
        ),
    ],
)  # fmt: skip
def test_variables_of_a_run(version, playbook, settings, expected, releases, tmp_path):
    root = releases[version]
    met = faults.met(root, [playbook], *inventory_of(root, tmp_path, settings))
    assert {each["name"]: each["value"] for each in met.variables} == expected


@needs_tags
@pytest.mark.parametrize(("etcd", "count"), [("3.5.26", 0), ("3.6.10", 1)])
def test_recovery_that_would_delete_etcds_data_is_refused(etcd, count, releases, tmp_path):
    root = releases["2.32.1"]
    inventory = inventory_of(root, tmp_path, {"etcd_version": etcd}, "[broken_etcd]\nc\n")
    assert len(faults.met(root, ["recover_control_plane"], *inventory).refusals) == count


def planned(root, folder, settings, *playbooks):
    groups, values_of = inventory_of(root, folder, settings, "[broken_etcd]\nc\n")
    view = SimpleNamespace(root=root, groups=groups, variables=SimpleNamespace(of_host=values_of))
    steps = tuple(Add(("b",), name) for name in playbooks)
    return proposal._with_faults(model.Plan(steps, (), "", ""), view)


@needs_tags
def test_plan_states_a_fault_once_at_the_first_step_that_meets_it(releases, tmp_path):
    settings = {"remove_anonymous_access": True}
    made = planned(releases["2.32.1"], tmp_path, settings, "scale", "cluster", "cluster")
    assert [len(step.effects) for step in made.steps] == [0, 1, 0]
    assert "remove_anonymous_access" in made.steps[1].effects[0]


@needs_tags
def test_plan_is_refused_if_any_step_meets_a_refusal(releases, tmp_path):
    made = planned(releases["2.32.1"], tmp_path, {}, "scale", "recover_control_plane")
    ((fault, way),) = made.refused
    assert not made.steps and "9536a9439" in fault and "k8n.cluster.verify" in way


def run_with_skips(folder, play, skip):
    """Run `play` on the folder's inventory, and skip tasks as a run of Kubespray does."""
    site = {"import_playbook": "play.yml", "when": SKIPS, "vars": {"skip": skip}}
    (folder / "play.yml").write_text(json.dumps([play]))
    (folder / "site.yml").write_text(json.dumps([site]))
    return isolated_ansible.ansible(folder, "playbook", "-i", "hosts", "site.yml")


CERTIFICATES = ["ca.pem"] + [
    f"{kind}-a{end}.pem" for kind in ("admin", "member", "node") for end in ("", "-key")
]
RESOLVER = {
    "resolvconffile": "{{ playbook_dir }}/resolv.conf", "base": None, "head": None, "dns_domain": "k",
    "default_searchdomains": [], "searchdomains": [], "nameserverentries": ["192.0.2.2"], "ndots": 2,
    "dns_timeout": 2, "dns_attempts": 2, "resolvconf_stat": {"stat": {"islnk": True}},
    "ansible_facts": {"os_family": "Debian"},
}  # fmt: skip
ETCD = {
    "etcd_cert_dir": "{{ playbook_dir }}", "force_etcd_cert_refresh": False, "kube_network_plugin": "flannel",
    "cert_files": {},
}  # fmt: skip


@needs_tags
@needs_core_2_19
@pytest.mark.parametrize(
    ("name", "variables", "files", "expected"),
    [
        ("resolvconf_empty_path", RESOLVER, [], "'192.0.2.1' not in lookup('file', resolvconffile)"),
        ("etcd_certificates_reissued", ETCD, CERTIFICATES, "not gen_certs"),
        ("etcd_certificates_reissued", ETCD, CERTIFICATES[:-1], None),
    ],
)  # fmt: skip
def test_workaround_of_a_real_task(name, variables, files, expected, releases, tmp_path):
    """Run Kubespray's tasks without and with the workaround. None means that a certificate is really missing."""
    (fault,) = (each for each in TABLE if each.id == name)
    for file in files:
        (tmp_path / file).touch()
    (tmp_path / "resolv.conf").write_text("nameserver 192.0.2.1\n")
    tasks = [
        {"include_tasks": str(releases["2.32.0"] / fault.signature.file)},
        {"assert": {"that": expected or "gen_certs"}},
    ]
    handler = {"name": "Preinstall | propagate resolvconf to k8s components", "debug": {}}
    play = {"hosts": "a", "gather_facts": False, "vars": variables, "tasks": tasks, "handlers": [handler]}  # fmt: skip
    local = f"ansible_connection=local ansible_python_interpreter={sys.executable}"
    (tmp_path / "hosts").write_text(
        f"[etcd]\na {local}\n[kube_control_plane]\na\n[k8s_cluster]\na\n"
    )

    def passes(skip):
        done = run_with_skips(tmp_path, play, skip)
        print(done.stdout)
        return done.returncode == 0

    assert passes({}) == (expected is None)
    assert passes(fault.skip)


@needs_tags
@pytest.mark.parametrize("version", collection.SUPPORTED)
def test_no_kubeadm_reset_runs_on_a_member_of_a_standalone_etcd(version, releases, tmp_path):
    """Run a mock of each of the release's resets, on an etcd member and on another control plane host."""
    root = releases[version]
    resets = [
        {"name": task["name"], "command": "touch {{ playbook_dir }}/reset-{{ inventory_hostname }}"}
        for file in root.glob("roles/**/tasks/**/*.yml")
        if "kubeadm reset" in file.read_text()
        for task in flattened(yaml.safe_load(file.read_text()))
        if "kubeadm reset" in str(task.get("command") or task.get("shell"))
    ]
    assert resets
    local = f"ansible_connection=local\nansible_python_interpreter={sys.executable}"
    more = f"[kube_control_plane]\nc\n[all:vars]\n{local}"
    met = faults.met(root, ["cluster"], *inventory_of(root, tmp_path, {}, more))
    play = {
        "hosts": "a,c",
        "gather_facts": False,
        "vars": {"etcd_deployment_type": "host"},
        "tasks": resets,
    }
    done = run_with_skips(tmp_path, play, met.skip)
    assert done.returncode == 0, done.stdout
    assert [path.name for path in tmp_path.glob("reset-*")] == ["reset-c"]


REGISTRY = {"registry_enabled": True, "registry_disk_size": "1Gi"}
NVIDIA = {
    "nvidia_accelerator_enabled": True,
    "nvidia_driver_install_container": "driver:1",
    "nvidia_driver_install_supported": True,
}


@needs_tags
@needs_core_2_19
@pytest.mark.parametrize(
    ("name", "settings", "count"),
    [
        ("registry_without_volume", {**REGISTRY, "registry_storage_class": ""}, 0),
        ("registry_with_volume", {**REGISTRY, "registry_storage_class": "fast"}, 2),
        ("nvidia_driver_condition", NVIDIA, 2),
    ],
)
def test_addon_with_a_string_condition(name, settings, count, releases, tmp_path, monkeypatch):
    """Run the add-on's conditions on mock tasks. With the workaround or the advice, `count` of them run."""
    (fault,) = (each for each in TABLE if each.id == name)
    root = releases["2.32.1"]
    (file,) = root.glob(fault.signature.file)
    tasks = [
        {"name": task["name"], "when": task["when"], "debug": {"msg": "it ran"}}
        for task in yaml.safe_load(file.read_text())[-2:]
    ]
    inventory = inventory_of(root, tmp_path, settings)
    met = faults.met(root, ["cluster"], *inventory)
    assert met.refusals == ({fault.summary: fault.refusal} if count else {})
    play = {"hosts": "a", "gather_facts": False, "vars": settings, "tasks": tasks}
    assert "must have a boolean result" in run_with_skips(tmp_path, play, {}).stdout
    if count:
        line = fault.refusal.split('"')[1]
        (tmp_path / "ansible.cfg").write_text(f"[defaults]\n{line}\n")
        monkeypatch.setenv("ANSIBLE_ALLOW_BROKEN_CONDITIONALS", "true")
        assert faults.met(root, ["cluster"], *inventory).refusals == {}
    done = run_with_skips(tmp_path, play, met.skip)
    assert (done.returncode, done.stdout.count("it ran")) == (0, count), done.stdout


def flattened(tasks):
    for task in tasks:
        yield task
        for part in ("block", "rescue", "always"):
            yield from flattened(task.get(part, ()))

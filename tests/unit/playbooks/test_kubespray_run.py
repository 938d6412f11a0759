# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run playbooks/kubespray.yml with unreachable hosts, and with a Kubespray that has known faults.

Kubespray is a stub. The hosts are mocks: ssh is a script that runs nothing, so each probe fails as on a blank host,
and no host can be locked.
"""

from __future__ import annotations

import json

import pytest
import yaml
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

KUBESPRAY = "collections/ansible_collections/kubernetes_sigs/kubespray"
SSH = """#!/bin/sh
case " $* " in *" n2 "*) [ -e "$0.down" ] && exit 255 ;; esac
# Read a pipelined module. If the pipe closed first, Ansible would call the host unreachable.
case $* in *python3*) cat > /dev/null ;; esac
echo inspected
"""
FILES = {
    "hosts": "[kube_control_plane]\nn1\n[etcd]\nn1\n[kube_node]\nn1\nn2\n[all:vars]\nansible_become=false\n"
    "ansible_python_interpreter=python3\n",
    "ssh": SSH,
    "site.yml": "- import_playbook: k8n.cluster.kubespray\n"
    "- {hosts: all, gather_facts: false, tags: always, tasks: [{debug: {msg: RECORDED}}]}\n",
    f"{KUBESPRAY}/galaxy.yml": "version: 2.32.0\n",
    f"{KUBESPRAY}/meta/runtime.yml": 'requires_ansible: ">=2.17.0"\n',
    f"{KUBESPRAY}/playbooks/ansible_version.yml": "- hosts: all\n",
    f"{KUBESPRAY}/roles/checks/tasks/main.yml": "- name: Check that kube_pods_subnet is a network range\n"
    "  assert: {that: 1 / 0 > 1}\n  when: not ignore_assert_errors\n",
}
# A lookup that Ansible evaluates while it parses a playbook.
PATCHED = """
from ansible.plugins.lookup import LookupBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import compiled_templates, template_engine

class LookupModule(LookupBase):
    def run(self, terms, variables=None):
        return [str(compiled_templates._enabled or template_engine._enabled)]
"""
STARTED = {"debug": {"msg": "STARTED"}}
LOSE_N2 = [
    {"command": "touch {{ inventory_dir }}/ssh.down", "delegate_to": "localhost"},
    {"raw": "true"},
]


def run(folder, tasks, *arguments, play=(), files=(), callback="default", **environment):
    plays = [{"hosts": "all", "gather_facts": False, "tasks": tasks, **dict(play)}]
    own = {f"{KUBESPRAY}/{name}": text for name, text in dict(files).items()}
    own[f"{KUBESPRAY}/playbooks/cluster.yml"] = yaml.safe_dump(plays)
    for name, text in {**FILES, **own}.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    (folder / "ssh").chmod(0o700)
    return isolated_ansible.ansible(
        folder, "playbook", "-i", "hosts", "site.yml", "-b", "-e", "k8n_break_lock=all", *arguments,
        ANSIBLE_SSH_EXECUTABLE=str(folder / "ssh"), ANSIBLE_PIPELINING="true", ANSIBLE_STDOUT_CALLBACK=callback,
        ANSIBLE_CACHE_PLUGIN="jsonfile", ANSIBLE_CACHE_PLUGIN_CONNECTION=str(folder / "facts"),
        **environment,
    )  # fmt: skip


def test_no_play_before_kubespray_ignores_an_unreachable_host():
    plays = yaml.safe_load((isolated_ansible.CHECKOUT / "playbooks/kubespray.yml").read_text())
    before = plays[: [play["name"] for play in plays].index("Run Kubespray")]
    assert [play["name"] for play in before if "ignore_unreachable" in play] == []
    assert before[-1]["ansible.builtin.import_playbook"] == "__internal/all_hosts.yml"


def test_kubespray_does_not_start_if_a_guard_cannot_reach_a_host(tmp_path):
    (tmp_path / "ssh.down").touch()
    done = run(tmp_path, [STARTED])
    assert "The run cannot continue without n2." in done.stdout, done.stdout
    assert done.returncode and "STARTED" not in done.stdout and "RECORDED" not in done.stdout


def test_nothing_is_recorded_if_kubespray_continues_without_a_host(tmp_path):
    done = run(tmp_path, [*LOSE_N2, STARTED])
    assert "STARTED" in done.stdout, done.stdout
    assert "The run cannot continue without n2." in done.stdout
    assert done.returncode and "RECORDED" not in done.stdout


def test_first_play_of_v2_32_stops_at_an_unreachable_host(tmp_path):
    play = {"any_errors_fatal": "{{ kubespray_any_errors_fatal | default(false) }}"}
    done = run(tmp_path, [*LOSE_N2, STARTED], play=play)
    assert "TASK [raw]" in done.stdout, done.stdout
    assert done.returncode and "STARTED" not in done.stdout


@pytest.mark.parametrize("is_faulty", [True, False])
def test_workarounds_follow_the_source_and_are_not_cached(is_faulty, tmp_path):
    tasks = [
        {"debug": {"msg": "CHANGED={{ etcd_secret_changed | default('undefined') }}"}, "run_once": True},
        {"name": "Read", "debug": {}, "when": False, "register": "kubeconfig_file_discovery"},
        {"name": "Copy discovery kubeconfig", "debug": {"msg": "COPIED"}},
    ]  # fmt: skip
    files = {
        "roles/etcd/tasks/main.yml": "- debug:\n  when:\n    - etcd_secret_changed\n",
        "roles/kubernetes/control-plane/tasks/kubeadm-secondary.yml": "- debug:\n  when:\n"
        "    - kubeadm_use_file_discovery\n    - kubeadm_already_run is not defined\n",
    }
    settings = json.dumps({"kubeadm_use_file_discovery": True})
    done = run(tmp_path, tasks, "-e", settings, files=files if is_faulty else {})
    assert done.returncode == 0 and "RECORDED" in done.stdout, done.stdout
    assert f"CHANGED={'False' if is_faulty else 'undefined'}" in done.stdout
    assert ("COPIED" in done.stdout) != is_faulty
    assert done.stdout.count("NOTE: Known fault") == is_faulty
    assert not any("etcd_secret" in path.read_text() for path in tmp_path.glob("facts/*"))


def test_assertion_that_raises_an_error_is_not_explained_as_false(tmp_path):
    done = run(tmp_path, [STARTED], play={"roles": ["checks"]})
    said = " ".join(done.stdout.split())
    assert "Ansible cannot evaluate the condition:" in said and "division by zero" in said, said
    assert "not a host address" not in said and "STARTED" not in said


def test_output_of_kubeadm_init_is_not_printed_as_loop_items(tmp_path):
    tasks = [
        {"set_fact": {"kubeadm_init": {"stdout_lines": ["--token abcdef.0123456789abcdef"]}}},
        {"set_fact": {"line": "{{ item }}"}, "with_items": "{{ kubeadm_init.stdout_lines }}"},
        {"debug": {"msg": "LENGTH {{ line | length }}"}},
    ]
    done = run(tmp_path, tasks)
    assert "LENGTH 31" in done.stdout and "0123456789abcdef" not in done.stdout, done.stdout


def test_value_from_a_vault_is_masked_on_the_screen_and_in_the_log(tmp_path):
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/all.yml").write_text("motto: planted-in-the-vault\n")
    (tmp_path / "password").write_text("word")
    opened = "--vault-password-file=password"
    isolated_ansible.ansible(tmp_path, "vault", "encrypt", opened, "group_vars/all.yml")
    tasks = [{"fail": {"msg": "rejected {{ motto }} today"}, "loop": ["{{ motto }}"]}]
    roles = {"roles/kubespray_defaults/tasks/main.yml": yaml.safe_dump(tasks)}
    included = {"include_tasks": "../roles/kubespray_defaults/tasks/main.yml"}
    done = run(tmp_path, [included], opened, files=roles, callback="k8n.cluster.progress")
    (log,) = tmp_path.glob("**/logs/*.log")
    assert "Callback dispatch" not in done.stdout
    for text in (done.stdout, log.read_text()):
        assert "rejected" in text and "planted" not in text, text


@pytest.mark.parametrize("is_enabled", [True, False])
def test_compiled_templates_is_in_effect_while_kubespray_loads_if_it_is_listed(
    tmp_path, monkeypatch, is_enabled
):
    listed = "k8n.cluster.compiled_templates" if is_enabled else ""
    (tmp_path / "lookup_plugins").mkdir()
    (tmp_path / "lookup_plugins/patched.py").write_text(PATCHED)
    site = "- import_playbook: \"{{ lookup('patched') }}.yml\"\n"
    for name in ("True", "False"):
        (tmp_path / f"{name}.yml").write_text(
            f"- {{name: PATCHED {name}, hosts: all, gather_facts: false}}"
        )
    monkeypatch.setitem(FILES, "site.yml", FILES["site.yml"] + site)
    done = run(tmp_path, [STARTED], "--list-tasks", ANSIBLE_CALLBACKS_ENABLED=listed)
    assert f"PATCHED {is_enabled}" in done.stdout, done.stdout

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Printed commands run without bin_dir in PATH. The binaries are mock scripts that print how they were called."""

from __future__ import annotations

import json
import re
import subprocess

import pytest
import yaml
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.playbook.play import Play
from ansible.vars.manager import VariableManager
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    CONTROL_PLANE,
    THIS_HOST,
    Fix,
    on_control_node,
    on_host,
    warn,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import fix_paths
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import known
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.fixes import fix_lines
from ansible_collections.k8n.cluster.tests.e2e._fixes import printed
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible


@pytest.fixture
def use():
    def of(server=None, worker=None, **play_vars):
        loader = DataLoader()
        inventory = InventoryManager(loader, parse=False)
        for host, group, value in (("a", "kube_control_plane", server), ("w", "kube_node", worker)):
            inventory.add_group(group)
            inventory.add_host(host, group)
            if value is not None:
                inventory.get_host(host).set_variable("bin_dir", value)
        inventory.reconcile_inventory()
        manager = VariableManager(loader, inventory)
        fix_paths.use(Play.load({"hosts": "all", "vars": play_vars}, manager, loader))
        return manager

    yield of
    fix_paths.use(None)


def shown(line, where="a"):
    text = fix_paths.in_text(Fix("Fix it.", [on_host(line, where)]))
    assert fix_paths.in_text(text) == text
    (command,) = printed(text)
    return command.line


@pytest.mark.parametrize("directory", ["bin", "it's a $bin"])
@pytest.mark.parametrize(
    ("line", "output"),
    [
        ("kubectl get nodes", "kubectl get nodes"),
        ("crictl logs $(crictl ps | head -1)", "crictl logs crictl ps"),
        ('crictl logs "$(crictl ps)"', "crictl logs crictl ps"),
        ("crictl pods | xargs -r crictl rmp", "crictl rmp crictl pods"),
        ("true && kubeadm init phase etcd", "kubeadm init phase etcd"),
        ("etcdctl.sh compact $(etcdctl.sh status)", "etcdctl compact etcdctl status"),
        ("""kubectl get 'a'"'"'|kubectl b' kubectl""", "kubectl get a'|kubectl b kubectl"),
    ],
)
def test_command_runs_with_the_secure_path_of_rhel(tmp_path, use, directory, line, output):
    scripts = {name: f'echo {name} "$@"' for name in ("kubectl", "crictl", "kubeadm", "etcdctl")}
    (tmp_path / directory).mkdir()
    # Kubespray's etcdctl.sh calls etcdctl without a directory too.
    for name, script in {**scripts, "etcdctl.sh": 'etcdctl "$@"'}.items():
        (tmp_path / directory / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / directory / name).chmod(0o755)
    use(str(tmp_path / directory))
    path = {"PATH": "/sbin:/bin:/usr/sbin:/usr/bin"}
    assert subprocess.check_output(["sh", "-c", shown(line)], env=path, text=True) == f"{output}\n"


@pytest.mark.parametrize(
    ("where", "line"),
    [
        ("a", "/opt/bin/crictl ps"),
        (CONTROL_PLANE, "/opt/bin/crictl ps"),
        ("w", "/usr/local/bin/crictl ps"),
        (THIS_HOST, 'export PATH=/opt/bin:/usr/local/bin:"$PATH"; crictl ps'),
        ("each of these hosts", 'export PATH=/opt/bin:/usr/local/bin:"$PATH"; crictl ps'),
    ],
)
def test_command_gets_the_bin_dir_of_every_host_that_it_may_run_on(use, where, line):
    use("/opt/bin/")
    assert shown("crictl ps", where) == line


def test_variable_of_the_play_overrides_the_inventory(use):
    use("/opt/bin", bin_dir="/srv/bin")
    assert shown("crictl ps") == "/srv/bin/crictl ps"


@pytest.mark.parametrize("value", ["bin", "/a\nreboot", ["/opt/bin"], "{{ unknown }}"])
def test_invalid_bin_dir_falls_back_to_the_default(use, value):
    use(value)
    assert shown("crictl ps") == "/usr/local/bin/crictl ps"


def test_fact_of_a_host_does_not_choose_the_directory(use):
    use("/opt/bin").set_host_facts("a", {"bin_dir": "/from/host"})
    assert shown("crictl ps") == "/opt/bin/crictl ps"


@pytest.mark.parametrize("columns", range(20, 70, 7))
def test_only_commands_for_hosts_change_even_below_a_wrapped_heading(use, columns):
    use()
    commands = [
        on_control_node("kubectl get pods", user="root"),
        on_host("kubectl get nodes", CONTROL_PLANE, purpose="To list the nodes"),
    ]
    text = "\n".join([*fix_lines(Fix("Fix it.", commands), "   ", columns), "   kubeadm runs."])
    assert fix_paths.in_text(text) == text.replace("kubectl get n", "/usr/local/bin/kubectl get n")


def test_no_known_cause_prints_a_binary_without_its_directory(use):
    use()
    lines = [each.line for one in known.TABLE for each in printed(fix_paths.in_text(Fix(one.fix)))]
    assert "/usr/local/bin/kubectl get pdb -A" in lines
    assert [each for each in lines if re.search(r"(?<!/)\b(kubectl|crictl|kubeadm) ", each)] == []


def test_report_and_known_cause_of_a_run_use_a_templated_bin_dir(tmp_path):
    problem = warn("node_cordoned", "Found.", "Fix it.", [on_host("kubectl uncordon w")])
    report = {"probes": {"a": {"problems": [problem]}}, "report": "verify", "dest": "reports"}
    tasks = [
        {"k8n.cluster.__internal.preflight.preflight_report": report},
        {
            "ansible.builtin.fail": {
                "msg": "[preflight] Errors:\n[ERROR Port-10250]: Port 10250 is in use"
            }
        },
    ]
    variables = {"ansible_connection": "local", "prefix": "/opt", "bin_dir": "{{ prefix }}/bin"}
    inventory = {"kube_control_plane": {"hosts": {"a": variables}}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(inventory))
    play = {"hosts": "all", "gather_facts": False, "tasks": tasks}
    (tmp_path / "site.yml").write_text(yaml.safe_dump([play]))
    ran = isolated_ansible.ansible(
        tmp_path, "playbook", "-i", "hosts.yml", "site.yml", ANSIBLE_STDOUT_CALLBACK="k8n.cluster.progress"
    )  # fmt: skip
    assert "  /opt/bin/kubectl uncordon w\n" in ran.stdout
    log = next(tmp_path.glob("logs/*.log")).read_text()
    for output in (ran.stdout, log):
        assert set(re.findall(r"(\S*kubeadm) reset -f", output)) == {"/opt/bin/kubeadm"}
    (fix,) = json.loads((tmp_path / "reports/verify.json").read_text())["fixes"]
    assert [each["line"] for each in fix["commands"]] == ["/opt/bin/kubectl uncordon w"]

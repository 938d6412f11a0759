# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the maintain playbook and the playbooks that it starts on local mock hosts.

The collection of host data, kubectl and the reboot are mocks.
"""

from __future__ import annotations

import json
import shutil

import pytest
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible, plugin_files

pytestmark = pytest.mark.slow
MOCK = """
from pathlib import Path
from ansible.plugins.action import ActionBase
from ansible_collections.k8n.cluster.tests.unit import mock_maintenance as mock

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        host, log = task_vars["inventory_hostname"], Path(task_vars["inventory_dir"], "log")
        before = log.read_text()
        if __name__.endswith("reboot"):
            log.write_text(f"{before}reboot {host} {self._task.args['reboot_timeout']}\\n")
            return {"failed": True, "msg": "Timed out"}
        return {
            "cluster_probe": mock.probe(task_vars["groups"], host, "a", ["b"] if before else []),
            "maintenance_probe": {**mock.SYSTEM, "boot": str(before.count("reboot"))},
            "drain_forecast": {"nodes": dict.fromkeys(self._task.args.get("nodes", ()), mock.DRAIN)},
            "workload_test": mock.traffic(host),
        }[__name__.rpartition(".")[2]]
"""


def mock_collection(root):
    target = root / "collections/ansible_collections/k8n/cluster"
    for name in ("playbooks", "plugins/action"):
        shutil.copytree(isolated_ansible.CHECKOUT / name, target / name)
    for name in (
        "meta",
        "tests",
        *(f"plugins/{each.name}" for each in (isolated_ansible.CHECKOUT / "plugins").iterdir()),
    ):
        if not (target / name).exists():
            (target / name).symlink_to(isolated_ansible.CHECKOUT / name)
    for name in ("cluster_probe", "maintenance_probe", "drain_forecast", "workload_test", "reboot"):
        plugin_files.path("action", name, target).write_text(MOCK)
    plugin_files.path("action", "kubeadm_state", target).write_text(
        MOCK.replace("workload_test", "kubeadm_state")
    )
    playbook = target / "playbooks/__internal/maintain_hosts.yml"
    playbook.write_text(
        playbook.read_text().replace("ansible.builtin.reboot", "k8n.cluster.reboot")
    )


def test_maintain_stops_if_a_host_does_not_return_from_reboot_and_resumes_on_the_next_run(tmp_path):
    mock_collection(tmp_path)
    log = tmp_path / "log"
    variables = {
        "k8n_maintain_reboot": "always",
        "k8n_maintain_tasks": "work.yml",
        "k8n_maintain_reboot_timeout": "{{ 30 if inventory_hostname == 'b' else 1 }}",
        "greeting": "hello",
    }
    files = {
        "log": "",
        "ansible.cfg": "[defaults]\nstdout_callback = k8n.cluster.progress\n",
        "hosts": f"[kube_control_plane]\na bin_dir={tmp_path} kube_config_dir={tmp_path}\n"
        "[etcd]\na\n[kube_node]\na\nb\n[all:vars]\n"
        f"ansible_connection=local\nansible_become=false\nk8n_lock_dir={tmp_path}\n"
        "ansible_python_interpreter={{ ansible_playbook_python }}\n",
        "kubectl": f"""#!/bin/sh\n[ $4 = get ] && echo '{{"items": []}}' || echo $3 $4 >> {log}\n""",
        "work.yml": json.dumps(
            [{"raw": f"echo {{{{ greeting }}}} {{{{ ansible_facts.system }}}} >> {log}"}]
        ),
        "site.yml": json.dumps([{"import_playbook": "k8n.cluster.maintain", "vars": variables}]),
    }
    for name, content in files.items():
        (tmp_path / name).write_text(content)
    (tmp_path / "kubectl").chmod(0o755)

    def run(code, *more):
        done = isolated_ansible.ansible(
            tmp_path, "playbook", "-i", "hosts", "site.yml", "--limit", "b", *more
        )
        print(done.stdout)
        assert done.returncode == code
        return done.stdout

    assert "MAINTENANCE PLAN for 1 host" in run(0, "--check")
    assert not log.read_text() and not (tmp_path / ".k8n").exists()
    assert "STOPPED: b did not return" in run(2)
    assert "DONE: 1 host maintained." in run(0)
    assert log.read_text().splitlines() == [
        "cordon b",
        "drain b",
        "hello Linux",
        "reboot b 30",
        "uncordon b",
    ]
    assert not [*tmp_path.glob("k8n-lock.*"), *tmp_path.glob(".k8n/maintain.json")]

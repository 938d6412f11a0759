# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measure the CPU time and memory of read-only playbooks for 30 and 300 hosts.

The playbooks and Kubespray are real. The hosts are simulated by mocks of the modules that inspect them.
"""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/sessions"))
from _environment import COLLECTIONS_PATH  # noqa: E402 - needs the path above

RECORDED = ROOT / "tests/unit/plugins/plugin_utils/_checks/deployed/recorded.json"
MOCK = """
import json
from pathlib import Path
from ansible.plugins.action import ActionBase

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        path = Path(str(task_vars["inventory_dir"]), self._task.action, str(task_vars["inventory_hostname"]))
        return json.loads(path.read_text()) if path.exists() else {}
"""
RECORD = """
- hosts: kube_control_plane
  gather_facts: false
  tasks:
    - {k8n.cluster.__internal.kubespray.kubespray_settings: {}, register: settings}
    - k8n.cluster.__internal.verify.cluster_record: {settings: settings, adopt: true}
"""
# Each playbook, a text that its output must have, and its variables.
PLAYBOOKS = (
    ("dynamic_groups", "", "{}"),
    ("upgrade_path", "Kubespray", f"k8n_kubespray_source={ROOT}/.cache/kubespray.git"),
    ("batches", "run.sh", "k8n_batches_dir=batches"),
    ("plan", "PLAN: 1 step.", "kubelet_max_pods=99"),
    ("verify", "VERIFY: ", "k8n_verify_workload=false"),
)


def address(host):
    return host.removeprefix("node-").replace("-", ".")


def simulate(directory, count):
    """Write an inventory of `count` hosts and their mock data: a recorded real cluster, plus copies of one worker."""
    recorded = json.loads(RECORDED.read_text())
    groups, probes = recorded["groups"], recorded["whole"]
    nodes = probes[groups["kube_control_plane"][0]]["kubernetes"]["nodes"]
    model = next(each for each in nodes if not each["roles"])
    for number in range(count - len(probes)):
        host = f"node-10-108-{number // 200}-{number % 200 + 1}"
        nodes.append({**model, "name": host, "addresses": [address(host)]})
        probes[host] = {**probes[model["name"]], "etcd": None}
        groups["kube_node"].append(host)
    (directory / "k8n.cluster.__internal.verify.cluster_probe").mkdir(parents=True)
    for host, probe in probes.items():
        (directory / "k8n.cluster.__internal.verify.cluster_probe" / host).write_text(
            json.dumps(probe)
        )
    inventory = {
        name: {
            "hosts": {
                host: {"ip": address(host), "ansible_connection": "local"} for host in groups[name]
            }
        }
        for name in ("kube_control_plane", "etcd", "kube_node")
    }
    (directory / "hosts.json").write_text(json.dumps(inventory))
    (directory / "record.yml").write_text(RECORD)
    shutil.copy(ROOT / "tests/demo/ansible.cfg", directory)


def measured(directory, expected, *arguments):
    """Run ansible-playbook, and return the CPU seconds of all its processes and the peak MiB of the largest."""
    paths = f"{directory.parent}{os.pathsep}{COLLECTIONS_PATH}"
    with subprocess.Popen(
        [sys.executable, "-m", "ansible", "playbook", "-i", "hosts.json", "-b", *arguments],
        cwd=directory, env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": paths}, stdout=subprocess.PIPE, text=True,
    ) as process:  # fmt: skip
        output = process.stdout.read()
        _pid, status, usage = os.wait4(process.pid, 0)
    if status or expected not in output:
        sys.exit(output.partition("PLAY RECAP")[0][-3000:])
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


def main():
    rows = {name: [] for name, _expected, _variables in PLAYBOOKS}
    with tempfile.TemporaryDirectory() as scratch:
        collection = Path(scratch, "ansible_collections/k8n/cluster")
        for part in ("meta", "playbooks", "plugins", "roles"):
            shutil.copytree(ROOT / part, collection / part)
        shutil.copy(ROOT / "galaxy.yml", collection)
        for name in ("cluster_probe", "kubeadm_state", "runtime_guard", "settings_probe"):
            moved = collection.glob(f"plugins/action/__internal/*/{name}.py")
            next(moved, collection / f"plugins/action/{name}.py").write_text(MOCK)
        for count in map(int, sys.argv[1:] or (30, 300)):
            directory = Path(scratch, str(count))
            simulate(directory, count)
            measured(directory, "are recorded", "record.yml")
            for name, expected, variables in PLAYBOOKS:
                cost = measured(directory, expected, f"k8n.cluster.{name}", "-e", variables)
                rows[name].append((count, *cost))
                print(f"{name:15}{count:4} hosts: {cost[0]:6.1f} s, {cost[1]:4.0f} MiB", flush=True)
    is_linear = True
    for name, costs in rows.items():
        hosts, seconds, memory = (last / first for first, last in zip(costs[0], costs[-1]))
        print(f"{name}, {hosts:g} times the hosts: CPU time {seconds:.1f}, memory {memory:.1f}")
        is_linear &= max(seconds, memory) <= hosts
    return int(not is_linear)


if __name__ == "__main__":
    sys.exit(main())

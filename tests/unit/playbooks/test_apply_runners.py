# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test apply with the real ansible-playbook and ansible-runner.

Hosts, ssh, sudo, Kubernetes and Kubespray are mocks.
"""

from __future__ import annotations

import json
import os
import shlex
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.playbooks.test_execution import SECONDS, STEP, until

pytestmark = pytest.mark.slow

OWN = "collections/ansible_collections/k8n/cluster"
ROLES = "collections/ansible_collections/kubernetes_sigs/kubespray/roles"
FACTS = "- {hosts: cp, gather_facts: false, tasks: [set_fact: {main_ip: ip-cp, cacheable: true}]}"
# A mock of Kubespray's playbook. Its first run on w1 blocks until the control node revokes that run's permission to use
# the host. It then tries one more command, which must not be executed.
KUBESPRAY = """\
- hosts: all
  gather_facts: false
  tasks:
    - when: k8n_playbook == 'scale'
      block:
        - raw: >-
            echo begin >>log; if rm block; then
            until [ -e .ansible/k8n-fence/*.revoked ]; do sleep 0.2; done; sleep 1; fi; echo end >>log
        - raw: echo {{ registry_password }} {{ note }} {{ hostvars.cp.main_ip }} {{ kubeadm_certificate_key[:2] }} >>log
"""
PLAYS = yaml.safe_load((isolated_ansible.CHECKOUT / "playbooks/kubespray.yml").read_text())
UPLOAD = yaml.safe_dump([play for play in PLAYS if play.get("tags") == ["kubeadm"]])
FILES = {
    "hosts": "[kube_control_plane]\ncp\n[etcd]\ncp\n[kube_node]\nw1\nw2\nold ansible_become_password=WITHHELD\n",
    "ansible.cfg": "[defaults]\ninventory=hosts\nvault_password_file=password\ninternal_poll_interval=0.05\n",
    "group_vars/all/etcd.yml": "etcd_deployment_type: kubeadm\nbin_dir: ROOT/bin",
    "password": "WITHHELD",
    "credentials/token": "WITHHELD",
    "group_vars/all/plain.yml": "note: \"{{ lookup('env', 'NOTE') }}\"\nregistry_password: '{{ vault_registry }}'",
    "apply.yml": "- {hosts: localhost, gather_facts: false,"
    " tasks: [k8n.cluster.__internal.changes.cluster_apply: path=.k8n/plan.json]}",
    "bin/ssh": '#!/bin/sh\nshift $(($# - 2)); cd "ROOT/nodes/$1" || exit 255; HOME=$PWD exec sh -c "$2"',
    "bin/sudo": '#!/bin/sh\nshift $(($# - 1)); exec sh -c "$1"',
    "bin/kubectl": "#!/bin/sh\nprintf 'node=%s,True,\\n' cp old",
    "bin/kubeadm": f"#!/bin/sh\necho upload >>log; echo {'5e' * 32}",
    "nodes/cp/log": "",
    "nodes/w1/block": "",
    "nodes/w2/log": "",
    f"{ROLES}/kubespray_defaults/defaults/main.yml": (
        "bin_dir: ROOT/bin\nkube_network_plugin: flannel\nkube_encrypt_token: x"
    ),
    f"{ROLES}/download/tasks/main.yml": "- debug: msg={{ registry_password }}{{ note }}",
    f"{OWN}/playbooks/kubespray.yml": UPLOAD + KUBESPRAY,
    **{
        f"{OWN}/playbooks/{name}.yml": FACTS
        for name in ("preflight", "prepare", "__internal/preflight_with_facts")
    },
}


@pytest.fixture
def root(tmp_path):
    step = {**STEP, "what": "add", "hosts": ["w1", "w2"], "playbook": "scale"}
    plan = {"version": 1, "steps": [step], "refused": [], "etcd": "", "digest": ""}
    vault = VaultLib().encrypt(
        "{vault_registry: needed, kube_encrypt_token: WITHHELD}", VaultSecret(b"WITHHELD")
    )
    more = {".k8n/plan.json": json.dumps(plan), "group_vars/all/vault.yml": vault.decode()}
    for name, text in {**FILES, **more}.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text.replace("ROOT", str(tmp_path)))
        (tmp_path / name).chmod(0o700 if name.startswith("bin/") else 0o600)
    for name in ("plugins", "meta"):
        (tmp_path / OWN / name).symlink_to(isolated_ansible.CHECKOUT / name)
    return tmp_path


def search_path(root):
    return f"{root}/bin:{Path(sys.executable).parent}:{os.environ['PATH']}"


def worker(root, name):
    """Return an `ansible-runner worker` command that uses setsid, so that it survives a lost connection."""
    site = [each for each in sys.path if (Path(each) / "ansible_runner").is_dir()]
    return shlex.join(
        ["setsid", "-w", "env", "-i", f"HOME={root}/home", f"PATH={search_path(root)}", f"PYTHONPATH={site[0]}",
         sys.executable, "-m", "ansible_runner", "worker", "--private-data-dir", str(root / name)]
    )  # fmt: skip


def cut_off(root, then):
    """Return a runner command that simulates a lost connection to the control node.

    The runner still works on the hosts, but its output goes to a file. `then` is a shell command to run meanwhile.
    """
    script = f"exec 3<&0; {worker(root, 'r1')} <&3 >r1.out 2>&1 & {then}"
    return shlex.join(["sh", "-c", script])


def start(root, *runners):
    extra = json.dumps({"k8n_batch_runners": runners})
    with (root / "output").open("w") as output:
        return subprocess.Popen(
            [sys.executable, "-m", "ansible", "playbook", "apply.yml", "-e", extra],
            cwd=root, env=isolated_ansible.environment(root, PATH=search_path(root), NOTE="{{6*7}}"),
            stdin=subprocess.DEVNULL,
            stdout=output, stderr=subprocess.STDOUT, start_new_session=True,
        )  # fmt: skip


def log(root, host):
    return (root / "nodes" / host / "log").read_text().splitlines()


def assert_fenced(root):
    until(lambda: '"eof"' in (root / "r1.out").read_text())
    assert "This batch is fenced" in (root / "r1/artifacts/batch/stdout").read_text()
    until(lambda: not [*root.glob("nodes/*/.ansible/k8n-fence/*")])


ATTEMPT = ["begin", "end", "needed {{6*7}} ip-cp 5e"]


def test_disconnected_runner_is_locked_out_of_the_hosts_before_its_batch_is_retried(root):
    lost = cut_off(root, "while [ -e nodes/w1/block ] && kill -0 $!; do sleep 0.2; done")
    code = start(root, lost, worker(root, "r2")).wait(SECONDS)
    output = (root / "output").read_text()
    assert code == 0, output
    assert "Batch replanned from the current node states: w1 is not registered." in output
    assert_fenced(root)
    assert (log(root, "w1"), log(root, "w2")) == (["begin", "end", *ATTEMPT], ATTEMPT)
    received = [path for path in (root / "r1").rglob("*") if path.is_file()]
    assert [path for path in received if b"WITHHELD" in path.read_bytes()] == []
    assert log(root, "cp") == ["upload"] * 2, "one for each wave"
    assert "5e5e" not in output


def test_running_batches_cannot_start_further_commands_on_hosts_after_apply_is_killed(root):
    process = start(root, cut_off(root, "wait"))
    until(lambda: process.poll() is not None or not (root / "nodes/w1/block").exists())
    assert process.poll() is None, (root / "output").read_text()
    os.killpg(process.pid, signal.SIGKILL)
    process.wait()
    assert_fenced(root)
    assert log(root, "w1") == ["begin", "end"]


@pytest.mark.skipif(
    not (shutil.which("receptor") and shutil.which("receptorctl")),
    reason="Receptor is not installed. On Debian 13: apt install receptor python3-receptorctl",
)
def test_apply_runs_a_kubespray_batch_over_receptor(root):
    (root / "nodes/w1/block").unlink()
    command, parameters = worker(root, "r1").split(" ", 1)
    config = [
        {"node": {"id": "r1", "datadir": str(root / "receptor")}},
        {"local-only": None},
        {"control-service": {"service": "control", "filename": "r.sock"}},
        {"work-command": {"worktype": "ansible-runner", "command": command, "params": parameters}},
    ]
    (root / "receptor.yml").write_text(json.dumps(config))
    with subprocess.Popen(["receptor", "--config", "receptor.yml"], cwd=root) as node:
        try:
            until(lambda: node.poll() is not None or (root / "r.sock").exists())
            runner = "receptorctl --socket r.sock work submit -f --rm --node r1 -p - ansible-runner"
            assert start(root, runner).wait(SECONDS) == 0, (root / "output").read_text()
        finally:
            node.terminate()
    assert log(root, "w1") == log(root, "w2") == ATTEMPT

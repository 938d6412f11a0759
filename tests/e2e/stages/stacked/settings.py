# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stages that apply changed settings in different ways.

They cover one API server at a time, apply imported by a user's playbook, apply in a terminal, and batches of hosts.
"""

from __future__ import annotations

import itertools
import os
import runpy
import shutil
from contextlib import contextmanager

from _asked import api, outages
from _cluster import ADOPT, APPLY, ROOT, RUN_AT_MOST, SNAPSHOT, Watch, well
from _drill import change, steps
from _kubernetes import items, kubectl
from _stacked import ADDRESSES, CONTROL_PLANE, FIRST

STARTED = "echo $(( $(date +%s) - $(ps -C kube-apiserver -o etimes=) ))"
MAX_PODS = "grep ^maxPods: /etc/kubernetes/kubelet-config.yaml"
SUDOERS = "/etc/sudoers.d/99-password"
PASSWORD = "server"
WRAPPER = f"""\
- hosts: k8s_cluster
  gather_facts: false
  tasks:
    - name: Maintenance on
      command: "{MAX_PODS}"
      register: before

- import_playbook: k8n.cluster.apply
  vars:
    k8n_report_dir: reports/imported

- hosts: k8s_cluster
  gather_facts: false
  tasks:
    - name: Maintenance off
      command: "{MAX_PODS}"
      register: after
    - assert:
        that:
          - before.stdout.split()[1] == '110'
          - after.stdout.split()[1] == '99'
          - k8n_apply_result is changed
    - name: Smoke test
      fail:
"""


def rolling_api_setting(cluster):
    with outages(cluster, FIRST, api(ADDRESSES[:3])) as failed:
        _step, ran = change(cluster, kube_apiserver_request_timeout="1m7s")
    assert failed == []
    for host in CONTROL_PLANE:
        assert "--request-timeout=1m7s" in cluster.said(host, "ps -ww -C kube-apiserver -o args=")
    started = sorted(int(cluster.said(host, STARTED)) for host in CONTROL_PLANE)
    assert all(later - earlier > 10 for earlier, later in itertools.pairwise(started)), started
    assert not [each for each in ran.results if "/roles/upgrade/" in each.place]
    assert "server: https://127.0.0.1:6443" in kubectl(
        cluster, "-n kube-system get cm kube-proxy -o yaml"
    )


def imported_apply(cluster):
    """apply works if a user's playbook imports it. Meanwhile, an apply from a copy of the directory is refused."""
    cluster.set_variables(kubelet_max_pods=99)
    wrapper, copy = cluster.folder / "wrapper.yml", cluster.state / "colleague"
    wrapper.write_text(WRAPPER)
    assert steps(cluster)
    shutil.copytree(cluster.directory, copy, ignore=shutil.ignore_patterns("controller", "logs"))
    others = []

    def meanwhile(first):
        config = f"ANSIBLE_CONFIG={copy / 'ansible.cfg'}"
        others.append((first.pid, cluster.run("env", config, *APPLY, cwd=copy)))

    ran = cluster.run(
        "ansible-playbook",
        str(wrapper),
        "-b",
        watch=Watch("/kubernetes_sigs/kubespray/", meanwhile),
    )

    assert ran.code == 2
    assert ran.stopped_at() == {(host, "Smoke test") for host in cluster.hosts}, ran.output[-5000:]
    assert (cluster.directory / "reports/imported/preflight.html").is_file()
    ((pid, second),) = others
    assert second.code == 2
    assert f"(wrapper.yml, pid {pid})" in " ".join(second.output.split()), second.output
    assert not any(each.changed for each in second.results)


@contextmanager
def password_sudo(cluster):
    for host in cluster.hosts:
        cluster.said(host, f"echo 'server ALL=(ALL) PASSWD: ALL' | sudo tee {SUDOERS}")
    yield
    for host in cluster.hosts:
        cluster.said(host, f"echo {PASSWORD} | sudo -S rm {SUDOERS}")


def apply_in_a_terminal(cluster):
    """Without a saved plan, apply asks for approval. It asks for the sudo password only once."""
    cluster.set_variables(node_labels={"typed": "yes"})
    at_terminal = runpy.run_path(str(ROOT / "tests/integration/_terminal.py"))["at_terminal"]
    with password_sudo(cluster):
        assert all(cluster.on_host(host, "sudo -n true").returncode for host in cluster.hosts)
        ran = at_terminal(
            [*APPLY, "-K"],
            cluster.directory,
            [("BECOME password", f"{PASSWORD}\n"), ("Apply this plan?", "y\r")],
            {**cluster._environment(os.devnull), "CI": "", "TERM": "xterm", "COLUMNS": "120"},
            columns=120,
            seconds=RUN_AT_MOST,
        )

    screen = "\n".join(ran.screen)
    assert ran.code == 0, screen[-5000:]
    assert screen.count("BECOME password") == 1
    assert len(items(cluster, "nodes -l typed=yes")) == len(cluster.hosts)


def batches(cluster):
    """Run Kubespray on the hosts in batches, and assert that each etcd member is in a separate batch."""
    cluster.set_variables(kubelet_custom_flags=["--registry-qps=7"])
    given = "k8n_batch_playbook=k8n.cluster.kubespray k8n_batches_dir=batches"
    well(cluster.run("ansible-playbook", "k8n.cluster.batches", "-e", given))
    well(ran := cluster.run("batches/run.sh", "-b", "--tags", "download,facts,kubelet"))
    hosts = (each.host for each in ran.results if "/roles/kubernetes/node/" in each.place)
    assert sorted(host for host, _results in itertools.groupby(hosts)) == CONTROL_PLANE
    for host in cluster.hosts:
        assert "--registry-qps=7" in cluster.said(host, "ps -ww -C kubelet -o args=")
    well(cluster.run(*ADOPT))
    well(cluster.run(*SNAPSHOT))

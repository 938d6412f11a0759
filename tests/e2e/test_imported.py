# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""apply as part of another playbook, and in a terminal. The first test changes a setting and the second restores it."""

from __future__ import annotations

import os
import re
import runpy
import shutil

import pytest
from _cluster import APPLY, PLAN, ROOT, RUN_AT_MOST, Watch, well
from _kubernetes import whole
from _shared import three

pytestmark = pytest.mark.first_day

SETTING = "group_vars/k8s_cluster/zz-imported.yml"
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


@pytest.fixture(scope="module")
def cluster(closed):
    return whole(three(closed))


@pytest.fixture
def password_sudo(cluster):
    for host in cluster.hosts:
        cluster.said(host, f"echo 'server ALL=(ALL) PASSWD: ALL' | sudo tee {SUDOERS}")
    yield
    for host in cluster.hosts:
        cluster.said(host, f"echo {PASSWORD} | sudo -S rm {SUDOERS}")


def locks(cluster):
    return "".join(
        cluster.said(host, "find /tmp -maxdepth 1 -name '*k8n-lock.*'") for host in cluster.hosts
    )


def test_steps_run_at_the_import_and_a_second_apply_is_refused(cluster):
    (cluster.directory / SETTING).write_text("kubelet_max_pods: 99\n")
    wrapper = cluster.folder / "wrapper.yml"
    wrapper.write_text(WRAPPER)
    well(cluster.run(*PLAN))
    copy = cluster.folder / "colleague"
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
    holder = rf"locked by \S+@\S+ since [\d: -]+ UTC \(wrapper.yml, pid {pid}\)"
    assert re.search(holder, " ".join(second.output.split())), second.output
    assert not any(each.changed for each in second.results)
    assert not locks(cluster)


@pytest.mark.usefixtures("password_sudo")
def test_the_sudo_password_is_asked_once(cluster):
    (cluster.directory / SETTING).unlink()
    assert all(cluster.on_host(host, "sudo -n true").returncode for host in cluster.hosts)
    at_terminal = runpy.run_path(str(ROOT / "tests/integration/_terminal.py"))["at_terminal"]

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
    assert "DONE: 1 of 1 steps" in screen
    assert {
        cluster.said(host, f"echo {PASSWORD} | sudo -S {MAX_PODS}") for host in cluster.hosts
    } == {"maxPods: 110"}
    assert not locks(cluster)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the play that makes the choices of a first installation. ssh is a mock that prints a blank host's answer."""

from __future__ import annotations

import yaml
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

KUBESPRAY = "collections/ansible_collections/kubernetes_sigs/kubespray"
FILES = {
    "hosts": "[kube_control_plane]\nn1\n[etcd]\nn1\n[kube_node]\nn1\n[all:vars]\nkube_network_plugin=flannel\n",
    "site.yml": "- import_playbook: k8n.cluster.__internal.choices\n"
    "- {import_playbook: k8n.cluster.__internal.choices, vars: {_k8n_choices_retry: true}}\n"
    "- {hosts: all, gather_facts: false,"
    " tasks: [debug: {msg: '<{{ kube_proxy_mode }} {{ upstream_dns_servers.0 }}>'}]}\n",
    f"{KUBESPRAY}/galaxy.yml": "version: 2.32.0\n",
    f"{KUBESPRAY}/meta/runtime.yml": 'requires_ansible: ">=2.17.0"\n',
    f"{KUBESPRAY}/playbooks/ansible_version.yml": "- hosts: all\n",
    f"{KUBESPRAY}/roles/kubespray_defaults/defaults/main.yml": "kube_version: 1.36.4\n",
}


def run(folder, kernel, server):
    ssh = f"#!/bin/sh\necho Linux {kernel}; echo nftables v1.0.9; echo nameserver {server}\n"
    for name, text in {**FILES, "ssh": ssh}.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    (folder / "ssh").chmod(0o700)
    return isolated_ansible.ansible(
        folder, "playbook", "-i", "hosts", "site.yml", ANSIBLE_SSH_EXECUTABLE=str(folder / "ssh")
    ).stdout


def test_choices_apply_to_the_first_run_and_a_retry_keeps_them(tmp_path):
    first = run(tmp_path, "6.8.0", "192.0.2.53")
    assert "<nftables 192.0.2.53>" in first, first
    files = sorted(tmp_path.glob("group_vars/all/*"))
    assert [yaml.safe_load(each.read_text()) for each in files] == [
        {"kube_encrypt_secret_data": True},
        {"kube_proxy_mode": "nftables"},
        {"upstream_dns_servers": ["192.0.2.53"]},
    ]
    assert "<nftables 192.0.2.53>" in run(tmp_path, "4.18.0", "192.0.2.54")


def test_host_without_a_usable_dns_server_stops_the_run(tmp_path):
    output = run(tmp_path, "6.8.0", "127.0.0.1")
    assert "no DNS server in common" in output and "TASK [debug]" not in output, output

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test two cluster directories whose hosts have the same address, each behind its own bastion."""

from __future__ import annotations

import json
import re

from conftest import run

BASTIONS = {"prod": "10.78.61.11", "staging": "10.78.61.12"}
SHARED = "192.0.2.77"
ASK = """
- import_playbook: k8n.cluster.__internal.reach
- hosts: k8s_cluster
  gather_facts: false
  tasks:
    - {raw: hostname, register: asked}
    - debug: {msg: "reached {{ asked.stdout | trim }}"}
"""


def test_each_directory_reaches_its_own_host_and_checks_its_bastions_key(
    boot, repository, tmp_path
):
    hosts = [{"name": name, "address": address} for name, address in BASTIONS.items()]
    state = boot(f"name: two-networks\nhosts: {json.dumps(hosts)}\n")
    key = state / "id_ed25519"
    (tmp_path / "ask.yml").write_text(ASK)
    agent = ("ssh-agent", "sh", "-c", f'ssh-add -q {key} && "$@"', "sh")
    # An apostrophe must survive ansible.cfg, the ProxyCommand's shell and ssh's own parser.
    home = tmp_path / "Bob's"

    def ask(name):
        return run(
            *agent, "ansible-playbook", str(tmp_path / "ask.yml"), cwd=home / name,
            env={"ANSIBLE_STDOUT_CALLBACK": "default"},
        )  # fmt: skip

    for name, address in BASTIONS.items():
        added = run(
            "ssh", "-F", str(state / "ssh_config"), name, f"sudo ip address add {SHARED} dev lo"
        )
        assert added.code == 0, added.output
        given = {
            "k8n_dir": str(home / name),
            "k8n_nodes": SHARED,
            "k8n_user": "server",
            "k8n_jump_host": f"server@{address}",
            "k8n_trust_host_keys": True,
            "k8n_kubespray_source": str(repository),
        }
        made = run(
            *agent, "ansible-playbook", "k8n.cluster.init", "-e", json.dumps(given), cwd=tmp_path
        )
        assert made.code == 0, made.output

    known_hosts = home / "staging/known_hosts"
    keys = known_hosts.read_text()
    known_hosts.write_text(re.sub(rf"(?m)^{BASTIONS['staging']} .*\n", "", keys))
    assert "reached prod" in ask("prod").output
    refused = ask("staging")
    assert refused.code == 4 and "reached" not in refused.output
    known_hosts.write_text(keys)
    assert "reached staging" in ask("staging").output

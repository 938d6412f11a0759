# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A worker that joins with --limit gets the certificate key of kubeadm-managed etcd. kubeadm is a mock."""

from __future__ import annotations

import sys

import yaml
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

KEY = "5e" * 32


def test_each_new_worker_gets_the_kubeadm_certificate_key_without_it_being_printed(tmp_path):
    plays = yaml.safe_load((isolated_ansible.CHECKOUT / "playbooks/kubespray.yml").read_text())
    (play,) = (each for each in plays if each.get("tags") == ["kubeadm"])
    play["tasks"].append({"assert": {"that": "kubeadm_certificate_key == '5e' * 32"}})
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play]))
    (tmp_path / "kubeadm").write_text(f"#!/bin/sh\necho Using certificate key:\necho {KEY}\n")
    (tmp_path / "kubeadm").chmod(0o700)
    (tmp_path / "hosts").write_text(
        f"[kube_control_plane]\na bin_dir={tmp_path} etcd_deployment_type=kubeadm\n[kube_node]\nb\nc\n[all:vars]\n"
        f"ansible_connection=local\nansible_become=false\nansible_python_interpreter={sys.executable}\n"
    )
    arguments = ["-v", "-i", "hosts", "play.yml", "--limit", "b,c", "-e", "k8n_playbook=scale"]
    done = isolated_ansible.ansible(tmp_path, "playbook", *arguments)
    assert done.stdout.count("All assertions passed") == 2, done.stdout
    assert KEY not in done.stdout

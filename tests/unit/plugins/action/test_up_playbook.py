# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the up playbook, which creates a cluster directory and deploys from it in a child run."""

from __future__ import annotations

import re
import shlex
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

KUBESPRAY = {
    "galaxy.yml": "version: 2.31.0\n",
    "meta/runtime.yml": 'requires_ansible: ">=2.17.0"\n',
    "playbooks/ansible_version.yml": "- hosts: all\n",
    "roles/etcd/defaults/main.yml": "etcd_dir: /etcd\n",
    "inventory/sample/group_vars/all/all.yml": "bin_dir: /usr/local/bin\n",
}
KEY = "AAAAC3NzaC1lZDI1NTE5AAAAIEefW1TBnt2IXbm8L10n2MYnnEytI+wo9pEPxAOE2b4a"
# A site.yml for `up` to start. It prints the variables and configuration that it sees, and then fails.
FAILING_SITE = """\
- name: What goes on
  hosts: all
  gather_facts: false
  tasks:
    - name: Say where
      ansible.builtin.debug:
        msg: "{{ inventory_hostname }} {{ ip }} {{ k8n_fetch_kubeconfig }}
          {{ lookup('config', 'HOST_KEY_CHECKING') }} {{ lookup('config', 'DEFAULT_FORKS') }}"
    - name: End as it likes
      ansible.builtin.fail:
        msg: with its own status
"""


def up(folder: Path, *arguments: str, **more: str) -> subprocess.CompletedProcess[str]:
    (folder / "home").mkdir(exist_ok=True)
    return isolated_ansible.ansible(
        folder, "playbook", "k8n.cluster.up", *arguments, ANSIBLE_LOCAL_TEMP=str(folder / "tmp"), COLUMNS="200",
        **more,
    )  # fmt: skip


def kubespray_inside(directory: Path) -> None:
    """Install a minimal Kubespray at the path that k8n.cluster.controller uses."""
    for name, text in KUBESPRAY.items():
        path = directory / ".k8n" / "controller" / "current" / "kubespray" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)


def test_up_without_a_terminal_names_the_missing_variable_instead_of_prompting(
    tmp_path: Path,
) -> None:
    done = up(tmp_path)
    assert done.returncode == 2, done.stdout
    assert "k8n_nodes: not set, and cluster.k8n.yml does not exist yet" in done.stdout
    done = up(tmp_path, "-e", "k8n_nodes=10.1.1.2", "-i", "hosts.ini", "-e", "k8n_nods=x")
    assert (
        "- -i hosts.ini: k8n.cluster.up creates its own inventory in k8n_dir."
        in done.stdout.replace(f"{tmp_path}/", "")
    )
    assert "- k8n_nods: this is not a k8n.cluster variable; did you mean k8n_nodes?" in done.stdout
    assert not (tmp_path / "cluster").exists()


def test_unknown_host_keys_fail_before_anything_is_written(tmp_path: Path) -> None:
    kubespray_inside(tmp_path / "cluster")
    done = up(tmp_path, "-e", "k8n_nodes=10.1.1.2-3")
    assert done.returncode == 2
    assert (
        "No SSH host key is known for 2 hosts (node-10-1-1-2, node-10-1-1-3), so Ansible cannot connect. Set "
        "k8n_known_hosts=FILE to supply their keys, or k8n_trust_host_keys=true" in done.stdout
    )
    assert not (tmp_path / "cluster" / "site.yml").exists()


def test_up_runs_site_yml_in_the_new_cluster_directory_and_returns_its_exit_code(
    tmp_path: Path,
) -> None:
    directory = tmp_path / "cluster"
    kubespray_inside(directory)
    (tmp_path / "keys").write_text(f"10.1.1.2,10.1.1.3 ssh-ed25519 {KEY}\n")
    # The user's own site.yml, which init does not overwrite.
    (directory / "site.yml").write_text(FAILING_SITE)
    given = ("-e", "k8n_nodes=10.1.1.2-3", "-e", "k8n_known_hosts=keys", "-u", "admin")
    done = up(tmp_path, *given)
    assert done.returncode == 2, done.stdout
    assert (
        f"Continuing with: ansible-playbook {directory}/site.yml -e k8n_nodes=10.1.1.2-3 -e k8n_known_hosts=keys "
        "-u admin -b -e" in done.stdout.replace("\\", "")
    )
    assert "node-10-1-1-2: node-10-1-1-2 10.1.1.2 True True 2\n" in done.stdout
    assert "with its own status" in done.stdout
    assert "\nnode-10-1-1-2  10.1.1.2  control plane, etcd, worker\n" in done.stdout
    # The suggested resume command must be the `up` command that the user typed, which works from the current directory.
    (again,) = re.findall(r"^To (?:retry|resume), .*:\n  (.*)$", done.stdout, re.M)
    assert again.endswith(
        " k8n.cluster.up -e k8n_nodes=10.1.1.2-3 -e k8n_known_hosts=keys -u admin"
    )
    assert list((tmp_path / "tmp").glob("*")) == [], "what the first run had is left"


def test_up_in_check_mode_writes_nothing_and_does_not_run_site_yml(tmp_path: Path) -> None:
    directory = tmp_path / "cluster"
    kubespray_inside(directory)
    (tmp_path / "keys").write_text(f"10.1.1.2 ssh-ed25519 {KEY}\n")
    done = up(tmp_path, "-e", "k8n_nodes=10.1.1.2", "-e", "k8n_known_hosts=keys", "--check")
    assert done.returncode == 0, done.stdout
    assert "Without check mode, the next command would be: ansible-playbook" in done.stdout
    assert not (directory / "site.yml").exists()
    assert after_the_recap(done.stdout) == ""


def test_k8n_nodes_that_omits_an_existing_host_is_refused(tmp_path: Path) -> None:
    directory = tmp_path / "cluster"
    kubespray_inside(directory)
    (tmp_path / "keys").write_text(f"10.1.1.2,10.1.1.3 ssh-ed25519 {KEY}\n")
    (directory / "site.yml").write_text(FAILING_SITE)
    assert "with its own status" in (
        up(tmp_path, "-e", "k8n_nodes=10.1.1.2-3", "-e", "k8n_known_hosts=keys").stdout
    )
    done = up(tmp_path, "-e", "k8n_nodes=10.1.1.2")
    assert "k8n_nodes omits hosts that are in cluster.k8n.yml: node-10-1-1-3." in (done.stdout)
    assert "For another cluster, set a different k8n_dir." in done.stdout
    assert "with its own status" not in done.stdout
    # Inside the cluster directory, up uses the existing inventory.
    done = up(directory)
    assert "node-10-1-1-3: node-10-1-1-3 10.1.1.3 True True 2\n" in done.stdout


def test_k8n_nodes_with_a_host_that_the_existing_inventory_lacks_is_refused(tmp_path: Path) -> None:
    directory = tmp_path / "cluster"
    kubespray_inside(directory)
    (tmp_path / "keys").write_text(f"10.1.1.2,10.1.1.3 ssh-ed25519 {KEY}\n")
    (directory / "site.yml").write_text(FAILING_SITE)
    (directory / "cluster.k8n.yml").write_text("plugin: k8n.cluster.ip_list\nnodes: 10.1.1.2\n")
    given = ("-e", "k8n_nodes=10.1.1.2-3", "-e", "k8n_known_hosts=keys")
    done = up(tmp_path, *given)
    assert "- k8n_nodes lists hosts that are not in cluster.k8n.yml: node-10-1-1-3." in done.stdout
    assert "with its own status" not in done.stdout
    # With init_overwrite, the same command succeeds and rewrites the inventory. The waiver allows its two etcd members.
    even = ("-e", '{"k8n_waivers": ["even_etcd"], "k8n_etcd": 2}')
    done = up(tmp_path, *given, "-e", "init_overwrite=cluster.k8n.yml", *even)
    assert "node-10-1-1-3: node-10-1-1-3 10.1.1.3 True True 2\n" in done.stdout


WRAPPER = """\
- {hosts: balancer, gather_facts: false, tasks: [{debug: {msg: "<on>"}}]}
- import_playbook: k8n.cluster.up
  vars: {k8n_nodes: 10.1.1.2, k8n_known_hosts: keys, k8n_fetch_kubeconfig: false, note: "{{ inventory_hostname }}"}
- hosts: balancer
  gather_facts: false
  tasks:
    - debug: {msg: "<off {{ hostvars.localhost.k8n_up_result.rc }}>"}
    - fail: {msg: smoke test}
"""
SITE = """\
- hosts: all
  gather_facts: false
  tasks: [{debug: {msg: "<site {{ note }} {{ k8n_fetch_kubeconfig }} {{ ip }}>"}}]
"""


@pytest.mark.slow
def test_imported_up_runs_between_the_surrounding_plays_with_the_vars_of_import_playbook(
    tmp_path: Path,
) -> None:
    kubespray_inside(tmp_path / "cluster")
    (tmp_path / "home").mkdir()
    (tmp_path / "keys").write_text(f"10.1.1.2 ssh-ed25519 {KEY}\n")
    (tmp_path / "cluster" / "site.yml").write_text(SITE)
    (tmp_path / "wrapper.yml").write_text(WRAPPER)
    done = isolated_ansible.ansible(tmp_path, "playbook", "-i", "balancer,", "wrapper.yml")
    assert done.returncode == 2
    assert re.findall(r"<((?:on|site|off)[^{>]*)>", done.stdout) == [
        "on", "site node-10-1-1-2 False 10.1.1.2", "off 0"
    ], done.stdout  # fmt: skip
    assert after_the_recap(done.stdout) == ""


def test_unresponsive_host_is_not_reported_as_a_host_key_problem(tmp_path, monkeypatch):
    kubespray_inside(tmp_path / "cluster")
    (tmp_path / "bin").mkdir()
    for name in ("ssh", "ssh-keyscan"):
        (tmp_path / "bin" / name).symlink_to("/bin/false")
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=":")
    done = up(tmp_path, "-e", "k8n_nodes=192.0.2.31 k8n_trust_host_keys=true")
    assert "No SSH server responds at 192.0.2.31 port 22." in done.stdout


def with_mock_ssh(folder, monkeypatch, script, *options):
    """Run up with a mock ssh. The Kubespray source is empty, so the run fails at the installation."""
    (folder / "bin").mkdir(exist_ok=True)
    (folder / "bin/ssh").write_text(f"#!/bin/sh\n{script}\n")
    (folder / "bin/ssh").chmod(0o755)
    (folder / "keys").write_text(f"192.0.2.31,192.0.2.32 ssh-ed25519 {KEY}\n")
    monkeypatch.setenv("PATH", str(folder / "bin"), prepend=":")
    given = "k8n_nodes=192.0.2.31-32 k8n_user=admin k8n_known_hosts=keys"
    return up(folder, "-e", f"{given} k8n_kubespray_source={folder}/bin", *options).stdout


@pytest.mark.slow
def test_up_stops_before_installing_and_suggests_dash_k_if_ssh_needs_a_password(
    tmp_path, monkeypatch
):
    output = with_mock_ssh(
        tmp_path, monkeypatch, "echo 'Permission denied (password).' >&2; exit 255"
    )
    last = "".join(re.findall(r".{1,80}|^$", output, re.M)[-23:])
    for expected in (
        "Permission denied (password)",
        "192.0.2.32",
        " -k ",
        "ssh-copy-id admin@",
        "rerun up",
    ):
        assert expected in last, output
    assert "k8n.cluster.controller :" not in output


@pytest.mark.slow
def test_up_tests_the_login_before_it_installs_kubespray(tmp_path, monkeypatch):
    output = with_mock_ssh(tmp_path, monkeypatch, "echo Linux")
    assert "k8n.cluster.controller :" in output.partition("login works on 2 hosts")[2], output
    assert "To retry" in after_the_recap(output)


def after_the_recap(output):
    return re.split(r"PLAY RECAP \*+\n(?:\S.*\n)+\n", output)[-1]


def with_site(folder, site, *options, **more):
    kubespray_inside(folder / "cluster")
    (folder / "keys").write_text(f"10.1.1.2 ssh-ed25519 {KEY}\n")
    (folder / "cluster/site.yml").write_text(site)
    return up(folder, "-e", "k8n_nodes=10.1.1.2 k8n_known_hosts=keys", *options, **more)


def test_input_error_and_retry_command_are_printed_after_the_play_recap(tmp_path):
    done = up(tmp_path, "-e", "k8n_nodes=10.1.1.2 k8n_nods=x ansible_password=s3cret-word")
    end = after_the_recap(done.stdout)
    assert done.returncode == 2
    assert end.startswith("FAILED.\n- k8n_nods: "), done.stdout
    assert re.search(r"\nTo (?:retry|resume), .*:\n  .* k8n.cluster.up -e ", end)
    assert done.stdout.count("did you mean k8n_nodes?") == 1
    assert "listed above" not in done.stdout.removesuffix(end)
    assert "s3cret-word" not in done.stdout


def test_summary_of_a_failed_deployment_is_printed_after_the_play_recap(tmp_path):
    done = with_site(tmp_path, FAILING_SITE)
    end = after_the_recap(done.stdout)
    assert done.returncode == 2
    assert end.startswith("FAILED"), done.stdout
    assert "with its own status" in end
    assert end.splitlines()[-2].startswith("To retry")
    assert done.stdout.count("To retry") == 1


def test_summary_of_a_successful_deployment_is_printed_after_the_play_recap(tmp_path):
    done = with_site(tmp_path, "- {hosts: all, gather_facts: false, tasks: [debug: ]}\n")
    assert done.returncode == 0
    assert after_the_recap(done.stdout).startswith("DONE"), done.stdout
    assert done.stdout.count("DONE") == 1


def test_up_reports_a_failure_if_site_yml_has_a_syntax_error(tmp_path):
    done = with_site(tmp_path, "- {hosts: all, taks: []}\n")
    end = after_the_recap(done.stdout)
    assert end.startswith("FAILED.\n"), done.stdout
    assert "site.yml exited with status 4" in end


def test_input_error_is_printed_by_the_failing_task_with_a_custom_stdout_callback(tmp_path):
    output = up(tmp_path, "-e", "k8n_nods=x", ANSIBLE_STDOUT_CALLBACK="minimal").stdout
    assert "did you mean k8n_nodes?" in output.partition("localhost | FAILED!")[0]
    assert "To retry" not in output


def encrypted(text: str) -> str:
    return str(VaultLib().encrypt(text, VaultSecret(b"secret")).decode())


def test_up_reads_vaulted_variables_and_stores_allow_even_etcd(tmp_path: Path) -> None:
    directory = tmp_path / "cluster"
    kubespray_inside(directory)
    (directory / "site.yml").write_text(FAILING_SITE.replace("{{ ip }}", "{{ bin_dir[6:] }}"))
    (tmp_path / "password").write_text("secret")
    (tmp_path / "keys").write_text(f"[10.1.1.2]:2222,[10.1.1.3]:2222 ssh-ed25519 {KEY}\n")
    variables = directory / "group_vars" / "all"
    variables.mkdir(parents=True)
    (variables / "vault.yml").write_text(encrypted("bin_dir: /from/vault"))
    inline = encrypted("2222").replace("\n", "\n  ")
    (variables / "port.yml").write_text(
        f"ansible_port: '{{{{ vault_port | int }}}}'\nvault_port: &v !vault |\n  {inline}\nansible_user: *v"
    )
    given = "k8n_nodes=10.1.1.2-3 k8n_known_hosts=keys k8n_etcd=2 allow_even_etcd=true"
    done = up(tmp_path, "-e", given, "--vault-id", "prod@password")
    assert "node-10-1-1-3  [10.1.1.3]:2222  etcd" in done.stdout
    assert "node-10-1-1-2 vault " in done.stdout
    assert yaml.safe_load((directory / "cluster.k8n.yml").read_text())["allow_even_etcd"] is True


def test_init_reads_an_encrypted_inventory_or_asks_for_the_password(tmp_path: Path) -> None:
    directory = tmp_path / "cluster"
    kubespray_inside(directory)
    (tmp_path / "password").write_text("secret")
    (tmp_path / "keys").write_text(f"10.1.1.2 ssh-ed25519 {KEY}\n")
    inventory = encrypted("plugin: k8n.cluster.ip_list\nnodes: 10.1.1.2\n")
    (directory / "cluster.k8n.yml").write_text(inventory)
    init = ("playbook", "k8n.cluster.init", "-e", "k8n_dir=cluster k8n_known_hosts=keys")
    done = isolated_ansible.ansible(tmp_path, *init)
    assert "Give this run the vault password" in done.stdout
    done = isolated_ansible.ansible(tmp_path, *init, ANSIBLE_VAULT_PASSWORD_FILE="password")
    assert done.returncode == 0, done.stdout
    assert (directory / "cluster.k8n.yml").read_text() == inventory


def test_advice_for_many_hosts_gives_a_dedicated_control_plane(tmp_path: Path) -> None:
    kubespray_inside(tmp_path / "cluster")
    (tmp_path / "cluster" / "site.yml").write_text(
        FAILING_SITE.replace("{{ ip }}", "{{ 'kube_node' in group_names }}")
    )
    (tmp_path / "keys").write_text(f"10.1.1.* ssh-ed25519 {KEY}\n")
    given = ("-e", "k8n_nodes=10.1.1.2-6", "-e", "k8n_known_hosts=keys")
    done = up(tmp_path, *given, "-e", "k8n_workers=10.1.1.2-6")
    assert "k8n_workers: node-10-1-1-2 would also be in the control plane" in done.stdout
    assert not (tmp_path / "cluster" / "cluster.k8n.yml").exists()
    advice = re.search(r"add: (-e .*)", up(tmp_path, *given).stdout)
    done = up(tmp_path, *given, *advice[1].split())
    assert re.findall(r"node-10-1-1-(\d) True ", done.stdout) in (["5", "6"], ["6", "5"])
    assert "With one control plane host" not in done.stdout


def test_a_clone_has_the_same_files_and_finds_its_own_known_hosts_from_anywhere(tmp_path):
    (tmp_path / "keys").write_text(f"10.1.1.2,10.1.1.3 ssh-ed25519 {KEY}\n")
    given = ("-e", "k8n_nodes=10.1.1.2-3 k8n_known_hosts=keys k8n_profile=hardened")
    first, second = tmp_path / "first", tmp_path / "the second"
    for directory in (first, second):
        kubespray_inside(directory)
        done = isolated_ansible.ansible(
            tmp_path,
            "playbook",
            "-i",
            "localhost,",
            "k8n.cluster.init",
            *given,
            "-e",
            f"k8n_dir='{directory}'",
        )
        assert done.returncode == 0 and "WARNING" not in done.stdout, done.stdout
    for name in ("ansible.cfg", ".k8n/init.json", "group_vars/k8s_cluster/production-hardened.yml"):
        assert (first / name).read_text() == (second / name).read_text()
    config = str(second / "ansible.cfg")
    listed = isolated_ansible.ansible(
        tmp_path, "inventory", "--list", "--yaml", ANSIBLE_CONFIG=config
    )
    arguments = re.search(
        r"ansible_ssh_args: (.*?)\n +(?:ip|etcd_member_name):", listed.stdout, re.S
    )[1]
    resolved = subprocess.check_output(
        ["ssh", "-G", *shlex.split(" ".join(arguments.split())), "host"], text=True
    )
    assert f"userknownhostsfile {second}/known_hosts\n" in resolved

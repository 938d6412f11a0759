# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Synthetic cases modelled on public bug reports, run with the real playbooks on localhost or a mock host."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from conftest import ROOT, Ran, run

PLAIN = {"ANSIBLE_STDOUT_CALLBACK": "default"}


@pytest.fixture(scope="module")
def small_kubespray(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A fake Kubespray checkout with only the files that init reads."""
    root = tmp_path_factory.mktemp("kubespray")
    files = {
        "meta/runtime.yml": 'requires_ansible: ">=2.17.0"\n',
        "playbooks/ansible_version.yml": "[]\n",
        "galaxy.yml": "version: 2.31.0\n",
        "roles/.keep": "",
        "inventory/sample/group_vars/all/all.yml": "---\n",
        "inventory/sample/group_vars/k8s_cluster/k8s_cluster.yml": "---\n",
    }
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return root


def init(folder: Path, kubespray: Path, *more: str, env: dict[str, str] | None = None) -> Ran:
    """Run init to create the cluster directory `prod` in `folder`."""
    return run(
        "ansible-playbook", "k8n.cluster.init", "-e", "k8n_dir=prod", "-e", f"kubespray_version={kubespray}", *more,
        cwd=folder, env={**PLAIN, **(env or {})},
    )  # fmt: skip


def test_cluster_directory_works_as_an_inventory_source(
    tmp_path: Path, small_kubespray: Path
) -> None:
    made = init(tmp_path, small_kubespray, "-e", "k8n_nodes=192.0.2.2-4")
    assert made.code == 0, made.output
    prod = tmp_path / "prod"
    wanted = run("ansible-inventory", "--graph", cwd=prod, env=PLAIN).output
    assert "node-192-0-2-4" in wanted

    assert run("ansible-inventory", "-i", ".", "--graph", cwd=prod, env=PLAIN).output == wanted

    # Add the files that Kubespray, this collection, ssh-keygen and editors leave in a cluster directory. Ansible must
    # not parse them as inventory.
    left = {
        "artifacts/admin.conf": "apiVersion: v1\nkind: Config\n",
        "artifacts/kubectl.sh": "#!/bin/bash\n",
        "credentials/kubeadm_certificate_key.creds": "secret\n",
        "reports/preflight.json": "{}\n",
        "reports/preflight.html": "<html></html>\n",
        "reports/preflight.xml": "<testsuite/>\n",
        "logs/run.log": "line\n",
        "activate": "PATH=x\n",
        "known_hosts.old": "host ssh-ed25519 A\n",
        "site.yml.2026-11-30~": "- hosts: all\n",
        ".k8n/facts/node-192-0-2-2": "{}\n",
    }
    for name, text in left.items():
        (prod / name).parent.mkdir(parents=True, exist_ok=True)
        (prod / name).write_text(text)

    assert run("ansible-inventory", "-i", ".", "--graph", cwd=prod, env=PLAIN).output == wanted
    # An error in a real inventory file is still reported.
    (prod / "more.k8n.yml").write_text("plugin: k8n.cluster.ip_list\nnodes: 1.2.3.400\n")
    broken = run("ansible-inventory", "-i", ".", "--graph", cwd=prod, env=PLAIN)
    assert broken.code != 0
    assert "1.2.3.400" in broken.output


# Turn off the checks that depend on the test machine's internet access and init system.
OFF = '{"k8n_checks": {"download_unreachable": "off", "registry_unreachable": "off", "systemd_missing": "off"}}'


def preflight(folder: Path, inventory: str, *more: str, env: dict[str, str] | None = None) -> Ran:
    """Write the inventory text to a file and run preflight on it."""
    (folder / "hosts.yaml").write_text(inventory)
    return run(
        "ansible-playbook", "-i", "hosts.yaml", "-b", "k8n.cluster.preflight",
        "-e", "k8n_between=false", "-e", OFF, *more,
        cwd=folder, env={**PLAIN, **(env or {})},
    )  # fmt: skip


LOCAL = "ansible_connection: local, ansible_python_interpreter: /usr/bin/python3"


def test_etcd_members_are_the_control_plane_hosts_with_kubeadm_etcd(
    tmp_path: Path, kubespray: Path
) -> None:
    ran = preflight(
        tmp_path,
        f"""\
all:
  vars: {{{LOCAL}, etcd_deployment_type: kubeadm}}
  hosts:
    node1: {{ip: 192.0.2.2}}
    node2: {{ip: 192.0.2.3}}
    node3: {{ip: 192.0.2.4}}
  children:
    kube_control_plane: {{hosts: {{node1: , node2: }}}}
    kube_node: {{hosts: {{node1: , node2: , node3: }}}}
    etcd: {{hosts: {{node1: , node2: , node3: }}}}
""",
        "-e", f"k8n_report_dir={tmp_path}",
    )  # fmt: skip

    assert (
        "etcd: 2 members, majority 2, survives no loss.\n"
        "kubeadm runs an etcd member on each host of kube_control_plane (etcd_deployment_type: kubeadm). The etcd "
        "group (node1, node2, node3) is ignored; list the same hosts in it, or leave it empty.\n"
    ) in ran.output
    document = json.loads((tmp_path / "preflight.json").read_text())
    even = [each for each in document["findings"] if each.get("check") == "even_etcd"]
    assert [each["severity"] for each in even] == ["block"]
    # The fix must name kube_control_plane, because that is the group that determines the etcd members in this
    # inventory.
    made = "List only node1, node2 and node3 in the inventory group kube_control_plane"
    assert any(made in str(each) for each in document["fixes"])


@pytest.mark.skipif(
    os.getuid() != 0, reason="the host is this machine, and prepare must be root on it"
)
@pytest.mark.parametrize("keeps", [False, True])
def test_host_is_renamed_only_if_override_system_hostname_is_true(
    keeps: bool, tmp_path: Path, kubespray: Path
) -> None:
    own = os.uname().nodename
    inventory = f"""\
all:
  vars: {{{LOCAL}, override_system_hostname: {str(not keeps).lower()}}}
  hosts:
    kube-1: {{ip: 192.0.2.2}}
  children:
    kube_control_plane: {{hosts: {{kube-1: }}}}
    kube_node: {{hosts: {{kube-1: }}}}
    etcd: {{hosts: {{kube-1: }}}}
"""
    looked = preflight(tmp_path, inventory)
    assert ("hostname_mismatch:" in looked.output) is not keeps

    prepared = run(
        "ansible-playbook", "-i", "hosts.yaml", "k8n.cluster.prepare", "--check", "--diff",
        cwd=tmp_path, env=PLAIN,
    )  # fmt: skip
    assert prepared.code == 0, prepared.output
    assert ("+hostname = kube-1" in prepared.output) is not keeps
    # The first name in the /etc/hosts line is the canonical name, so a kept hostname comes first.
    assert f"+192.0.2.2 {f'{own} kube-1' if keeps else 'kube-1'}\n" in prepared.output


def test_preflight_rejects_a_registry_host_that_is_a_url(tmp_path: Path, kubespray: Path) -> None:
    ran = preflight(
        tmp_path,
        """\
all:
  vars:
    ansible_connection: local
    ansible_python_interpreter: /usr/bin/python3
    registry_host: http://127.0.0.1:1/home/
    kube_image_repo: "{{ registry_host }}"
    gcr_image_repo: "{{ registry_host }}"
    github_image_repo: "{{ registry_host }}"
    docker_image_repo: "{{ registry_host }}"
    quay_image_repo: "{{ registry_host }}"
    etcd_download_url: http://127.0.0.1:1/etcd.tar.gz
  hosts:
    vm: {ip: 192.0.2.2}
  children:
    kube_control_plane: {hosts: {vm: }}
    kube_node: {hosts: {vm: }}
    etcd: {hosts: {vm: }}
""",
        "-e", f"k8n_report_dir={tmp_path}", "-e", '{"k8n_checks": {"systemd_missing": "off"}}',
    )  # fmt: skip

    document = json.loads((tmp_path / "preflight.json").read_text())
    found = {each["check"]: each["message"] for each in document["findings"]}
    assert ran.code != 0
    assert found["registry_invalid"].startswith("registry_host is 'http://127.0.0.1:1/home/', ")
    # The invalid registry was not contacted, and neither was any other.
    assert "registry_unreachable" not in found
    assert "etcd_download_url" in str(document["fixes"])


@pytest.mark.parametrize(
    ("inventory", "named"),
    [
        (
            "[kube_control_plane]\ncp-0\n[etcd]\ncp-0\n[kube-node]\nworker-a\nworker-b\n"
            "[k8s-cluster:children]\nkube_control_plane\nkube-node\n",
            ("kube-node", "k8s-cluster", "worker-a, worker-b"),
        ),
        (
            "[kube-master]\nnode1\n[etcd]\nnode1\n[kube-node]\nnode2\n[k8s-cluster:children]\nkube-master\nkube-node\n",
            ("kube-master", "kube-node", "k8s-cluster", "node1", "node2"),
        ),
    ],
)
@pytest.mark.parametrize(
    "playbook", ["preflight", "__internal.check_kubespray", "prepare", "renew", "verify"]
)
def test_outdated_group_names_are_reported_with_their_hosts(
    playbook: str, inventory: str, named: tuple[str, ...], tmp_path: Path, kubespray: Path
) -> None:
    (tmp_path / "hosts.ini").write_text(f"{inventory}[all:vars]\nansible_connection=local\n")
    ran = run(
        "ansible-playbook", "-i", "hosts.ini", "-b", f"k8n.cluster.{playbook}", "-e", "k8n_between=false",
        cwd=tmp_path, env={**PLAIN, "ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3"},
    )  # fmt: skip
    assert ran.code != 0
    assert all(name in ran.output for name in named), ran.output
    assert "has an outdated name" in ran.output


AUDIT = ROOT / "tests/unit/plugins/plugin_utils/_kubespray/assertions/audit_tree.py"


def test_audit_reports_failing_kubespray_assertions_that_cannot_be_waived(
    tmp_path: Path, kubespray: Path
) -> None:
    # The values for Kubespray's run_once assertions are on the first host, because those assertions see only its
    # variables.
    hosts = {
        "first": {
            "kubelet_static_pod_path": "/etc/k8s",
            "kube_network_plugin": "weave",
            "download_localhost": True,
        },
        "second": {"kube_version": "1.36.9"},
        "third": {"kube_version": "v1.33.1"},
        "well": {},
    }
    groups = {name: {"hosts": {"well": None}} for name in ("kube_control_plane", "etcd")}
    groups["kube_node"] = {"hosts": dict.fromkeys(hosts)}
    (tmp_path / "hosts.json").write_text(json.dumps({"all": {"hosts": hosts, "children": groups}}))
    asked = {
        "inventory": str(tmp_path / "hosts.json"),
        "facts": {name: {"ansible_architecture": "x86_64"} for name in hosts},
        "playbook": "cluster",
        "play_vars": {},
        "limit": None,
        "measured": {},
    }
    done = subprocess.run(
        [sys.executable, str(AUDIT)], input=json.dumps(asked), stdout=subprocess.PIPE, text=True, check=True
    )  # fmt: skip
    failing = {
        gate["id"]: [host for failure in gate["failures"] for host in failure["hosts"]]
        for gate in json.loads(done.stdout)["report"]
        if gate["state"] == "fails" and not gate["waivable"]
    }
    assert failing == {
        "fail_if_removed_variables_are_used": ["first"],
        "stop_if_unsupported_options_selected": ["first"],
        "stop_if_download_localhost_is_enabled_but_download_run_once_is_not": ["first"],
        "stop_if_unsupported_version_of_kubernetes": ["third"],
        "download_file_check_if_requested_kubernetes_are_supported": ["second", "third"],
    }


@pytest.mark.parametrize(
    ("playbook", "given", "said"),
    [
        (
            "preflight",
            ("-e", "k8n_betwen=false"),
            "k8n_betwen: this is not a k8n.cluster variable; did you mean k8n_between?",
        ),
        (
            "verify",
            ("-e", "k8n_betwen=false"),
            "k8n_betwen: this is not a k8n.cluster variable; did you mean k8n_between?",
        ),
        (
            "__internal.check_kubespray",
            ("-e", "k8n_waiver=x"),
            "k8n_waiver: this is not a k8n.cluster variable; did you mean k8n_waivers?",
        ),
        ("init", ("-e", "k8n_dir=p", "-e", "k8n_node=10.0.0.1"), "did you mean k8n_nodes?"),
        ("controller", ("-e", "k8n_dir=p", "-e", "k8n_araa=1"), "did you mean k8n_ara?"),
        (
            "init",
            ("-e", "k8n_dir=p", "-e", "k8n_nodes=10.0.0.1 10.0.0.2 10.0.0.3"),
            "Pass the value with commas instead of spaces, -e k8n_nodes=10.0.0.1,10.0.0.2,10.0.0.3.",
        ),
    ],
)
def test_unknown_variable_or_space_separated_list_is_rejected(
    playbook: str, given: tuple[str, ...], said: str, tmp_path: Path, kubespray: Path
) -> None:
    (tmp_path / "hosts.ini").write_text(
        "[kube_control_plane]\nn1 ansible_connection=local\n[etcd]\nn1\n[kube_node]\nn1\n"
    )
    ran = run(
        "ansible-playbook",
        "-i",
        "hosts.ini",
        "-b",
        f"k8n.cluster.{playbook}",
        *given,
        cwd=tmp_path,
        env=PLAIN,
    )
    assert ran.code != 0
    assert said in ran.output, ran.output
    assert not (tmp_path / "p").exists()


ROCKY = """\
NAME="Rocky Linux"
VERSION="9.5 (Blue Onyx)"
ID="rocky"
ID_LIKE="rhel centos fedora"
VERSION_ID="9.5"
PLATFORM_ID="platform:el9"
PRETTY_NAME="Rocky Linux 9.5 (Blue Onyx)"
"""


def can_say_that_it_is_rocky() -> bool:
    return os.getuid() == 0 and run("unshare", "-m", "true").code == 0


@pytest.mark.skipif(
    not can_say_that_it_is_rocky(), reason="it takes root and mount namespaces to be another system"
)
def test_prepare_check_mode_succeeds_on_rocky_linux_without_distribution_specific_tasks(
    tmp_path: Path,
) -> None:
    (tmp_path / "os-release").write_text(ROCKY)
    (tmp_path / "hosts.ini").write_text(
        "[kube_control_plane]\nb2 ip=192.0.2.2 ansible_connection=local ansible_python_interpreter=/usr/bin/python3\n"
    )
    ran = run(
        "unshare", "-m", "sh", "-c", 'mount --bind os-release /etc/os-release && exec "$@"', "sh",
        "ansible-playbook", "-i", "hosts.ini", "k8n.cluster.prepare", "--check", "-e", "prepare_hostname=false",
        cwd=tmp_path, env=PLAIN,
    )  # fmt: skip
    assert ran.code == 0, ran.output
    assert "rocky" not in ran.output.lower()


KEYSCAN = """\
#!/bin/bash
# In place of ssh-keyscan: answers on port 2222 only.
while [ $# -gt 0 ]; do case $1 in -p) port=$2; shift ;; -T|-t) shift ;; --) ;; *) host=$1 ;; esac; shift; done
[ "$port" = 2222 ] && { echo "[$host]:2222 $HOST_KEY"; exit 0; }
echo "$host: Connection timed out" >&2
exit 1
"""


@pytest.mark.parametrize(
    "variables",
    [
        "ansible_port: 2222\n",
        "ansible_ssh_port: 2222\n",
        'ansible_port: "{{ our_port }}"\nour_port: 2222\n',
    ],
)
def test_init_scans_host_keys_on_the_configured_ssh_port(
    variables: str, tmp_path: Path, small_kubespray: Path
) -> None:
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", str(tmp_path / "key"))
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin" / "ssh-keyscan").write_text(KEYSCAN)
    (tmp_path / "bin" / "ssh-keyscan").chmod(0o755)
    key = (tmp_path / "key.pub").read_text().strip()
    env = {"PATH": f"{tmp_path / 'bin'}:{os.environ['PATH']}", "HOST_KEY": key}
    made = init(
        tmp_path,
        small_kubespray,
        "-e",
        "k8n_nodes=192.0.2.12",
        "-e",
        "k8n_trust_host_keys=true",
        env=env,
    )
    assert "node-192-0-2-12  192.0.2.12  22    192.0.2.12: Connection timed out\n" in made.output
    assert "If the SSH port or address differs" in made.output

    (tmp_path / "prod/group_vars/k8s_cluster/z-mine.yml").write_text(variables)
    again = init(tmp_path, small_kubespray, "-e", "k8n_trust_host_keys=true", env=env)

    assert again.code == 0, again.output
    assert f"[192.0.2.12]:2222 {key}" in (tmp_path / "prod/known_hosts").read_text()


FAKE_SSH = """\
#!/bin/bash
# In place of ssh: reaches nobody, and notes whether it was told to go through the bastion, or how else.
case " $* " in *" -O check "*) exit 255 ;; esac
way=directly
case "$*" in *127.0.1.1[!0-9]*) way=bastion ;; *our-jump*) way=ours ;; esac
echo "$way" >> "$SSH_LOG"
echo "ssh: connect to host here port 22: Connection timed out" >&2
exit 255
"""
BEHIND = """\
all:
  hosts:
    node1: {ansible_host: 127.0.1.11, ansible_user: user, ip: 10.250.0.11%s}
    bastion: {ansible_host: 127.0.1.1%s}
  children:
    kube_control_plane: {hosts: {node1: }}
    kube_node: {hosts: {node1: }}
    etcd: {hosts: {node1: }}
    bastion: {hosts: {bastion: }}
"""
AS_USER = ", ansible_user: user"


def ways(folder: Path, *words: str) -> set[str]:
    """Run a playbook with a fake ssh, and return how it tried to connect to the hosts.

    Each item is "directly", "bastion" (through the inventory's bastion host) or "ours" (through the user's ProxyJump).
    """
    (folder / "ssh").write_text(FAKE_SSH)
    (folder / "ssh").chmod(0o755)
    log = folder / "ssh.log"
    run(
        "ansible-playbook", "-i", "hosts.yaml", "-b", *words,
        cwd=folder,
        env={**PLAIN, "ANSIBLE_SSH_EXECUTABLE": str(folder / "ssh"), "SSH_LOG": str(log), "ANSIBLE_SSH_RETRIES": "0"},
    )  # fmt: skip
    return set(log.read_text().split())


@pytest.mark.parametrize(
    ("playbook", "own", "user", "way"),
    [
        ("preflight", "", AS_USER, "bastion"),
        ("preflight", ", ansible_ssh_common_args: -o ProxyJump=our-jump", AS_USER, "ours"),
        ("prepare", "", AS_USER, "bastion"),
        ("verify", "", AS_USER, "bastion"),
        ("audit", "", AS_USER, "bastion"),
    ],
)
def test_ssh_goes_through_the_bastion_unless_the_host_sets_its_own_proxyjump(
    playbook: str, own: str, user: str, way: str, tmp_path: Path, kubespray: Path
) -> None:
    (tmp_path / "hosts.yaml").write_text(BEHIND % (own, user))
    assert ways(tmp_path, f"k8n.cluster.{playbook}", "-e", "k8n_between=false") == {way}


def test_delegate_outside_the_limit_is_reached_through_the_bastion(
    tmp_path: Path, kubespray: Path
) -> None:
    """The snapshot and renew playbooks rely on this when they delegate to a control plane host outside --limit."""
    inventory = yaml.safe_load(BEHIND % ("", AS_USER))
    inventory["all"]["children"]["kube_node"]["hosts"]["node2"] = {"ansible_host": "127.0.1.12"}
    (tmp_path / "hosts.yaml").write_text(yaml.safe_dump(inventory))
    asks = {
        "hosts": "node2",
        "gather_facts": False,
        "tasks": [{"ping": {}, "delegate_to": "node1"}],
    }
    (tmp_path / "site.yml").write_text(
        yaml.safe_dump([{"import_playbook": "k8n.cluster.__internal.reach"}, asks])
    )
    assert ways(tmp_path, "site.yml", "--limit", "node2") == {"bastion"}


def test_bastion_without_ansible_user_is_rejected(tmp_path: Path, kubespray: Path) -> None:
    (tmp_path / "hosts.yaml").write_text(BEHIND % ("", ""))
    ran = run(
        "ansible-playbook", "-i", "hosts.yaml", "-b", "k8n.cluster.preflight", "-e", "k8n_between=false",
        cwd=tmp_path, env=PLAIN,
    )  # fmt: skip
    assert ran.code != 0
    assert "Set ansible_host and ansible_user for bastion." in ran.output

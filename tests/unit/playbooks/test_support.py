# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The support bundle and the evidence of a failed run, with real playbook runs.

The hosts are mocks: they are this machine, and journalctl and systemctl are stubs that report a failing kubelet.
Kubespray is a stub too, unless a test says otherwise.
"""

import base64
import json
import sys
import tarfile

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

KUBESPRAY = "collections/ansible_collections/kubernetes_sigs/kubespray"
KEY = "-----BEGIN EC PRIVATE KEY-----\nMHcPLANTEDpem\nabc=\n-----END EC PRIVATE KEY-----"
ENCODED = base64.b64encode(KEY.encode()).decode()
# Secrets that no variable has, so that only their form reveals them.
IN_LOG = [
    KEY,
    json.dumps({"stdout": KEY}),
    f"    client-key-data: {ENCODED}",
    json.dumps({"content": ENCODED}),
    "    token: eyJhbGciOiJPLANTED.eyJzdWIi.c2ln",
    "kubeadm join --token abcdef.planted123456789 --certificate-key PLANTEDcertificate",
    json.dumps(
        {"cmd": ["login", "--password", "PLANTEDargv"], "registry_password": "PLANTED json"}
    ),
    json.dumps({"stdout": json.dumps({"password": "PLANTEDnested"})}),
    "GET https://me:PLANTEDurl@example.test/a?token=PLANTEDquery",
    "Authorization: Bearer PLANTEDbearer000",
    "DB_PASSWORD=PLANTEDenvironment",
    "[upload-certs] Using certificate key:\n" + "ab" * 32,
]
# Secrets of the variables and files, which the logs have without any hint.
KNOWN = [
    "PLANTEDvariable",
    "PLANTEDnestedvar",
    "PLANTEDvault",
    "PLANTEDcreds",
    "PLANTEDproxy",
    "PLANTEDsudo",
]
ERROR = f"containerd: failed to load TOML: {' '.join(KNOWN)} the end of the line"
FILES = {
    "hosts": f"[kube_control_plane]\nn1\n[etcd]\nn1\n[kube_node]\nn1\nn2 ansible_connection=ssh\n[all:vars]\n"
    f"ansible_connection=local\nansible_become=false\nansible_python_interpreter={sys.executable}\n",
    "group_vars/all/main.yml": json.dumps(
        {
            "registry_password": KNOWN[0],
            "registry_logins": [{"username": "me", "password": KNOWN[1]}],
            "http_proxy": f"http://me:{KNOWN[4]}@proxy.test",
            "restart_units": True,
            "kubelet_max_pods": 99,
        }
    ),
    "group_vars/all/other.yml": VaultLib()
    .encrypt(f"motto: {KNOWN[2]}", VaultSecret(b"vault"))
    .decode(),
    "credentials/key.creds": KNOWN[3],
    "sudo": KNOWN[5],
    "vault": "vault",
    "artifacts/admin.conf": "PLANTEDkubeconfig",
    ".k8n/key.json": "PLANTEDkey",
    ".k8n/steps.json": "{",
    "reports/verify.json": json.dumps({"message": KNOWN[0]}),
    "logs/2027-01-01T00-00-00-up.log": "older",
    "logs/2027-01-02T00-00-00-up.log": "\n".join([*IN_LOG, *KNOWN, "the last line"]),
    "bin/ssh": "#!/bin/sh\necho No route to host >&2\nexit 255\n",
    "bin/journalctl": f'#!/bin/sh\ncase "$*" in *INVOCATION*) echo "1.0 n1 containerd[1]: {ERROR}";; esac\n',
    "bin/systemctl": '#!/bin/sh\n[ "$1" != show ] || printf "%s\\n" Id=containerd.service SubState=auto-restart '
    "Result=exit-code ExecMainStatus=1\n",
    f"{KUBESPRAY}/galaxy.yml": "version: 2.31.0\n",
    f"{KUBESPRAY}/meta/runtime.yml": 'requires_ansible: ">=2.17.0"\n',
    f"{KUBESPRAY}/roles/kubespray_defaults/defaults/main.yml": "unit: containerd\nkubelet_max_pods: 110\n"
    "registry_password: ''\n",
    f"{KUBESPRAY}/roles/runtime/tasks/main.yml": "- name: Restart\n  command: 'false {{ unit }}'\n"
    "  when: restart_units\n",
    f"{KUBESPRAY}/playbooks/ansible_version.yml": "- hosts: all\n",
    f"{KUBESPRAY}/playbooks/cluster.yml": "- {hosts: n1, gather_facts: false, any_errors_fatal: true, "
    "roles: [kubespray_defaults, runtime]}\n",
    "site.yml": "- import_playbook: k8n.cluster.__internal.reach\n"
    "- import_playbook: kubernetes_sigs.kubespray.cluster\n",
    "own.yml": "- import_playbook: k8n.cluster.__internal.reach\n"
    "- {hosts: n1, gather_facts: false, tasks: [command: 'false']}\n",
}


@pytest.fixture
def run(tmp_path):
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o700 if name.startswith("bin/") else 0o600)

    def playbook(name, **variables):
        options = (
            "-i",
            "hosts",
            "--vault-password-file",
            "vault",
            "--become-password-file",
            "sudo",
        )
        path = f"{tmp_path}/bin:/usr/bin:/bin"
        return isolated_ansible.ansible(
            tmp_path, "playbook", *options, name, PATH=path, **variables
        )

    return playbook


def test_bundle_of_a_broken_cluster_lists_its_content_and_has_no_planted_secret(run, tmp_path):
    done = run("k8n.cluster.support")
    assert done.returncode == 0, done.stdout
    (path,) = tmp_path.glob("reports/k8n-support-*.tar.gz")
    assert path.stat().st_mode & 0o777 == 0o600
    with tarfile.open(path) as archive:
        texts = {
            each.name.partition("/")[2]: archive.extractfile(each).read().decode()
            for each in archive
        }
    log = "logs/2027-01-02T00-00-00-up.log"
    assert [*texts] == [
        "hosts.json",
        log,
        "reports/verify.json",
        "settings.json",
        "state/steps.json",
        "versions.json",
    ]
    assert all(f"  {name}\n" in done.stdout for name in texts)
    assert texts[log].endswith("the last line")
    hosts = json.loads(texts["hosts.json"])
    assert "failed to load TOML" in str(hosts["n1"]["evidence"])
    assert "No route to host" in hosts["n2"]["evidence"]
    assert json.loads(texts["settings.json"])["kubelet_max_pods"] == {"99": ["n1", "n2"]}
    for secret in ("planted", ENCODED[40:80].lower(), "ab" * 32):
        assert [
            line
            for line in "\n".join([*texts.values(), done.stdout]).splitlines()
            if secret in line.lower()
        ] == []


@pytest.mark.parametrize(
    "callback",
    [pytest.param("default", marks=pytest.mark.quick), "minimal", "k8n.cluster.progress"],
)
def test_failed_kubespray_task_shows_the_hosts_error_and_its_own_variables(run, callback):
    done = run("site.yml", ANSIBLE_STDOUT_CALLBACK=callback)
    assert done.returncode == 2, done.stdout
    for expected in (
        "It ran because: restart_units",
        "restart_units = True, from group_vars/all/main.yml",
        "unit = 'containerd', from a role's defaults",
        "n1, containerd.service exited with status 1",
        f"> containerd: failed to load TOML: {' '.join(['HIDDEN'] * 6)} the end of the line",
        "Could not read n2",
    ):
        assert expected in done.stdout, done.stdout
    assert "PLANTED" not in done.stdout
    assert "the end of the line" in " ".join(" ".join(done.stdout.splitlines()[-23:]).split())


def test_check_module_prints_its_fix_once_unless_the_result_is_registered(run, tmp_path):
    for more, has_copies in (("", False), (", register: result", True)):
        tasks = f"[{{k8n.cluster.hostname_check: {{expected: other}}{more}}}]"
        play = f"- {{hosts: kube_node, gather_facts: false, vars: {{ansible_connection: local}}, tasks: {tasks}}}"
        (tmp_path / "check.yml").write_text(play)
        output = run("check.yml").stdout
        assert output.count("FAILED!") == 2, output
        assert (
            output.count("it updates /etc/hosts before it sets the hostname") > 1
        ) == has_copies, output


def test_failure_of_the_users_own_task_reads_no_host(run):
    done = run("own.yml")
    assert done.returncode == 2
    assert done.stdout.partition("PLAY RECAP")[2].count("\n") == 3, done.stdout

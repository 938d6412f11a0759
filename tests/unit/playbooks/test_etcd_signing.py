# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that a run with --limit can sign etcd certificates on the first etcd host, even if that has only the CA.

The task that inspects the hosts and the ansible.utils collection are mocks.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys

import pytest
import yaml
from ansible.release import __version__ as CORE
from ansible_collections.k8n.cluster.tests.sessions._environment import wanted_core
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import COLLECTIONS, needs_kubespray

pytestmark = needs_kubespray

ADDRESSES = {"a": "192.0.2.1", "b": "192.0.2.2"}
CONFIG, SCRIPT = "openssl.conf", "etcd-scripts/make-ssl-etcd.sh"


def provide(folder, probed, addresses):
    plays = yaml.safe_load((isolated_ansible.CHECKOUT / "playbooks/kubespray.yml").read_text())
    (play,) = (each for each in plays if "etcd-secrets" in each.get("tags", ()))
    (folder / "play.yml").write_text(yaml.safe_dump([play]))
    members = {host: {"bin_dir": str(folder), "etcd_config_dir": str(folder)} for host in ADDRESSES}
    members["b"] = dict.fromkeys(members["b"], str(folder / "not-the-first"))
    for host, ip in addresses.items():
        members[host] |= {"main_ip": ip, "main_ips": [ip], "main_access_ips": [ip]}
    inventory = {"etcd": {"hosts": members}, "kube_node": {"hosts": {"c": {}}}}
    (folder / "hosts.yml").write_text(yaml.safe_dump(inventory))
    # A mock of the test ansible.utils.ip_address, which Kubespray's template uses. Unit tests lack that collection.
    tests = folder / "collections/ansible_collections/ansible/utils/plugins/test"
    tests.mkdir(parents=True)
    (tests / "ip_address.py").write_text(
        "class TestModule:\n    def tests(self):\n        return {'ip_address': lambda text: text[0] in '1:'}\n"
    )
    given = {
        "__k8n_outside": {"results": [probed]},
        "ansible_become": False,
        "ansible_python_interpreter": sys.executable,
    }
    done = isolated_ansible.ansible(
        folder, "playbook", "-i", "hosts.yml", "-c", "local", "play.yml", "--limit", "b,c", "-e", json.dumps(given),
        ANSIBLE_COLLECTIONS_PATH=f"collections:{isolated_ansible.CHECKOUT.parents[2]}:{COLLECTIONS}",
    )  # fmt: skip
    assert done.returncode == 0, done.stdout
    assert "...ignoring" not in done.stdout


@pytest.mark.skipif(
    not CORE.startswith(f"{wanted_core()}."),
    reason="Kubespray's openssl.conf template numbers its entries only on the ansible-core that Kubespray requires.",
)
def test_kubesprays_script_can_sign_etcd_certificates_with_the_files_that_the_play_writes(tmp_path):
    provide(tmp_path, {"item": "a", "key_files": ["ca-key.pem"]}, ADDRESSES)
    subprocess.run(
        [tmp_path / SCRIPT, "-f", tmp_path / CONFIG, "-d", tmp_path / "ssl"],
        env={**os.environ, "MASTERS": "b", "HOSTS": "c"},
        check=True,
    )
    for name in ("member-b.pem", "node-c.pem"):
        verify = ["openssl", "verify", "-CAfile", "ca.pem", "-verify_ip", ADDRESSES["b"], name]
        assert subprocess.run(verify, cwd=tmp_path / "ssl", check=False).returncode == 0


def test_existing_openssl_config_is_not_overwritten(tmp_path):
    (tmp_path / CONFIG).write_text("edited")
    provide(tmp_path, {"item": "a", "key_files": ["ca-key.pem"]}, ADDRESSES)
    assert (tmp_path / CONFIG).read_text() == "edited"
    assert (tmp_path / SCRIPT).exists()


@pytest.mark.parametrize(
    ("probed", "addresses"),
    [
        ({"item": "a", "key_files": []}, ADDRESSES),
        ({"item": "a", "unreachable": True}, ADDRESSES),
        ({"item": "b", "key_files": ["ca-key.pem"]}, ADDRESSES),
        ({"item": "a", "key_files": ["ca-key.pem"]}, {}),
        ({"item": "a", "key_files": ["ca-key.pem"]}, {**ADDRESSES, "b": "192.0.2.2\n.include /x"}),
    ],
    ids=["no CA", "unreachable", "another host", "no cached facts", "not an address"],
)
def test_openssl_config_and_signing_script_are_not_written_without_a_ca_or_valid_addresses(
    tmp_path, probed, addresses
):
    provide(tmp_path, probed, addresses)
    assert not (tmp_path / CONFIG).exists()
    assert not (tmp_path / SCRIPT).parent.exists()

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the validation of k8n_api_address, k8n_profile and a personal kubeconfig's options."""

from __future__ import annotations

import ipaddress

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import (
    kubeconfig,
    personal,
    plan,
    production,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.mistakes import InitError
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.nodes import Target
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.record import checksum
from cryptography import x509

HOSTS = [
    Target("a", "10.0.1.1", groups=["kube_control_plane"]),
    Target("b", "203.0.113.2", own=["10.0.1.2"], groups=["kube_control_plane"]),
    Target("c", "10.9.9.9", groups=["kube_node"]),
]
ANSWERS = production._answers


@pytest.fixture(autouse=True)
def mock_network(monkeypatch):
    monkeypatch.setattr(production, "_answers", lambda wanted: str(wanted.ip) == "10.0.1.77")


@pytest.mark.parametrize(
    ("given", "error"),
    [
        ("api.example.org", "is not an IP address"),
        ("10.0.1.2", "is in use by b"),
        ("10.0.1.77", "a machine responds there"),
        ("10.0.2.100", "outside the subnet of a"),
        ("fd00::100", "outside the subnet of a"),
        ("10.0.1.255", "not a host address"),
    ],
)
def test_a_bad_address_is_refused(tmp_path, given, error):
    with pytest.raises(InitError, match=error):
        production.api_address(given, HOSTS, tmp_path)


def test_the_advised_prefix_length_is_accepted(tmp_path):
    with pytest.raises(InitError, match=r"as in 10\.0\.2\.100/22"):
        production.api_address("10.0.2.100", HOSTS, tmp_path)
    assert production.api_address(" 10.0.2.100/22 ", HOSTS, tmp_path)["address"] == "10.0.2.100"


def test_a_refused_connection_shows_a_machine():
    assert ANSWERS(ipaddress.ip_interface("127.0.0.77"))


def test_the_cluster_may_respond_at_its_own_address(tmp_path):
    (path := tmp_path / production.ADDRESS_FILE).parent.mkdir(parents=True)
    path.write_text('kube_vip_address: "10.0.1.77"\n')
    assert not production.api_address("10.0.1.77", HOSTS, tmp_path)["uses_ipvs"]
    (tmp_path / ".k8n").mkdir()
    (tmp_path / ".k8n/deployed.json").touch()
    assert production.api_address("10.0.1.77", HOSTS, tmp_path)["uses_ipvs"]


def test_init_keeps_the_files_without_the_options_and_ignores_no_new_address(tmp_path):
    (path := tmp_path / production.ADDRESS_FILE).parent.mkdir(parents=True)
    path.write_bytes(b"old")
    written = {production.ADDRESS_FILE: checksum(b"old")}
    assert plan.plan(tmp_path, {}, {}, written, ()) == []
    path.write_bytes(b"edited")
    with pytest.raises(InitError, match="Set kube_vip_address there"):
        plan.plan(tmp_path, {production.ADDRESS_FILE: b"new"}, {}, written, ())


def test_an_unknown_profile_is_refused():
    with pytest.raises(InitError, match="did you mean hardened"):
        production.profile("hardend")


@pytest.mark.parametrize(
    ("changed", "error"),
    [
        ({"name": ""}, "expected a name"),
        ({"name": "system:kube-scheduler"}, "expected a name"),
        ({"name": "kube-apiserver-kubelet-client"}, "expected a name"),
        ({"name": "../admin"}, "expected a name"),
        ({"role": "veiw"}, "did you mean view"),
        ({"days": 366}, "expected 1 to 365"),
        ({"revokes": True}, "The users are: ops."),
    ],
)
def test_a_bad_option_of_a_personal_kubeconfig_is_refused(changed, error):
    wanted = personal.Wanted("dev@example.org", "view", 30, False)
    assert [*wanted.mistakes(["view"], ["ops"])] == []
    (mistake,) = wanted._replace(**changed).mistakes(["view"], ["ops"])
    assert error in mistake


def test_the_certificate_names_no_group_so_that_only_the_binding_gives_rights():
    _key, request = personal.new_key("dev")
    assert x509.load_pem_x509_csr(request.encode()).subject.rfc4514_string() == "CN=dev"


def test_a_host_cannot_add_fields_to_a_personal_kubeconfig():
    signed = {"ca": "YQ==", "certificate": "Yg==", "exec": "id"}
    (user,) = yaml.safe_load(kubeconfig.of_user("prod", "dev", "https://a:6443", signed, b"c"))[
        "users"
    ]
    assert user == {
        "name": "prod-dev",
        "user": {"client-certificate-data": "Yg==", "client-key-data": "Yw=="},
    }
    with pytest.raises(kubeconfig.KubeconfigError):
        kubeconfig.of_user("prod", "dev", "https://a:6443", {**signed, "ca": {"exec": "id"}}, b"c")

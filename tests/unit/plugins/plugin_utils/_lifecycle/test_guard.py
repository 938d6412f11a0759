# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test which changes need confirmation, using a real API server's flags and Kubespray's defaults."""

from __future__ import annotations

import json
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import api_access
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.templates import trusted
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import guard, kinds, model
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.risks import api_risks
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible, real_kubespray
from ansible_collections.k8n.cluster.tests.unit.plugins.action import kubespray_tree
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._kubespray.settings.host_variables import (
    host_values,
)

HOSTS = json.loads((Path(__file__).parents[1] / "_files/state/released/hosts.json").read_text())
MANIFEST = HOSTS["hosts"]["node-10-77-1-12"]["/etc/kubernetes/manifests/kube-apiserver.yaml"]
EXTRA = "kube_kubeadm_apiserver_extra_args"
OIDC_FLAGS = {"oidc-issuer-url": "https://id", "oidc-client-id": "k", "oidc-groups-prefix": "o:"}
OIDC = {
    "kube_oidc_auth": True,
    "kube_oidc_url": "https://id",
    "kube_oidc_client_id": "k",
    "kube_oidc_groups_prefix": "o:",
}
ENCRYPTED = {
    "kube_encrypt_secret_data": True,
    "kube_encrypt_token": "hunter",
    "kube_encryption_resources": ["secrets", "configmaps", "*.apps"],
}
AUTHN, AUTHZ = (
    f"kube_apiserver_use_{each}_config_file" for each in ("authentication", "authorization")
)


def test_unread_control_plane_hosts_are_named_unless_another_shows_its_api_server(tmp_path):
    states = {"a": {"failed": True}, "b": {"unreachable": True}, "c": {"api_server": None}}
    assert guard.unread(["a", "b", "c", "outside"], states) == ["a", "b"]
    assert guard.unread(["a", "c"], {**states, "c": {"api_server": live(tmp_path, {})}}) == []


def live(directory, flags):
    flags = {**{name[2:]: each for name, each in MANIFEST.items() if name[0] == "-"}, **flags}
    (directory / "manifests").mkdir()
    command = [f"--{name}={value}" for name, value in flags.items()]
    (directory / "manifests/kube-apiserver.yaml").write_text(yaml.safe_dump({"command": command}))
    return api_access.collect(str(directory))


def risks(server, variables):
    values = host_values(real_kubespray.ROOT, variables)
    return " ".join(risk.variable for risk in api_risks.find(server, values))


@real_kubespray.needs_kubespray
@pytest.mark.parametrize(
    ("flags", "variables", "expected"),
    [
        ({}, {}, ""),
        ({}, {**OIDC, **ENCRYPTED, "authorization_modes": ["Node", "RBAC", "Webhook"]}, ""),
        (OIDC_FLAGS, OIDC, ""),
        (OIDC_FLAGS, {EXTRA: {**OIDC_FLAGS, "v": "{{ a_fact }}"}}, ""),
        (OIDC_FLAGS, {**OIDC, "kube_oidc_url": "{{ a_fact }}"}, ""),
        (OIDC_FLAGS, {EXTRA: "{{ a_fact }}"}, ""),
        (OIDC_FLAGS, {"kubeadm_patches": [{"patch": [{"value": "--oidc-issuer-url=x"}]}]}, ""),
        (OIDC_FLAGS, {}, "kube_oidc_auth"),
        (OIDC_FLAGS, {**OIDC, "kube_oidc_url": "https://other"}, "kube_oidc_url"),
        (OIDC_FLAGS, {**OIDC, "kube_oidc_username_prefix": "u:"}, "kube_oidc_username_prefix"),
        (OIDC_FLAGS, {**OIDC, AUTHN: True}, AUTHN),
        ({"authentication-config": "/a"}, {}, AUTHN),
        ({"authorization-config": "/a"}, {AUTHZ: True}, ""),
        ({}, {AUTHZ: True}, AUTHZ),
        ({"authentication-token-webhook-config-file": "/a"}, {}, "kube_webhook_token_auth"),
        ({}, {"authorization_modes": ["Node"]}, "authorization_modes"),
        ({}, {"dns_domain": "other"}, "dns_domain"),
        ({}, {"kube_apiserver_port": 443}, "kube_apiserver_port"),
        ({}, {EXTRA: {"etcd-prefix": "/other"}}, EXTRA),
        ({"etcd-prefix": "/other"}, {}, EXTRA),
        (
            {"service-account-issuer": "https://a"},
            {EXTRA: {"service-account-issuer": "https://a"}},
            "",
        ),
    ],
)
def test_risky_api_server_flag_change_is_reported_with_the_variable_that_causes_it(
    tmp_path, flags, variables, expected
):
    assert risks(live(tmp_path, flags), variables) == expected


@real_kubespray.needs_kubespray
def test_changes_that_would_make_encrypted_secrets_unreadable_are_detected(tmp_path):
    template = (
        real_kubespray.ROOT / "roles/kubernetes/control-plane/templates/secrets_encryption.yaml.j2"
    )
    config = tmp_path / "encryption.yaml"
    config.write_text(
        host_values(real_kubespray.ROOT, ENCRYPTED).evaluate(trusted(template.read_text()))
    )
    server = live(tmp_path, {"encryption-provider-config": config})
    assert server["encrypted"] == ["*.apps", "configmaps", "secrets"]
    assert "aHVudGVy" in config.read_text() and "aHVudGVy" not in str(server)
    assert risks(server, ENCRYPTED) == ""
    assert risks(server, {**ENCRYPTED, "kube_encryption_resources": ["*.*"]}) == ""
    assert risks(server, {}) == "kube_encrypt_secret_data"
    for name, value in (
        ("kube_encryption_resources", ["secrets"]),
        ("kube_encryption_algorithm", "aescbc"),
    ):
        assert risks(server, {**ENCRYPTED, name: value}) == name
    assert risks({**server, "key_names": ["new", "key"]}, ENCRYPTED) == "kube_encrypt_token"


@pytest.mark.parametrize(
    ("what", "playbook", "stays"),
    [
        ("add", "scale", True),
        ("renew", "renew", True),
        ("settings", "cluster", False),
        ("upgrade", "upgrade_cluster", False),
    ],
)
def test_unconfirmed_risky_change_drops_only_the_steps_that_reconfigure_the_control_plane(
    what, playbook, stays
):
    plan = model.Plan((kinds.named(what)((), playbook, {}, {}),), (), "", "")
    assert guard.restrict(plan, []) == plan
    assert bool(guard.restrict(plan, [("No.", "Fix.")]).steps) is stays


@pytest.mark.slow
def test_unconfirmed_risky_setting_stops_the_playbook_before_kubespray_runs(tmp_path):
    def starts(*arguments):
        ran = isolated_ansible.ansible(tmp_path, "playbook", "-i", "hosts", "play.yml", *arguments)
        refused = "REFUSED: kube_encrypt_secret_data: " in ran.stdout
        assert (ran.returncode, "KUBESPRAY RUNS" in ran.stdout) == (2 * refused, not refused), (
            ran.stdout
        )
        return not refused

    kubespray_tree.install(tmp_path)
    plays = yaml.safe_load((isolated_ansible.CHECKOUT / "playbooks/kubespray.yml").read_text())
    (play,) = (each for each in plays if each["name"].startswith("Guard against settings"))
    mock = {"hosts": "all", "gather_facts": False, "tasks": [{"debug": {"msg": "KUBESPRAY RUNS"}}]}
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play, mock]))
    (tmp_path / "hosts").write_text(
        "[kube_node]\nb\n[kube_control_plane]\na\n[all:vars]\nansible_connection=local\nansible_become=false\n"
        f"ansible_python_interpreter={sys.executable}\nkube_config_dir={tmp_path}\n"
    )
    assert starts()
    live(tmp_path, {"encryption-provider-config": tmp_path / "none"})
    assert not starts()
    assert not starts("-e", "k8n_playbook=upgrade_cluster k8n_confirm=kube_oidc_auth")
    assert starts("-e", '{"kube_encrypt_secret_data": true}')
    assert starts("-e", "k8n_confirm=kube_encrypt_secret_data")
    assert starts("--limit", "b")

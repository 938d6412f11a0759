# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that come from a vault, from extra arguments, or as a string instead of a list."""

from __future__ import annotations

import json

import pytest
from ansible.parsing import vault
from ansible.parsing.dataloader import DataLoader
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import downloads
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import (
    api_endpoint,
    dns,
    network,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.values import Values


@pytest.fixture(name="vaulted")
def _vaulted(monkeypatch):
    loader, secrets = DataLoader(), [("default", vault.VaultSecret(b"right"))]
    loader.set_vault_secrets(secrets)
    if context := getattr(vault, "VaultSecretsContext", None):
        monkeypatch.setattr(context, "_current", context(secrets))

    def load(name, text, password=b"right", **others):
        encrypted = vault.VaultLib().encrypt(text, vault.VaultSecret(password)).decode()
        return Values({**loader.load(f"{name}: !vault {json.dumps(encrypted)}"), **others}, loader)

    return load


def test_vault_encrypted_kube_vip_address_is_recognised_as_the_virtual_ip(vaulted, tmp_path):
    values = vaulted("kube_vip_address", "192.0.2.9", kube_vip_enabled=True)
    assert api_endpoint.read(tmp_path, values)["virtual_ip"] == "192.0.2.9"


def test_vault_encrypted_proxy_url_is_validated_without_showing_its_password(vaulted):
    values = vaulted("http_proxy", "me:hunter2@proxy.example.com:3128")
    (problem,) = downloads.judge(values, {"urls": [], "images": []})
    assert problem["id"] == "proxy_invalid"
    assert "hunter2" not in str(problem)


def test_vault_value_that_cannot_be_decrypted_resolves_to_none(vaulted):
    assert vaulted("bin_dir", "/opt/bin", b"wrong").text("bin_dir") is None


def test_nameservers_given_as_a_string_is_read_as_a_list_of_one(tmp_path):
    values = Values({"nameservers": "192.0.2.53", "cloud_resolver": []}, DataLoader())
    assert dns.read(tmp_path, values, ())["nameservers"] == ["192.0.2.53"]


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        ({}, "ipip"),
        ({"kube_router_extra_args": ["--enable-overlay=false"]}, None),
        ({"kube_router_extra_args": ["--enable-overlay=false", "--enable-overlay"]}, "ipip"),
        ({"kube_router_run_router": "false"}, None),
    ],
)
def test_kube_router_uses_ipip_only_if_its_overlay_is_enabled(given, expected):
    assert network.encapsulation(Values(given, DataLoader()), "kube-router") == expected

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test a restore that keeps the surviving etcd data: the snapshot's keys and versions must fit that data."""

from __future__ import annotations

import base64

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import stored_data
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.recovery.restore import (
    model,
    run,
)
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._lifecycle.test_restore import (
    INSTALLED,
    SURVIVOR,
    given,
    refused,
)
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

KEY, PLAIN = b"k" * 32, b"k8s\0".ljust(32)
VALUES = {
    # Generated with libsodium.
    "secretbox": bytes.fromhex(
        "000102030405060708090a0b0c0d0e0f1011121314151617965c1735f0369a88c2566e030df81dd1069a1366"
    ),
    "aesgcm": bytes(12) + AESGCM(KEY).encrypt(bytes(12), PLAIN, b"/registry/secrets/a/b"),
    "aescbc": bytes(16)
    + Cipher(algorithms.AES(KEY), modes.CBC(bytes(16))).encryptor().update(PLAIN),
}


def entry(key, value, revision=b"\x80\x01"):
    return (
        b"\n\x15/registry/" + key + b"\x10\x02\x18" + revision + b" \x01*\x7f" + value + bytes(64)
    )


def survivor(tmp_path, *entries):
    (tmp_path / "db").write_bytes(b"".join(entries))
    return {**SURVIVOR, **stored_data.collect(tmp_path / "db")}


def encrypted(tmp_path, provider="secretbox"):
    prefix = f"k8s:enc:{provider}:v1:key:".encode()
    with_an_older_key = entry(b"secrets/a/b", prefix, b"\x7f")
    return survivor(
        tmp_path,
        with_an_older_key,
        entry(b"secrets/a/b", prefix + VALUES[provider]),
        with_an_older_key,
    )


@pytest.mark.parametrize("provider", VALUES)
@pytest.mark.parametrize("key", [KEY, b"x" * 32, b"short"])
def test_restore_is_refused_unless_the_key_decrypts_the_newest_secret_in_the_etcd_data(
    tmp_path, provider, key
):
    path, member = tmp_path / "secrets_encryption.yaml", encrypted(tmp_path, provider)
    keys = f"keys: [{{name: key, secret: {base64.b64encode(key).decode()}}}]"
    path.write_text(f"resources: [providers: [{provider}: {{{keys}}}]]")
    for asked in (
        given(b=member, files={"kubernetes": [str(path)]}),
        given(b=member)._replace(token=key.decode()),
    ):
        assert len(refused(asked._replace(encryption=provider))) == (key != KEY)


@pytest.mark.parametrize(
    ("name", "mode"), [("etcd_data", "REBUILD"), ("unreadable_data", "KEEP_DATA")]
)
def test_restore_without_the_encryption_key_proceeds_only_after_explicit_confirmation(
    tmp_path, name, mode
):
    asked = given(b=encrypted(tmp_path))
    assert refused(asked)
    asked = asked._replace(confirmed=[name])
    assert not refused(asked)
    assert model.mode(asked, model.rebuild_progress(asked, None)).name == mode


def test_restore_is_refused_if_etcd_has_encrypted_secrets_but_the_api_server_has_no_key(tmp_path):
    server = {**encrypted(tmp_path), **INSTALLED, "encryption_keys": []}
    (why,) = refused(given(server, server)._replace(replaces_data=False))
    assert "could not read the Secrets" in why


def test_config_map_that_mentions_the_k8s_enc_prefix_is_not_mistaken_for_encrypted_data(tmp_path):
    notes = entry(b"configmaps/a/notes", PLAIN * 3 + b"look for k8s:enc:aescbc:v1:key1: in etcd")
    assert not refused(given(b=survivor(tmp_path, notes)))


@pytest.mark.parametrize(
    ("stored", "kubelet", "found"),
    [
        ("1.34.3 1.35.4", "1.34.3", ""),
        ("1.35.1", "", ""),
        ("1.35.10 1.35.4", "1.35.4", "1.35.10"),
        ("1.36.0", "1.35.4", "1.36.0"),
        ("1.35.4", "1.36.0", "1.36.0"),
        ("1.34.3", "1.34.3", "1.34.3"),
    ],
)
def test_restore_is_refused_if_kube_version_conflicts_with_the_surviving_etcd_data(
    tmp_path, stored, kubelet, found
):
    key = b"configmaps/kube-system/kubeadm-config"
    member = survivor(
        tmp_path, *(entry(key, f"kubernetesVersion: v{each}".encode()) for each in stored.split())
    )
    reasons = refused(given(b={**member, "kubelet_version": kubelet}))
    assert [f"Kubernetes {found}," in each for each in reasons] == [True] * bool(found)


@pytest.mark.parametrize("stored", ["1.34.3", "1.35.4"])
def test_restore_during_an_upgrade_installs_the_kubernetes_version_found_in_etcd(tmp_path, stored):
    asked = given(
        b={
            **SURVIVOR,
            "data_version": stored,
            "kubelet_version": "1.34.3",
            "etcd_version": "3.6.10",
        }
    )
    record = deployed.of_groups(
        {"kube_control_plane": asked.control_plane, "etcd": asked.members},
        {host: host for host in asked.probes},
    )
    asked, runs = asked._replace(record=record._replace(versions={"kubernetes": "1.34.3"})), []
    assert not refused(asked)
    run.execute(asked, None, tmp_path, runs.append, print)
    assert f'{{"kube_version": "{stored}", "etcd_version": "3.6.10"}}' in runs[-2]
    assert operation.read(tmp_path).upgrade
    assert deployed.STATE.read(tmp_path) is None

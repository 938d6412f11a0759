# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test removing etcd members and updating the API servers' etcd endpoints.

The binaries are mocks that reproduce real output.
"""

from __future__ import annotations

import json

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import etcd, members

MANIFEST = """\
    - --advertise-address=10.0.1.11
    - --etcd-servers=https://10.0.1.11:2379,https://10.0.1.12:2379
    - --etcd-servers-overrides=/events#https://10.0.1.11:2383
    - --secure-port=6443
"""
CONFIG = """\
clusterName: cluster.local
etcd:
  external:
      endpoints:
      - "https://10.0.1.11:2379"
      - "https://10.0.1.13:2379"
      caFile: /etc/ssl/etcd/ssl/ca.pem
"""
NEW = "https://10.0.1.11:2379,https://10.0.1.13:2379"


def ran(folder):
    return (folder / "ran").read_text().splitlines()


def etcdctl(folder, *ids, ill=()):
    """Return a fake etcdctl script for members with these IDs, of which `ill` are unhealthy."""
    urls = {each: f"https://10.0.1.{each}:2379" for each in ids}
    files = {
        "list": {"members": [{"ID": each, "peerURLs": [urls[each]], "clientURLs": [urls[each]]} for each in ids]},
        "health": [{"endpoint": urls[each], "health": each not in ill, "error": "refused"} for each in ids],
    }  # fmt: skip
    for name, content in files.items():
        (folder / f"{name}.json").write_text(json.dumps(content))
    return f"""case "$*" in
  *"member list"*) cat {folder}/list.json ;;
  *"endpoint health"*) cat {folder}/health.json ;;
  *"member remove"*) touch {folder}/removed ;;
esac"""


def test_etcd_member_is_removed_if_all_other_members_are_healthy(programs, tmp_path):
    folder = programs(etcdctl=etcdctl(tmp_path, 11, 12, 13, ill=(13,)))
    assert members.find("d", folder)
    assert members.remove("d", folder, 5)
    assert "etcdctl --cacert=x member remove d" in ran(tmp_path)


def test_removing_an_absent_member_is_not_an_error(programs, tmp_path):
    folder = programs(etcdctl=etcdctl(tmp_path, 11, 12))
    assert not members.remove("d", folder, 5)
    assert not (tmp_path / "removed").exists()


def test_no_member_is_removed_while_another_is_unhealthy(programs, tmp_path):
    folder = programs(etcdctl=etcdctl(tmp_path, 11, 12, 13, ill=(12,)))
    with pytest.raises(members.MembersError) as caught:
        members.remove("d", folder, 5)
    assert str(caught.value) == (
        "the member https://10.0.1.12:2379 is unhealthy (refused), and all remaining members must be healthy before "
        "one is removed"
    )
    assert not (tmp_path / "removed").exists()


def test_no_member_is_removed_if_etcd_does_not_respond(programs):
    folder = programs(etcdctl="echo 'Error: deadline exceeded' >&2; exit 1")
    with pytest.raises(members.MembersError, match="cannot list the members: Error: dead"):
        members.remove("d", folder, 5)


def test_etcd_member_lookup_fails_on_a_host_without_etcd(monkeypatch, tmp_path):
    monkeypatch.setattr(etcd, "login", lambda _env, _certificates: None)
    with pytest.raises(
        members.MembersError, match=r"Kubespray has not installed etcd on this host"
    ):
        members.find("d", str(tmp_path))


# A fake crictl that reports a new pod once the manifest has the new endpoint, as if the kubelet had restarted it.
CRICTL = 'grep -q "10.0.1.13" {manifest} && echo new || echo old'


@pytest.fixture
def host(programs, tmp_path):
    """Return a factory for a control plane host. The factory returns its paths and its API server manifest."""

    def make(crictl=CRICTL, **texts):
        manifest = tmp_path / "config" / "manifests" / "kube-apiserver.yaml"
        manifest.parent.mkdir(parents=True)
        manifest.write_text(MANIFEST)
        manifest.chmod(0o640)
        (tmp_path / "config" / "kubeadm-config.yaml").write_text(CONFIG)
        given = {"kubectl": "true", "kubeadm": "true", **texts}
        folder = programs(crictl=crictl.format(manifest=manifest), **given)
        return members.Places(folder, str(tmp_path / "config")), manifest

    return make


def test_updating_a_quoted_etcd_servers_flag_preserves_the_quotes(host):
    places, manifest = host()
    manifest.write_text('- "--etcd-servers=https://10.0.1.11:2379"\n')
    assert members.update_etcd_servers(places, True, 5)
    assert manifest.read_text() == f'- "--etcd-servers={NEW}"\n'
    assert not members.update_etcd_servers(places, True, 5)


def test_etcd_endpoint_update_changes_only_the_etcd_servers_flag_of_the_api_server(host, tmp_path):
    places, manifest = host()
    assert members.update_etcd_servers(places, True, 5)
    old = "https://10.0.1.11:2379,https://10.0.1.12:2379"
    assert manifest.read_text() == MANIFEST.replace(old, NEW)
    assert manifest.stat().st_mode & 0o777 == 0o640
    # No backup file may remain, because the kubelet would start it as another static pod.
    assert [path.name for path in manifest.parent.iterdir()] == [manifest.name]
    config = tmp_path / "config"
    assert ran(tmp_path)[-2:] == [
        f"kubectl --kubeconfig={config}/admin.conf --server=https://10.0.1.11:6443 --request-timeout=5s get --raw "
        "/readyz",
        f"kubeadm init phase upload-config kubeadm --config={config}/kubeadm-config.yaml "
        f"--kubeconfig={config}/admin.conf",
    ]

    (tmp_path / "ran").unlink()
    assert not members.update_etcd_servers(places, False, 5)
    assert [line.split()[0] for line in ran(tmp_path)] == ["kubectl"]


@pytest.mark.parametrize(
    ("texts", "why"),
    [
        ({"crictl": "echo old"}, "timed out after 0 s: the kubelet has not restarted the API server"),
        ({"kubectl": "echo refused >&2; exit 1"},
         r"after 0 s: the API server does not respond at https://10\.0\.1\.11"),
        ({"kubeadm": "echo 'no config' >&2; exit 3"}, "kubeadm init phase .* exited with status 3: no config"),
    ],
)  # fmt: skip
def test_failed_api_server_restart_or_kubeadm_config_upload_raises_an_error(host, texts, why):
    places, _manifest = host(**texts)
    with pytest.raises(members.MembersError, match=why):
        members.update_etcd_servers(places, True, 0)


def test_api_server_manifest_is_unchanged_if_the_kubeadm_config_lists_no_etcd_endpoints(
    host, tmp_path
):
    places, manifest = host()
    config = tmp_path / "config" / "kubeadm-config.yaml"
    config.write_text("etcd:\n  local: {}\n")
    with pytest.raises(members.MembersError, match=rf"^{config} lists no etcd endpoints$"):
        members.update_etcd_servers(places, True, 0)
    assert manifest.read_text() == MANIFEST

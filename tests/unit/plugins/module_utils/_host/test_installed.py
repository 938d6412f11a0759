# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test how the installed components and keys of a host are read from its files."""

from __future__ import annotations

import base64
import json

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import key_files
from ansible_collections.k8n.cluster.plugins.module_utils._host import installed

MANIFEST = """\
    - --service-account-signing-key-file=/etc/kubernetes/ssl/sa.key
    - --client-ca-file=/etc/kubernetes/ssl/ca.crt
    - --audit-log-path=/var/log/audit/api.log
    - --oidc-ca-file=/inside/oidc.crt
    - mountPath: /etc/kubernetes/ssl
    - mountPath: /inside
  - hostPath:
      path: /etc/kubernetes/ssl
  - hostPath:
      path: /outside
"""


def test_missing_files_that_etcd_api_server_or_kubelet_need_to_start_are_reported(tmp_path):
    files = {
        "etc/kubernetes/manifests/kube-apiserver.yaml": MANIFEST,
        "etc/kubernetes/ssl/ca.crt": "ca",
        "etc/kubernetes/kubelet.conf": "    client-key: /pki/current.pem\n",
        "etc/kubernetes/kubelet.env": 'A="--bootstrap-kubeconfig=/b.conf --config=/k.yaml"',
        "etc/etcd.env": "ETCD_DATA_DIR=/data\nETCD_KEY_FILE=/member-key.pem\n",
        "etc/systemd/system/etcd.service": "EnvironmentFile=-/optional\nExecStart=/bin/etcd --x\n",
        "data/member/snap/db": "/registry/pods",
    }
    for name, content in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(content)
    found = installed.collect({}, tmp_path)
    assert [(each["component"], each["path"]) for each in found["missing_files"]] == [
        ("etcd", "/bin/etcd"),
        ("etcd", "/member-key.pem"),
        ("kube-apiserver", "/etc/kubernetes/ssl/sa.key"),
        ("kubelet", "/k.yaml"),
        ("kubelet", "/pki/current.pem"),
    ]
    assert (found["etcd_data"], found["initialized"], found["key_files"]) == (
        True,
        False,
        ["ca.crt"],
    )


def test_no_components_or_keys_are_reported_on_a_fresh_host(tmp_path):
    assert not any(installed.collect({}, tmp_path).values())


def test_encryption_key_digest_depends_on_provider_name_and_secret_but_not_on_formatting():
    text = "- secretbox:\n    keys:\n    - name: key\n      secret: YWJj\n- identity: {}\n"
    (digest,) = installed.encryption_keys(text)
    keys = [{"secret": "bmV3", "name": "new"}, {"secret": "YWJj", "name": "key"}]
    assert digest in installed.encryption_keys(json.dumps({"secretbox": {"keys": keys}}))
    for old, new in (("secretbox", "aescbc"), (": key", ": k2"), ("YWJj", "eHl6")):
        assert digest not in installed.encryption_keys(text.replace(old, new))


@pytest.mark.parametrize("name", ["../a.pem", "sub/a.pem", "a.sh"])
def test_key_file_name_with_a_path_or_an_unexpected_extension_is_rejected(tmp_path, name):
    with pytest.raises(ValueError, match="does not match"):
        key_files.write(tmp_path / "ssl", ["*.pem"], {name: ""}, check_mode=False)
    assert not [*tmp_path.iterdir()]


def test_key_files_are_written_idempotently_with_mode_0600(tmp_path):
    files = {"ca-key.pem": base64.b64encode(b"key").decode()}
    assert [
        key_files.write(tmp_path, ["*.pem"], files, check) for check in (True, False, False)
    ] == [True, True, False]
    assert key_files.read(tmp_path, ["*.pem"]) == files
    assert (tmp_path / "ca-key.pem").stat().st_mode & 0o777 == 0o600


def test_regular_file_at_the_etcd_data_dir_path_is_not_reported_as_etcd_data(tmp_path):
    (tmp_path / "data").touch()
    assert not any(installed.collect({"etcd_data_dir": "/data"}, tmp_path).values())

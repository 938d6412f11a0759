# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Downloads are skipped only if every host has them. crictl is a mock."""

from __future__ import annotations

import hashlib
import json
import sys
import tarfile

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.downloaded import first_missing
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import host_downloads
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.plugins.action import kubespray_tree
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._kubespray.settings.host_variables import (
    host_values,
)
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import ROOT, needs_kubespray


@pytest.fixture
def expected(tmp_path):
    path, crictl = tmp_path / "tool.tar.gz", tmp_path / "crictl"
    (tmp_path / "tool").write_text("v1")
    with tarfile.open(path, "w:gz") as archive:
        archive.add(tmp_path / "tool", "tool")
    listed = json.dumps({"images": [{"repoTags": ["nginx:1"]}]})
    crictl.write_text(f"#!/bin/sh\necho '{listed}'\n")
    crictl.chmod(0o755)
    checksum = f"sha256:{hashlib.sha256(path.read_bytes()).hexdigest()}"
    return {
        "files": [{"path": str(path), "checksum": checksum, "extracted": True}],
        "images": ["docker.io/library/nginx:1"],
        "crictl": str(crictl),
    }


@pytest.mark.parametrize("name", ["tool", "tool.tar.gz", "crictl"])
def test_changed_or_deleted_download_is_reported_as_missing(tmp_path, expected, name):
    assert first_missing(expected) is None
    (tmp_path / name).write_text("#!/bin/sh\n")
    assert first_missing(expected)
    (tmp_path / name).unlink()
    assert first_missing(expected)


def test_download_in_a_world_writable_directory_is_reported_as_missing(tmp_path, expected):
    tmp_path.chmod(0o777)
    assert first_missing(expected) == expected["files"][0]["path"]


@pytest.mark.parametrize(
    ("inventory", "reason"),
    [
        ({"download_always_pull": True}, "download_always_pull is set"),
        ({"downloads": {"x": {"enabled": "{{ unknown }}"}}}, "x.enabled cannot be evaluated"),
        ({"downloads": {"x": {}}}, "no SHA-2 checksum"),
    ],
)
def test_unverifiable_downloads_raise_an_error(tmp_path, inventory, reason):
    defaults = {"enabled": True, "container": False, "groups": ["ungrouped"]}
    with pytest.raises(host_downloads.UnverifiableError, match=reason):
        host_downloads.expected(host_values(tmp_path, {"download_defaults": defaults, **inventory}))


@needs_kubespray
def test_expected_downloads_of_a_control_plane_host_are_read_from_the_real_kubespray():
    groups = {name: ["node"] for name in ("etcd", "k8s_cluster", "kube_control_plane")}
    found = host_downloads.expected(host_values(ROOT, {}, groups=groups))
    paths = " ".join(each["path"] for each in found["files"])
    assert all(
        name in paths for name in ("/kubelet-", "/etcd-", "/calicoctl-", "/usr/local/bin/kubeadm")
    )
    assert all(name in " ".join(found["images"]) for name in ("/pause:", "/kube-apiserver:v1."))


@pytest.mark.parametrize(("second", "skipped"), [({}, True), ({"k8n_full_run": True}, False)])
def test_downloads_are_skipped_only_if_every_host_can_skip_them(
    tmp_path, expected, second, skipped
):
    kubespray_tree.install(tmp_path)
    (file,) = expected["files"]
    variables = {
        "ansible_connection": "local",
        "ansible_become": False,
        "ansible_python_interpreter": sys.executable,
        "skip_downloads": False,
        "download_defaults": {
            "enabled": True,
            "container": False,
            "unarchive": True,
            "groups": ["etcd"],
        },
        "downloads": {"tool": {"dest": file["path"], "checksum": file["checksum"]}},
    }
    (tmp_path / "hosts.yml").write_text(
        yaml.safe_dump({"etcd": {"hosts": {"a": {}, "b": second}, "vars": variables}})
    )
    plays = yaml.safe_load((isolated_ansible.CHECKOUT / "playbooks/kubespray.yml").read_text())
    probe, reset = (play for play in plays if play.get("tags") == ["download"])
    during, after = (
        {
            "hosts": "all",
            "gather_facts": False,
            "tasks": [{"assert": {"that": f"skip_downloads == {value}"}}],
        }
        for value in (skipped, False)
    )
    (tmp_path / "site.yml").write_text(yaml.safe_dump([probe, during, reset, after]))
    ran = isolated_ansible.ansible(tmp_path, "playbook", "-i", "hosts.yml", "site.yml", "-v")
    assert ran.returncode == 0, ran.stdout
    assert "...ignoring" not in ran.stdout


@needs_kubespray
@pytest.mark.parametrize(
    ("variables", "group", "names"),
    [
        ({"download_run_once": True}, "kube_node", ["kubeadm_kube-proxy"]),
        ({"download_force_cache": True}, "kube_node", ["kubeadm_kube-proxy"]),
        ({"download_run_once": True, "skip_kubeadm_images": True}, "kube_node", []),
        ({"download_run_once": True}, "kube_control_plane", []),
        ({}, "kube_node", []),
    ],
)
def test_a_worker_gets_kube_proxy_from_the_download_cache(variables, group, names):
    given = {"kube_version": "1.35.4", "kubeadm_image_repo": "mirror:5000", **variables}
    groups = {"k8s_cluster": ["node"], group: ["node"]}
    found = host_downloads.cached_images(host_values(ROOT, given, groups=groups))
    assert {name: (each["repo"], each["tag"]) for name, each in found.items()} == dict.fromkeys(
        names, ("mirror:5000/kube-proxy", "v1.35.4")
    )


def test_the_playbook_lists_the_cached_images_for_scale(tmp_path):
    kubespray_tree.install(tmp_path)
    variables = {
        "ansible_connection": "local",
        "download_run_once": True,
        "kube_version": "1.35.4",
        "kubeadm_image_repo": "mirror",
    }
    (tmp_path / "hosts.yml").write_text(
        yaml.safe_dump({"k8s_cluster": {"hosts": {"a": {}}, "vars": variables}})
    )
    plays = yaml.safe_load((isolated_ansible.CHECKOUT / "playbooks/kubespray.yml").read_text())
    probe = next(play for play in plays if play.get("tags") == ["download"])
    listed = {"assert": {"that": "kubeadm_images['kubeadm_kube-proxy'].tag == 'v1.35.4'"}}
    check = {"hosts": "all", "gather_facts": False, "tasks": [listed]}
    (tmp_path / "site.yml").write_text(yaml.safe_dump([probe, check]))
    arguments = ("-i", "hosts.yml", "site.yml", "-e", "k8n_playbook=scale")
    ran = isolated_ansible.ansible(tmp_path, "playbook", *arguments)
    assert ran.returncode == 0, ran.stdout

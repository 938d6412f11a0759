# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is saved before a change covers the files that the real Kubespray writes."""

from __future__ import annotations

import re
from collections.abc import Mapping
from fnmatch import fnmatchcase

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.prediction.conditions import (
    UNKNOWN,
    prepared,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.files import (
    as_templates,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.rollback import scope
from ansible_collections.k8n.cluster.tests.unit import kubespray_defaults, real_kubespray

pytestmark = real_kubespray.needs_kubespray
WRITERS = {
    "template", "copy", "file", "blockinfile", "lineinfile", "ini_file", "replace", "sysctl", "unarchive", "assemble",
}  # fmt: skip
# No setting of a running cluster is read from these.
UNSAVED = {
    "/": "Kata's archive, which adds files to /opt/kata",
    "/tmp/*": "downloads",
    "/var/lib/etcd*": "etcd's data",
    "/usr/bin/runc": "deleted, because it is a package's",
    "/sbin/*": "macvlan's hook for ifup",
    "/usr/local/share/ca-certificates/*": "etcd's CA",
    "*/.kube/config": "root's copy of admin.conf",
}


def values(**variables):
    return kubespray_defaults.chosen(**variables).values("one")


def files(**variables):
    return scope.of_files(kubespray_defaults.roles().index, [values(**variables)])


def matches(path, patterns):
    return any(fnmatchcase(path, each) or each.startswith(f"{path}/") for each in patterns)


def destinations():
    """Yield each destination whose directory is known before the run, with * for the rest."""
    roles = kubespray_defaults.roles()
    known = prepared(roles.index, values())
    for task in roles.playbook.tasks:
        own = known.beside(as_templates(roles.index.variables(task.role, "vars")))
        for options in map(task.entry.get, WRITERS & task.entry.keys()):
            if not isinstance(options, Mapping) or options.get("state") == "directory":
                continue
            template = options.get("dest") or options.get("path") or options.get("sysctl_file")
            if template and task.entry.get("delegate_to") != "localhost":

                def rendered(match, own=own):
                    return str(own.evaluate(as_templates(match[0])) or "*").replace(UNKNOWN, "*")

                path = re.sub(r"\{\{.*?\}\}", rendered, template)
                if path.startswith("/"):
                    yield path.rstrip("/") or "/"


def test_no_task_of_kubespray_writes_a_file_that_is_neither_saved_nor_watched():
    found, patterns = {*destinations()}, files()
    assert {"/etc/containerd/*", "/etc/etcd.env", "/etc/nginx/nginx.conf"} <= found
    covered = (*patterns["patterns"], *patterns["watched"], *UNSAVED)
    assert not {path for path in found if not matches(path, covered)}


def test_only_the_package_manager_s_files_and_the_like_are_merely_watched():
    patterns = files()
    watched = {
        path
        for path in destinations()
        if path.startswith("/etc/") and not matches(path, patterns["patterns"])
    }
    others = ("bash_completion", "/yum", "/dnf", "/apt", "/sysconfig/", "/systemd/network", "/*")
    assert not {path for path in watched if not any(each in path for each in others)}


@pytest.mark.parametrize(
    ("path", "is_saved"),
    [
        ("/etc/containerd/cri-base.json", True),
        ("/etc/containerd/certs.d/images.example/hosts.toml", True),
        ("/etc/systemd/system/timers.target.wants/k8s-certs-renew.timer", True),
        ("/etc/systemd/system/containerd.service.d/http-proxy.conf", True),
        ("/opt/cni/bin/bridge", True),
        ("/usr/local/bin/crio", True),
        ("/usr/local/bin/backup", False),
        ("/etc/systemd/system/app.service", False),
        ("/etc/nginx/sites-enabled/shop", False),
        ("/etc/passwd", False),
    ],
)
def test_kubespray_s_files_are_saved_and_the_user_s_are_not(path, is_saved):
    assert any(fnmatchcase(path, each) for each in files()["patterns"]) == is_saved


def test_directories_follow_the_variables_but_never_become_all_of_etc():
    patterns = files(kube_config_dir="/srv/kube/", containerd_cfg_dir="/etc")["patterns"]
    assert "/srv/kube/**" in patterns
    assert "/etc/**" not in patterns


def test_objects_are_recognized_by_name_release_and_namespace():
    given = values(
        node_taints=["a=b:NoSchedule"], argocd_namespace="cd", custom_cni_chart_release_name="mine"
    )
    removed = [{"action": "label", "target": "one=old"}]
    found = scope.of_objects(kubespray_defaults.roles().index, [given], removed)
    assert {"cd", "cert-manager", "metallb-system"} <= {*found["namespaces"]}
    assert {"coredns", "calico-kube-controllers", "dns-autoscaler"} <= {*found["names"]}
    assert found["releases"] == ["cilium", "kubelet-csr-approver", "mine"]
    assert found["node_keys"] == ["a:NoSchedule", "old"]

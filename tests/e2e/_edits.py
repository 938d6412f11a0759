# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Five manual edits of a deployed cluster: four files on a host, and CoreDNS's Corefile.

A language model chose the edits without knowing how this collection detects them.
"""

from __future__ import annotations

import re

from _kubernetes import KUBECTL, kubectl, settles

_MANIFESTS = "/etc/kubernetes/manifests"
# Maps each file to a sed script and to the new text, which replaces the {} in the script.
_FILES = {
    "/etc/kubernetes/kubelet-config.yaml": ("s/^maxPods: .*/{}/", "maxPods: 150"),
    f"{_MANIFESTS}/kube-apiserver.yaml": (
        "s/node-port-range=.*/{}/",
        "node-port-range=20000-32767",
    ),
    "/etc/containerd/config.toml": ("s/log_line_size *=.*/{}/", "log_line_size = 65536"),
}
WITH_ETCD_POD = {
    **_FILES,
    f"{_MANIFESTS}/etcd.yaml": ("s/quota-backend-bytes=.*/{}/", "quota-backend-bytes=4294967296"),
}
WAIT = ("-e", "k8n_verify_wait_seconds=300")
_COREFILE, _RECORD = "-n kube-system get configmap coredns", "192.0.2.10 git.corp.example"


def make(cluster, host, files):
    """Edit `files` on a control plane host and edit the Corefile, then wait until the static pods use the edits."""
    hosts = rf"s/^\( *\)prometheus :9153$/&\n\1hosts {{\n\1  {_RECORD}\n\1  fallthrough\n\1}}/"
    kubectl(cluster, f"{_COREFILE} -o yaml | sed '{hosts}' | {KUBECTL} replace -f -")
    for path, (script, line) in files.items():
        cluster.said(host, f"sed -i '{script.format(line)}' {path}")
    cluster.said(host, "systemctl restart containerd kubelet")
    flags = [line for path, (_script, line) in files.items() if path.startswith(_MANIFESTS)]
    pods = "-n kube-system get pods -o yaml"
    assert settles(lambda: all(flag in kubectl(cluster, pods) for flag in flags))


def variables(output):
    """Return the two YAML blocks that adopt printed: the variables for the host, and those for all hosts."""
    found = re.findall(r"merge this into .+?:\n(.+?\n)\n", output, re.DOTALL)
    assert len(found) == 2, output[-5000:]
    return found


def assert_kept(cluster, host, files):
    for path, (_script, line) in files.items():
        cluster.said(host, f"grep -F -e '{line}' {path}")
    assert _RECORD in kubectl(cluster, f"{_COREFILE} -o jsonpath={{.data}}")

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Collect a host's settings, binary versions and certificate names, for drift detection."""

from __future__ import annotations

import hashlib
import os
import re
from typing import Iterable, Iterator

from .._host.files import text
from .._host.versions import version_output
from .._secret_names import NOT_RECORDED
from . import certificates

_PODS = (
    "kube-apiserver.yaml", "kube-controller-manager.yaml", "kube-scheduler.yaml", "etcd.yaml",
    "haproxy.yml", "nginx-proxy.yml",
)  # fmt: skip
_PROGRAMS = ("kubelet", "containerd", "runc", "etcd")
_MAX_TEXT = 300
# A name and its value in YAML, TOML, sysctl, shell or flag syntax. A colon separates them only if whitespace or the end
# of the line follows.
_PAIR = re.compile(r"([^\s=:]+|\"[^\"]+\")\s*(?:=|:(?=\s|$))\s*(.*)")
HIDDEN = "(not shown)"
# Secrets inside a value: credentials in a URL, or a secret flag in a list of flags.
_LOGIN = re.compile(r"://[^/\s]*@|(?:passw\w*|secret|token)=", re.IGNORECASE)
# The suffix of the annotation with the checksum of the node-local load balancer's configuration. It is not treated as
# drift, because it changes whenever a control plane host is added or removed.
_CHECKSUM = "-cfg-checksum"
# Settings that identify an etcd member. Ignored, because other checks compare them and a recovery changes them.
_MEMBER = re.compile(r"ETCDCTL_|ETCD_(INITIAL_|NAME$|DATA_DIR$|\w+_(CLIENT|PEER)_URLS$)")


def collect(
    files: Iterable[str], certs: Iterable[str], bin_dir: str, timeout: float
) -> list[dict[str, str]]:
    """Return the location, name and value of each setting. Missing files and binaries are skipped.

    `timeout` is in seconds per binary. The value is empty if a binary does not print its version in time.
    """
    rows = [
        (path, name, value)
        for path in files
        for name, value in settings(text(path) or "").items()
        if is_collected(name)
    ]
    rows += [(path, name, "yes") for path in certs for name in _names(path)]
    rows += [("programs", name, version) for name, version in _versions(bin_dir, timeout)]
    return [
        {"place": place[:_MAX_TEXT], "name": name[:_MAX_TEXT], "value": value}
        for place, name, value in rows
    ]


def is_collected(name: str) -> bool:
    return not _MEMBER.match(name)


def static_pods(kube_config_dir: str) -> list[str]:
    """Return the paths of the static pod manifests that kubeadm and Kubespray write, ignoring any others."""
    return [f"{kube_config_dir}/manifests/{name}" for name in _PODS]


def settings(content: str) -> dict[str, str]:
    """Parse a configuration file into values by name, with section prefixes and with secrets hidden.

    Hosts may have no YAML or TOML parser. Values with the same name are merged, regardless of their order.
    """
    return grouped(pairs(content))


def grouped(entries: Iterable[tuple[str, str]]) -> dict[str, str]:
    """Merge the (name, value) pairs into one value for each name, and hide the secret ones."""
    found: dict[str, list[str]] = {}
    for name, value in entries:
        found.setdefault(name, []).append(value)
    return {
        name: _value(name, values) for name, values in found.items() if not name.endswith(_CHECKSUM)
    }


def pairs(content: str) -> Iterator[tuple[str, str]]:
    """Each name and value in a configuration file, secrets included."""
    table, parents = "", []  # type: str, list[tuple[int, str]]
    for raw in content.splitlines():
        line = raw.strip()
        column = len(raw) - len(raw.lstrip())
        if not line or line[0] in "#;":
            continue
        if line[0] == "[" and line[-1] == "]":
            table, parents = f"{line.strip('[]')}.", []
            continue
        while line.startswith("- "):
            column, line = column + 2, line[2:].lstrip()
        parents = [parent for parent in parents if parent[0] < column]
        pair = _PAIR.fullmatch(line)
        name, value = pair.groups() if pair else ("", line)
        if pair and not value:
            parents.append((column, name))
            continue
        path = table + ".".join([*(parent for _column, parent in parents), name]).rstrip(".")
        yield name if name.startswith("--") else path, value.rstrip(" \\")


def is_exact(value: str) -> bool:
    """Return whether a value from settings() is complete, that is, neither hidden nor truncated."""
    return value != HIDDEN and len(value) <= _MAX_TEXT


def _value(name: str, values: list[str]) -> str:
    value = ", ".join(sorted(values))
    if NOT_RECORDED.search(name) or _LOGIN.search(value):
        return HIDDEN
    if len(value) <= _MAX_TEXT:
        return value
    return f"{value[:_MAX_TEXT]}... ({hashlib.sha256(value.encode()).hexdigest()[:12]})"


def _names(path: str) -> list[str]:
    try:
        return [
            name for pem in certificates.pems(text(path) or "") for name in certificates.names(pem)
        ]
    except certificates.CertificateError:
        return []


def _versions(bin_dir: str, timeout: float) -> Iterator[tuple[str, str]]:
    for name in _PROGRAMS:
        path = f"{bin_dir}/{name}"
        if os.access(path, os.X_OK):
            yield name, version_output(path, timeout, retry=True)[:_MAX_TEXT]

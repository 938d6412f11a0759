# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Determine from files alone which parts of a cluster are installed on this host. No key leaves the host."""

from __future__ import annotations

import hashlib
import mmap
import re
from pathlib import Path
from typing import Any, Iterator, Mapping

from .control_plane import API_SERVER, ETCD_ENV, flags
from .files import assignments, names, text, there
from .x509 import ca_keys

ENCRYPTION = "secrets_encryption.yaml"
# The keys and certificates that cannot be regenerated, relative to kube_cert_dir.
KEYS = ("ca.crt", "ca.key", "front-proxy-ca.crt", "front-proxy-ca.key", "sa.key", "sa.pub")
# The name of a marker file in kube_config_dir that exists while a disaster recovery is installing the host. A reset or
# an OS reinstall removes it.
RECOVERING = "k8n-recovering"
STOPPED_API_SERVER = "kube-apiserver.yaml.stopped"
# The etcd key of the cluster-info ConfigMap, which kubeadm init writes near its end. If a database lacks it, no node
# can have joined that cluster.
_INITIALIZED = b"/registry/configmaps/kube-public/cluster-info"
_COMPONENTS = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")
# Matches the names of component flags whose value is a file that must exist at startup. It excludes logs, sockets and
# directories, which a component creates itself.
_INPUT = re.compile(r"(?<!log-)file$|(?<!bootstrap-kube)config$|-(key|certificate|authority)$")
_YAML_PATH = re.compile(r"^[ -]*(\w[\w-]*) *: *[\"']?(/[^\s\"']+)", re.MULTILINE)
_KEY_FIELD = re.compile(
    r"""\b(aescbc|aesgcm|secretbox)["']?\s*:|\b(name|secret)["']?\s*:\s*["']?([^\s"',}]+)"""
)


def collect(wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return the part of the restore_probe module's result that can be read from files.

    `wants` may set Kubespray's directory variables, such as kube_config_dir.
    """

    def at(path: str) -> Path:
        return root / path.lstrip("/")

    config_dir = wants.get("kube_config_dir") or "/etc/kubernetes"
    config, certificates = at(config_dir), at(wants.get("kube_cert_dir") or f"{config_dir}/ssl")
    service, pod, database = etcd_member(wants, root)
    etcd_dir = at(wants.get("etcd_cert_dir") or "/etc/ssl/etcd/ssl")
    cas = (
        ("etcd", etcd_dir / "ca.pem"),
        ("etcd", certificates / "etcd/ca.crt"),
        ("kubernetes", certificates / "ca.crt"),
    )
    running, stopped = there(config / API_SERVER), there(config / STOPPED_API_SERVER)
    server = flags(text(config / (API_SERVER if running else STOPPED_API_SERVER)) or "")
    encryption = server.get("encryption-provider-config")
    keys = [etcd_dir / "ca-key.pem", *(certificates / name for name in (*KEYS, ENCRYPTION))]
    ca_files = {kind: content for kind, path in cas if (content := text(path)) is not None}
    return {
        "control_plane": running or stopped,
        "api_stopped": stopped and not running,
        "etcd": there(at(ETCD_ENV)) or bool(pod),
        "etcd_data": there(database) and contains(database, b"/registry/"),
        "initialized": there(database) and contains(database, _INITIALIZED),
        "kubeadm_ran": there(at("/var/lib/kubelet/config.yaml")),
        "joined": there(config / "kubelet.conf"),
        "network": bool(names(at("/etc/cni/net.d"))),
        "recovering": there(config / RECOVERING),
        "fingerprints": {kind: _digest(content) for kind, content in ca_files.items()},
        "ca_keys": {kind: ca_keys(content) for kind, content in ca_files.items()},
        "service_account_key": service_account_key(text(certificates / "sa.pub") or ""),
        "key_files": [path.name for path in keys if there(path)],
        "encryption_keys": encryption_keys(text(at(encryption)) or "") if encryption else None,
        "missing_files": [
            {"path": path, "component": component}
            for component, path in sorted({*_references(config, service, root)})
            if not there(at(path))
        ],
    }


def etcd_member(
    wants: Mapping[str, Any], root: Path = Path("/")
) -> tuple[Mapping[str, str], Mapping[str, str], Path]:
    """Return etcd's service environment, its static pod flags, and the path of its database."""
    config = root / (wants.get("kube_config_dir") or "/etc/kubernetes").lstrip("/")
    service = assignments(text(root / ETCD_ENV.lstrip("/")) or "")
    pod = flags(text(config / "manifests/etcd.yaml") or text(config / "etcd.yaml.stopped") or "")
    data = (
        service.get("ETCD_DATA_DIR")
        or pod.get("data-dir")
        or wants.get("etcd_data_dir")
        or "/var/lib/etcd"
    )
    return service, pod, root / data.lstrip("/") / "member/snap/db"


def contains(database: Path, key: bytes) -> bool:
    """Return whether an etcd database contains this key prefix. True if the file exists but is unreadable."""
    try:
        if not database.stat().st_size:
            return False
        with database.open("rb") as file, mmap.mmap(
            file.fileno(), 0, prot=mmap.PROT_READ
        ) as content:
            return content.find(key) >= 0
    except OSError as exc:
        return not isinstance(exc, FileNotFoundError)


def encryption_keys(configuration: str) -> list[str]:
    """Return a digest of each encryption key together with its provider and name, since decryption needs all three."""
    return sorted({_digest(":".join(each)) for each in encryption_secrets(configuration)})


def encryption_secrets(configuration: str) -> Iterator[tuple[str, str, str]]:
    """Yield the provider, name and base64 secret of each key. Uses a regex: hosts may have no YAML parser."""
    fields: dict[str, str] = {}
    provider = ""
    for kind, name, value in _KEY_FIELD.findall(re.sub(r"#.*", "", configuration)):
        if kind:
            provider, fields = kind, {}
        else:
            fields[name] = value
        if len(fields) == 2:
            yield provider, fields.pop("name"), fields.pop("secret")


def service_account_key(public_key: str) -> str:
    """Return a digest of the service account public key (the content of sa.pub), or "" if there is none."""
    return public_key and _digest("".join(public_key.split()))


def _digest(content: str) -> str:
    return hashlib.sha256(content.encode()).hexdigest()


def _references(config: Path, service: Mapping[str, str], root: Path) -> Iterator[tuple[str, str]]:
    """Yield (component, path) for each file that a component reads at startup."""
    options = [("etcd", name, value) for name, value in service.items() if name.startswith("ETCD_")]
    for component in _COMPONENTS:
        manifest = text(config / f"manifests/{component}.yaml") or ""
        paths = _YAML_PATH.findall(manifest)
        mounts = {path for name, path in paths if name == "mountPath"}
        # Mounts whose path in the container differs from the path on the host.
        renamed = tuple(mounts - {path for name, path in paths if name == "path"})
        options += [
            (component, *each)
            for each in flags(manifest).items()
            if not each[1].startswith(renamed)
        ]
    if there(config / "kubelet.conf"):
        arguments = re.findall(r"--([a-z-]+)=([^\s\"]+)", text(config / "kubelet.env") or "")
        files = "\n".join(
            text(config / name) or "" for name in ("kubelet.conf", "kubelet-config.yaml")
        )
        options += [("kubelet", *each) for each in (*arguments, *_YAML_PATH.findall(files))]
    for component, name, value in options:
        if value.startswith("/") and _INPUT.search(name.lower()):
            yield component, value
    for unit in ("containerd", "etcd", "kubelet"):
        content = text(root / f"etc/systemd/system/{unit}.service") or ""
        for path in re.findall(r"^(?:ExecStart|EnvironmentFile)=(/\S+)", content, re.MULTILINE):
            yield unit, path

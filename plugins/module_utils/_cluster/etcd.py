# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Query this host's etcd member for its own status and that of its cluster."""

from __future__ import annotations

import http.client
import json
import os
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Mapping
from urllib.parse import urlsplit

from .._host.control_plane import ETCD_ENV, flags
from .._host.files import assignments, text
from .._host.installed import contains
from .ask import ask, ask_all
from .service import state
from .tls import trusting

_ENDPOINT = "https://127.0.0.1:2379"


@dataclass(frozen=True)
class Places:
    """The paths of etcd. `env` is its environment file; `certificates` and `manifest` apply to kubeadm's etcd."""

    etcdctl: str = "/usr/local/bin/etcdctl"
    env: str = ETCD_ENV
    certificates: str = "/etc/kubernetes/ssl/etcd"
    manifest: str = "/etc/kubernetes/manifests/etcd.yaml"

    @property
    def stopped_manifest(self) -> Path:
        """Where the manifest is kept while the static pod is stopped."""
        return Path(self.manifest).parent.with_name("etcd.yaml.stopped")

    @classmethod
    def of(cls, bin_dir: str, kube_config_dir: str, kube_cert_dir: str) -> Places:
        manifest = f"{kube_config_dir}/manifests/etcd.yaml"
        return cls(f"{bin_dir}/etcdctl", ETCD_ENV, f"{kube_cert_dir}/etcd", manifest)

    @property
    def kubernetes_ca(self) -> Path:
        return Path(self.certificates).with_name("ca.crt")


def pod_settings(places: Places) -> dict[str, str]:
    """Return the flags of kubeadm's etcd static pod, under the variable names of /etc/etcd.env.

    Paths are valid on the host too, because kubeadm mounts host paths at the same location.
    """
    given = flags(text(places.manifest) or text(places.stopped_manifest) or "")
    if not given:
        return {}
    return {
        **{f"ETCD_{name.upper().replace('-', '_')}": value for name, value in given.items()},
        "ETCDCTL_ENDPOINTS": given.get("listen-client-urls", "").partition(",")[0],
        "ETCDCTL_CACERT": given.get("trusted-ca-file", ""),
        "ETCDCTL_CERT": given.get("cert-file", ""),
        "ETCDCTL_KEY": given.get("key-file", ""),
    }


def collect(places: Places, timeout: float) -> dict[str, Any]:
    """Return this host's etcd configuration and the results of etcdctl.

    A query that fails is None, with the reason under "errors". The queries run concurrently, each with `timeout`
    seconds.
    """
    env = assignments(text(places.env) or "")
    tls = login(env, places.certificates)
    member = env or pod_settings(places)
    found: dict[str, Any] = {
        "configured": tls is not None,
        "name": env.get("ETCD_NAME"),
        "urls": [
            url
            for key in ("ETCD_INITIAL_ADVERTISE_PEER_URLS", "ETCD_ADVERTISE_CLIENT_URLS")
            for url in env.get(key, "").split(",")
            if url
        ],
        "quota_bytes": _number(
            env.get("ETCD_QUOTA_BACKEND_BYTES")
            or flags(text(places.manifest) or "").get("quota-backend-bytes")
        ),
        "empty": "ETCD_DATA_DIR" in member and is_empty(database(member)),
        "service": None,
        "status": None,
        "members": None,
        "health": None,
        "errors": {},
    }
    if tls is None:
        return found
    # `endpoint health --cluster` makes two requests (it lists the members first), so each gets under half the timeout.
    common = [
        places.etcdctl,
        *tls,
        f"--command-timeout={max(1, int(timeout * 0.4))}s",
        "-w",
        "json",
    ]

    def said(*words: str) -> Any:
        return ask([*common, *words], timeout)

    answers = ask_all(
        {
            "status": lambda: status(said("endpoint", "status")),
            "members": lambda: members(said("member", "list")),
            "health": lambda: health(said("endpoint", "health", "--cluster")),
        }
    )
    if answers["status"] and env.get("ETCD_ENABLE_V2") == "true":
        found["v2_keys"] = v2_keys(env, timeout)
    return {**found, **answers, "service": state("etcd.service", timeout)}


def v2_keys(env: Mapping[str, str], timeout: float) -> list[str] | None:
    """Return the first 20 top-level keys of the v2 store, or None if it is unavailable, as in etcd 3.6 and later."""
    try:
        context = trusting(None, env["ETCDCTL_CACERT"])
        context.load_cert_chain(env["ETCDCTL_CERT"], env["ETCDCTL_KEY"])
        where = urlsplit(env.get("ETCDCTL_ENDPOINTS") or _ENDPOINT).netloc
        with closing(http.client.HTTPSConnection(where, timeout=timeout, context=context)) as asked:
            asked.request("GET", "/v2/keys")
            nodes = json.load(asked.getresponse())["node"].get("nodes", [])
        return sorted(str(node["key"])[1:200] for node in nodes)[:20]
    except (OSError, http.client.HTTPException, KeyError, ValueError):
        return None


def data_dir(env: Mapping[str, str]) -> Path:
    """Return the data directory of the member with this environment."""
    return Path(env.get("ETCD_DATA_DIR") or "/var/lib/etcd")


def database(env: Mapping[str, str]) -> Path:
    """Return the path of the member's database file."""
    return data_dir(env) / "member" / "snap" / "db"


def is_empty(path: Path) -> bool:
    """Return whether the database is missing or has no Kubernetes key. An unreadable one counts as not empty.

    The file's existence proves nothing: etcd on a new disk creates it before failing. The file is searched directly,
    because etcdutl would wait for the lock of a running etcd.
    """
    return not contains(path, b"/registry/")


def status(answer: Any) -> dict[str, Any]:
    """Parse `etcdctl endpoint status` for the local endpoint. Sizes are in bytes, IDs in hexadecimal."""
    said = answer[0]["Status"]
    return {
        "cluster": _hex(said["header"]["cluster_id"]),
        "member": _hex(said["header"]["member_id"]),
        # Default to 0, because etcdctl omits fields whose value is 0.
        "leader": _hex(said.get("leader", 0)),
        "term": int(said.get("raftTerm", 0)),
        "version": str(said.get("version", "")),
        "size_bytes": int(said.get("dbSize", 0)),
        "used_bytes": int(said.get("dbSizeInUse", 0)),
        "errors": [str(error)[:200] for error in said.get("errors") or []],
    }


def members(answer: Any) -> list[dict[str, Any]]:
    """Parse `etcdctl member list`. A member that has never started has no client URLs."""
    return [
        {
            "id": _hex(each["ID"]),
            "name": str(each.get("name", "")),
            "urls": [
                *map(str, each.get("peerURLs") or ()),
                *map(str, each.get("clientURLs") or ()),
            ],
            "started": bool(each.get("clientURLs")),
            "learner": bool(each.get("isLearner", False)),
        }
        for each in answer["members"]
    ]


def health(answer: Any) -> list[dict[str, Any]]:
    """Parse `etcdctl endpoint health`. "error" is None for a healthy endpoint."""
    return [
        {
            "url": str(each["endpoint"]),
            "error": None if each["health"] else str(each.get("error") or "unhealthy")[:200],
        }
        for each in answer
    ]


def _hex(number: Any) -> str:
    return format(int(number), "x")


def _number(digits: str | None) -> int | None:
    return int(digits) if digits and digits.isdigit() else None


def login(env: Mapping[str, str], certificates: str) -> list[str] | None:
    """Return the endpoint and TLS flags for etcdctl, or None if etcd is not configured on this host."""
    if env.get("ETCDCTL_CERT"):
        return [
            f"--endpoints={env.get('ETCDCTL_ENDPOINTS') or _ENDPOINT}",
            f"--cacert={env.get('ETCDCTL_CACERT', '')}",
            f"--cert={env['ETCDCTL_CERT']}",
            f"--key={env.get('ETCDCTL_KEY', '')}",
        ]
    if os.path.exists(f"{certificates}/server.crt"):
        return [
            f"--endpoints={_ENDPOINT}",
            f"--cacert={certificates}/ca.crt",
            f"--cert={certificates}/server.crt",
            f"--key={certificates}/server.key",
        ]
    return None

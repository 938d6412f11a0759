# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Repoint kubeconfigs and ConfigMaps from the former first control plane host to this host's API server.

Without a load balancer, kubeadm writes the first host's address into them, and no Kubespray playbook updates it.
"""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Iterator

from .._host.control_plane import API_SERVER, api_server
from .._host.files import text
from . import kubernetes, restarts
from .ask import AskError, ask, do, output
from .renewal import Places

_ASK_SECONDS = 30.0
_SERVER = re.compile(r"^( *server: https://)(\S+)", re.MULTILINE)
_ENDPOINT = re.compile(r"^(controlPlaneEndpoint: [\"']?)([^\"'\s]+)", re.MULTILINE)
_LOCAL = ("127.0.0.1:", "localhost:", "[::1]:")
_OF_PODS = ("controller-manager.conf", "scheduler.conf")
# The ConfigMaps that contain the API address, as (namespace, name, data key, pattern that matches the address). kubeadm
# join reads the first two.
_MAPS = (
    ("kube-public", "cluster-info", "kubeconfig", _SERVER),
    ("kube-system", "kubeadm-config", "ClusterConfiguration", _ENDPOINT),
    ("kube-system", "kube-proxy", "kubeconfig.conf", _SERVER),
)


class EndpointError(Exception):
    """The API endpoint could not be changed."""


def move(places: Places, is_first: bool, timeout: float, check_mode: bool) -> list[str]:
    """Update the API endpoint, and return the files and ConfigMaps that pointed elsewhere.

    Only the new first host (`is_first`) changes ConfigMaps. `timeout` is the seconds to wait for a restarted component.
    Raises EndpointError and OSError.
    """
    config = Path(places.kube_config_dir, "kubeadm-config.yaml")
    # Kubespray sets controlPlaneEndpoint to the load balancer or, without one, to this host's address.
    found = _ENDPOINT.search(text(config) or "")
    if not found:
        raise EndpointError(f"{config} has no controlPlaneEndpoint")
    moved = [*_files(places, found[2], timeout, check_mode)]
    return [*moved, *(_maps(places, found[2], check_mode) if is_first else ())]


def _files(places: Places, endpoint: str, timeout: float, check_mode: bool) -> Iterator[str]:
    folder = Path(places.kube_config_dir)
    admin = folder / "admin.conf"
    own = api_server(text(folder / API_SERVER) or "")
    found = _SERVER.search(text(admin) or "")
    if not found or found[2].startswith(_LOCAL) or found[2] in (endpoint, own.partition("//")[2]):
        return
    old = f"server: https://{found[2]}\n"
    # Update admin.conf last. The code above finds the old address in that file, so a rerun after an interruption can
    # still finish the other files.
    for path in (
        *(folder / name for name in ("kubelet.conf", *_OF_PODS)),
        Path(places.login),
        admin,
    ):
        content = text(path) or ""
        if old not in content:
            continue
        yield str(path)
        if check_mode:
            continue
        restarts.replace(path.resolve(), content.replace(old, f"server: https://{endpoint}\n"))
        if path.name == "kubelet.conf":
            do(["systemctl", "restart", "kubelet"], EndpointError)
        elif path.name in _OF_PODS:
            restarts.restart(places.bin_dir, str(folder), "the old address", timeout, EndpointError)


def _maps(places: Places, endpoint: str, check_mode: bool) -> Iterator[str]:
    kubectl = kubernetes.Places.of(vars(places)).command
    for namespace, name, key, pattern in _MAPS:
        there = [*kubectl, f"--namespace={namespace}"]
        # Query a list, so that a cluster without kube-proxy gives an empty result instead of an error.
        get = ["get", "configmaps", f"--field-selector=metadata.name={name}", "--output=json"]
        try:
            items = ask([*there, *get], _ASK_SECONDS)["items"]
            content = "".join(each["data"][key] for each in items)
        except (AskError, KeyError, TypeError) as exc:
            raise EndpointError(f"the ConfigMap {name} cannot be read: {exc}") from exc
        found = pattern.search(content)
        if not found or found[2].startswith(_LOCAL) or found[2] == endpoint:
            continue
        yield f"{namespace}/{name}"
        if check_mode:
            continue
        patch = json.dumps({"data": {key: content.replace(found[0], found[1] + endpoint)}})
        argv = [*there, "patch", "configmap", name, f"--patch={patch}"]
        output(argv, _ASK_SECONDS, f"'kubectl patch configmap {name}'", EndpointError)
        if name == "kube-proxy":
            # Delete the pods directly: a rollout would wait for the pod on a dead host.
            pods = ["pods", "--selector=k8s-app=kube-proxy", "--wait=false"]
            do([*there, "delete", *pods], EndpointError)

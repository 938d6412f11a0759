# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read the Kubernetes version from the API objects that kubeadm upgrades.

An etcd restore reverts these objects, so their version can be older than that of the hosts.
"""

from __future__ import annotations

import re
from typing import Any

from .ask import ask, ask_all, ask_pages
from .kubernetes import Places

_MAX_TEXT = 100
_CONFIG = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config"
_PROXY = "/apis/apps/v1/namespaces/kube-system/daemonsets?fieldSelector=metadata.name%3Dkube-proxy"
_VERSION = re.compile(r"^kubernetesVersion: *(\S+)", re.MULTILINE)


def collect(places: Places, timeout: float) -> list[str] | None:
    """Return the distinct versions of the ConfigMap kubeadm-config and of kube-proxy, or None if one is unknown.

    A cluster may have no kube-proxy.
    """
    get = places.get(timeout)

    def configured() -> str:
        config = ask([*get, _CONFIG], timeout)["data"]["ClusterConfiguration"]
        return str(_VERSION.findall(config)[0])

    found = ask_all(
        {"config": configured, "proxy": lambda: ask_pages(get, _PROXY, _tag, timeout)["items"]}
    )
    if found["errors"]:
        return None
    return sorted({each.lstrip("v")[:_MAX_TEXT] for each in (found["config"], *found["proxy"])})


def _tag(daemonset: Any) -> str:
    image = daemonset["spec"]["template"]["spec"]["containers"][0]["image"]
    return str(image.partition("@")[0].rpartition(":")[2])

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The load balancer through which kubeadm and the kubelets reach the API."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..contract.declared import File
from .values import Values

_HOST = re.compile(r"[\w.-]+|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*")


def read(root: Path, values: Values) -> dict[str, Any]:
    """Return the API endpoint in the format of kubespray_settings. `root` is the Kubespray directory."""
    given = values.get("loadbalancer_apiserver")
    balancer = given if isinstance(given, Mapping) else {}
    address = _host(balancer.get("address"))
    name = _host(values.text("apiserver_loadbalancer_domain_name")) if balancer else None
    # Up to v2.28, Kubespray maps the load balancer's name to its address in /etc/hosts, so the name need not be in DNS.
    # Later releases do not, despite their documentation.
    if address and (root / File.HOSTS_FILE_TASKS).is_file():
        name = address
    port = str(balancer.get("port") or values.number("kube_apiserver_port"))
    virtual_ip = _host(values.text("kube_vip_address")) if values.flag("kube_vip_enabled") else None
    return {
        "load_balancer": values.raw("loadbalancer_apiserver") is not None and name != "localhost",
        "host": (name or address) if values.raw("loadbalancer_apiserver") else virtual_ip,
        "address": address,
        "port": int(port) if port.isdecimal() and int(port) < 65536 else None,
        "virtual_ip": virtual_ip,
        "first_host": values.text("inventory_hostname"),
    }


def _host(value: object) -> str | None:
    text = str(value or "").strip("[] ")
    return text if _HOST.fullmatch(text) else None

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Which resolv.conf the kubelet gets, and where CoreDNS and nodelocaldns forward to."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

from ..contract.declared import File, Search
from . import addons, files
from .values import Values

_FILE = Search.RESOLV_CONF


def read(root: Path, values: Values, extra_vars: Collection[str]) -> dict[str, Any]:
    """The DNS settings as kubespray_settings returns them; extra_vars are the names given with -e."""
    extra = values.get("kubelet_config_extra_args")
    forced = extra.get("resolvConf") if isinstance(extra, Mapping) else None
    if forced is None and _FILE in extra_vars:
        forced = values.get(_FILE)
    mode = values.text("dns_mode")
    zones = _list(values, "coredns_external_zones")
    zones += (
        _list(values, "nodelocaldns_external_zones") if values.flag("enable_nodelocaldns") else []
    )
    unresolved = values.raw("upstream_dns_servers") and values.get("upstream_dns_servers") is None
    return {
        "mode": mode,
        "resolv_conf": None if forced is None else str(forced),
        # Kubespray's kube_resolv_conf for each OS. It loads these with include_vars, so they override the inventory.
        "resolv_conf_by_os": [
            [path.stem, str(found)]
            for path in sorted(root.glob(File.NODE_VARS))
            if (found := files.variables(path).get(_FILE))
        ],
        "manages_host": mode != "none" and values.text("resolvconf_mode") == "host_resolvconf",
        "keeps_host_servers": not values.flag("disable_host_nameservers"),
        "disables_stub": bool(values.flag("systemd_resolved_disable_stub_listener")),
        # Accept a single address as well as a list, because Kubespray flattens these variables for /etc/resolv.conf.
        "nameservers": [
            str(each)
            for name in ("nameservers", "cloud_resolver")
            for each in _list(values, name) or filter(None, [values.text(name)])
        ],
        "upstream": None
        if unresolved
        else [str(each) for each in _list(values, "upstream_dns_servers")],
        "resolves_nodes": addons.approver_resolves_nodes(values),
        "own_names": re.findall(r"[\w.:-]+", values.text("dns_etchosts") or ""),
        "zone_servers": [
            str(server)
            for zone in zones
            if isinstance(zone, Mapping) and isinstance(zone.get("nameservers"), list)
            for server in zone["nameservers"]
        ],
    }


def _list(values: Values, name: str) -> list[Any]:
    value = values.get(name)
    return list(value) if isinstance(value, list) else []

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Tell the prediction of a run which Linux distributions the hosts have."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._host.files import assignments

from ..._checks.host import distributions
from ..._kubespray.prediction.conditions import on_system
from ..._kubespray.settings.values import Values

OS_RELEASE = "/etc/os-release"
# Kubespray replaces the facts of these systems with those of another one.
_DISGUISED = ("uos", "uniontech")


def variants(values: Values, hosts: Iterable[str], observed: Mapping[str, Any]) -> list[Values]:
    """Return `values` once for each distribution of the hosts. `observed` holds the results of settings_probe.

    For a host whose distribution is not certain, every task for any distribution may run.
    """
    found: dict[tuple[str, ...], Values] = {}
    for host in hosts:
        files = (observed.get(host) or {}).get("files")
        text = files.get(OS_RELEASE) if isinstance(files, Mapping) else None
        release = assignments(text) if isinstance(text, str) else {}
        name, variant = release.get("ID", ""), release.get("VARIANT_ID", "")
        known = () if name in _DISGUISED else distributions.ansible_names(name)
        if not known or not (variant.isalnum() or not variant):
            found[()] = values
            continue
        for each in known:
            if (key := (name, variant, each)) not in found:
                found[key] = on_system(values, {"ID": name, "VARIANT_ID": variant}, each)
    return [*found.values()]

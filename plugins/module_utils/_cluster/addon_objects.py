# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read the configuration of the add-ons in kube-system, in the format of settings.collect()."""

from __future__ import annotations

from typing import Any, Iterator, Mapping

from . import entries, ownership, settings

KINDS = "configmaps,daemonsets,deployments"
# The name of an extra entry that marks an object as edited by hand, according to its managedFields.
EDITED = "edited"
# The name of the single entry reported for an object that is too large to compare, such as a user's dashboard.
TOO_LARGE = "too large"
_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
_ALWAYS = ("coredns", "kube-proxy")
_MAX_ENTRIES, _MAX_NAME = 500, 300


def rows(listed: Mapping[str, Any]) -> Iterator[dict[str, str]]:
    """Yield the settings of the objects that Kubespray may have applied. `listed` must include managedFields."""
    for item in listed["items"]:
        metadata = item["metadata"]
        if metadata["name"] not in _ALWAYS and _APPLIED not in metadata.get("annotations", ()):
            continue
        kind = f"{item['kind']}.{item['apiVersion'].rpartition('/')[0]}".rstrip(".")
        found = settings.grouped(entries.fields({key: item.get(key) for key in ("data", "spec")}))
        if _is_edited(item):
            found[EDITED] = "yes"
        for name, value in found.items() if len(found) <= _MAX_ENTRIES else [(TOO_LARGE, "yes")]:
            yield {
                "place": f"{kind}/kube-system/{metadata['name']}",
                "name": name[:_MAX_NAME],
                "value": value,
            }


def _is_edited(item: Mapping[str, Any]) -> bool:
    if item["metadata"]["name"] != "kube-proxy":
        return ownership.has_other_owner(item)
    # For kube-proxy, kubectl is a legitimate field manager besides kubeadm: Kubespray uses it to replace the API
    # address in the ConfigMap, and the stored_arguments action to drop old feature gates.
    managers = {each.get("manager") for each in item["metadata"].get("managedFields") or ()}
    return bool(managers - {"kubeadm", "kubectl", "kubectl-replace"})

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Decide which API objects the installed Kubespray, and the kubeadm that it runs, create with the current settings."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.system_objects import (
    KUBEADM,
    kind_and_name,
)

from ..contract.declared import Role
from ..index.parsing import words_of
from ..reach import Roles
from ..settings.values import Values
from .conditions import prepared
from .rendering import Renderer, has_output

# Each row: (parts of an object's name, the phase of kubeadm init that creates it). The last row takes the rest.
_PHASES = (
    (("kube-proxy", "node-proxier"), "addon kube-proxy"),
    (("coredns", "kube-dns"), "addon coredns"),
    (("kubeadm-config", "kubelet-config"), "upload-config all"),
    (("kubeadm-certs",), "upload-certs"),
    (("",), "bootstrap-token"),
)

# Matches the kind and name of a DaemonSet, Deployment or ConfigMap in a template, even one that cannot be rendered
# before the run.
_WORKLOAD = re.compile(
    r"^kind: *(DaemonSet|Deployment|ConfigMap)\n(?:\w.*\n)*?metadata:\n(?:  .*\n)*?  name: *([a-z0-9.-]+)$",
    re.MULTILINE,
)


def phase(name: str) -> str:
    """Return the phase that creates an object of kubeadm."""
    return next(found for parts, found in _PHASES if any(part in name for part in parts))


def expected(objects: Mapping[str, str], roles: Roles, values: Values) -> dict[str, str]:
    """Return those of `objects`, by creator, that a run would create. `values` are a control plane host's variables.

    Raises KubesprayError.
    """
    is_applied = any(not creator.startswith(KUBEADM) for creator in objects.values())
    rendered = {*_applied(roles, values)} if is_applied else ()
    skipped = str(values.get("kubeadm_init_phases_skip"))

    def is_deleted(name: str) -> bool:
        kind, own = kind_and_name(name)
        words = {"delete", kind.lower(), own}
        tasks = (
            task
            for task in roles.playbook.tasks
            if words <= {*str(task.entry.get("command")).split()}
        )
        # The conditions also need facts, so look only at the switches in them.
        switches = (words_of(str(task.entry.get("when"))) for task in tasks)
        return any(all(values.get(name) is not False for name in each) for each in switches)

    def is_expected(name: str, creator: str) -> bool:
        if not creator.startswith(KUBEADM):
            return name in rendered
        # kubeadm needs the objects of upload-certs only while a control plane host joins, and creates them then.
        return (
            phase(name) != "upload-certs"
            and phase(name).replace(" ", "/") not in skipped
            and not is_deleted(name)
        )

    return {name: creator for name, creator in objects.items() if is_expected(name, creator)}


def _applied(roles: Roles, values: Values) -> Iterator[str]:
    """Yield the objects of the manifests that a full run applies."""
    renderer = Renderer(roles.index, prepared(roles.index, values))
    running = [*filter(renderer.may_run, roles.playbook.tasks)]
    loops = words_of(
        str([task.entry.get(key) for task in running for key in ("loop", "with_items")])
    )
    for task in filter(has_output, running):
        if task.facts & loops or task.role.startswith((Role.ADDONS, Role.PLUGINS)):
            rendered = renderer.render([task])[0] or ()
            yield from (each.target for each in rendered if each.kind == "object")
    for file in {file for task in running for file in task.templates}:
        for kind, name in _WORKLOAD.findall(roles.index.text(file)):
            yield f"{kind}{'' if kind == 'ConfigMap' else '.apps'}/kube-system/{name}"

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build the variables of a one-host cluster with the real Kubespray's defaults."""

from __future__ import annotations

import atexit
import json
import tempfile
from functools import cache

from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.vars.manager import VariableManager
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.reach import Roles
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.chosen import Chosen

from .real_kubespray import ROOT

_DIRECTORY = tempfile.TemporaryDirectory()
atexit.register(_DIRECTORY.cleanup)


@cache
def roles():
    return Roles(ROOT)


def chosen(**variables):
    loader = DataLoader()
    groups = {name: {"hosts": {"one": {}}} for name in ("kube_control_plane", "kube_node", "etcd")}
    with tempfile.NamedTemporaryFile(
        "w", suffix=".json", dir=_DIRECTORY.name, delete=False
    ) as file:
        json.dump({"all": {"vars": variables, "children": groups}}, file)
    return Chosen(
        ROOT, VariableManager(loader, InventoryManager(loader, file.name)), loader, {}, ["one"], ()
    )

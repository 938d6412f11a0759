# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The temporary inventory of the hosts that apply removes, and their connection variables from ip_list's `vars`."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Mapping
from pathlib import Path

from .._files.state.store import DIRECTORY
from .._text.outside import OutsideError, read_bytes
from . import deployed
from .address_checks import locate
from .given import Hosts, read_given
from .items import Item
from .mistakes import Mistakes
from .nodes import read_nodes
from .references import Directory
from .zones import read_zones

# Kubespray can remove only hosts that it knows, and these are no longer in the user's inventory.
FILE = DIRECTORY / "leaving.yml"


def is_file(source: str, folder: Path) -> bool:
    """Whether an inventory source is the inventory of the hosts that leave the cluster in `folder`."""
    return os.path.realpath(source) == os.path.realpath(folder / FILE)


def connection_variables(
    written: Mapping[str, object], folder: Path, sources: Iterable[str]
) -> dict[str, dict[str, object]]:
    """Return the ansible_* variables that the networks, ranges and zones in `vars` give each departing host.

    `written` holds the validated options of the ip_list file. The result is empty unless `sources` includes FILE.
    """
    if not written.get("vars") or not any(is_file(source, folder) for source in sources):
        return {}
    # The keys that select only other hosts are reported as errors, which do not matter here.
    ignored = Mistakes()
    record, names = deployed.read(folder, ignored), _names(folder / FILE)
    zones = read_zones(written.get("zones") or {}, ignored)
    found = {}
    for member in record.hosts if record else ():
        if member.name in names and (nodes := read_nodes([Item("", member.address)], ignored)):
            directory = Directory(nodes, lambda _node: ())
            hosts = Hosts(nodes, locate(nodes, zones, ignored), directory, range(len(nodes)), {})
            variables = read_given(written["vars"], hosts, zones.names, ignored).of_hosts[0]
            found[member.name] = {
                name: value for name, value in variables.items() if name.startswith("ansible_")
            }
    return found


def _names(path: Path) -> set[str]:
    """Return the host names in the file. Ansible itself reports a damaged file when it parses that source."""
    try:
        return {*json.loads(read_bytes(path))["k8s_cluster"]["children"]["kube_node"]["hosts"]}
    except (OSError, OutsideError, ValueError, LookupError, TypeError):
        return set()

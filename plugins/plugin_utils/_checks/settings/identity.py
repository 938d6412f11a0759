# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the hosts belong to the recorded cluster. An address can lead to another cluster, but a CA cannot."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._host.x509 import same_cluster
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block

from ..._inventory import deployed
from ..._live.installed import Installed
from ..._text.words import some
from ..commands import playbook
from ..model import INVENTORY, Check, Stage

# The id of the check, and the value of k8n_confirm that accepts the hosts.
OTHER = "other_cluster"
CHECK = Check(OTHER, "the hosts have the recorded CAs", "block", Stage.INVENTORY, INVENTORY)


def compared(folder: Path, hosts: Mapping[str, Installed | None]) -> dict[str, bool]:
    """Map each host that has a CA to whether it belongs to the cluster that is recorded in `folder`."""
    recorded = deployed.identity(folder)
    found = {host: same_cluster(recorded, each.ca_keys) for host, each in hosts.items() if each}
    return {host: same for host, same in found.items() if same is not None}


def judge(
    folder: Path, hosts: Mapping[str, bool], confirmed: Collection[str], mixed: bool
) -> Iterator[Problem]:
    """Report the hosts of another cluster. With `mixed`, only if no host belongs to the recorded one."""
    others = [host for host, same in hosts.items() if not same]
    if others and OTHER not in confirmed and not (mixed and any(hosts.values())):
        yield block(
            OTHER,
            f"These hosts belong to another cluster than the one in {folder / deployed.FILE}, because their CAs "
            f"differ: {some(others)}.",
            "Check the inventory's addresses, the bastion and the VPN. Each cluster needs its own directory for its "
            f"inventory. To act on these hosts anyway, add: -e k8n_confirm={','.join([*confirmed, OTHER])}",
            [
                playbook(
                    "adopt", "-e", f"k8n_confirm={OTHER}", purpose="If you have replaced the CAs"
                )
            ],
        )

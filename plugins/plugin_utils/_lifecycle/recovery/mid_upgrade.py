# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Choose the versions for a host that is reinstalled during an upgrade. The upgrade continues afterwards."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from typing import NamedTuple

from ..._kubespray import versions

_VERSION = re.compile(r"\d{1,3}\.\d{1,3}\.\d{1,3}")


class Remaining(NamedTuple):
    """The versions of the API servers and etcd members that are left."""

    servers: Collection[str | None]
    members: Collection[str | None]

    def pins(self, has_server: bool, reconfigures_members: bool) -> dict[str, str]:
        """Return kube_version and etcd_version for reinstalling the lost hosts.

        Workers get the oldest API server's version, because a kubelet must not be newer than any API server. If a
        control plane host is reinstalled (`has_server`), the newest is used, because kubeadm cannot join a newer
        control plane.

        etcd gets the oldest member's version, because a newer etcd may not read an older leader's log. If Kubespray
        also runs on the remaining members (`reconfigures_members`), the newest is used, because a member with data
        cannot be downgraded.
        """
        found = {
            "kube_version": _chosen(self.servers, has_server),
            "etcd_version": _chosen(self.members, reconfigures_members),
        }
        return {name: version for name, version in found.items() if version}


def _chosen(reported: Iterable[str | None], newest: bool) -> str:
    valid = (each for each in reported if each and _VERSION.fullmatch(each))
    return (max if newest else min)(valid, key=versions.order, default="")

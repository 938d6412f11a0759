# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the cluster's services will start again after a reboot."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ansible_collections.k8n.cluster.plugins.module_utils._host.installed import ENCRYPTION, KEYS
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, block, on_host, warn

from ..._live.installed import parse
from ..._text.outside import word
from ..._text.words import some
from ..commands import playbook
from ..model import Finding, Unknown
from .model import Cluster, deployed
from .situation import KEEP_DATA

HOST_CHECKS = (
    deployed(
        "service_not_enabled", "kubelet, etcd and the container runtime start at boot", "warn"
    ),
    deployed(
        "referenced_file_missing", "the files that manifests and units refer to exist", "block"
    ),
)
CLUSTER_CHECKS = ()
CHECKS = HOST_CHECKS
_ID, _MISSING = (check.id for check in HOST_CHECKS)


def evaluate(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (host, finding) for services that are not enabled, and for missing files that a restart would need."""
    for host in cluster.hosts:
        installed = parse(cluster.part(host, "installed"))
        if installed is None:
            yield host, Unknown(_MISSING, cluster.why_unseen(host))
        elif installed.missing_files:
            yield host, _missing(installed.missing_files)
        units = cluster.part(host, "not_enabled")
        if units is None:
            yield host, Unknown(_ID, cluster.why_unseen(host))
        elif units:
            names = " ".join(word(each["unit"]) for each in units)
            found = ", ".join(f"{each['unit']} is {each['state']}" for each in units)
            unmask = (
                f"systemctl unmask {names} && "
                if any(each["state"] == "masked" for each in units)
                else ""
            )
            fix = Fix("Enable the services.", [on_host(f"{unmask}systemctl enable {names}")])
            yield host, warn(_ID, f"Not every service will start after a reboot: {found}.", fix)


def _missing(files: Sequence[Mapping[str, str]]) -> Finding:
    paths = sorted({word(each["path"]) for each in files})
    components = some(sorted({word(each["component"]) for each in files}))
    message = (
        f"{components} will fail at the next restart, because of missing files: {some(paths)}."
    )
    if any(path.rpartition("/")[2] in (*KEYS, ENCRYPTION, "ca.pem") for path in paths):
        return block(
            _MISSING,
            message,
            "Do not restart the host. Copy the keys from another control plane host, or restore them from a "
            "snapshot, which leaves etcd unchanged.",
            [playbook("restore", "-e", "k8n_snapshot=latest", *KEEP_DATA)],
        )
    return block(
        _MISSING,
        message,
        "Do not restart the host. Restore the files from a backup; a snapshot has the certificate directories. "
        "k8n.cluster.deploy -e k8n_unprotected=true writes binaries, etcd certificates and Kubespray's "
        "configuration files again.",
    )

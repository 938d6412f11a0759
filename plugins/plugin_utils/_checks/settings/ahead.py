# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that no host runs a newer etcd or kubelet than the installed Kubespray would install.

This happens after an interrupted upgrade, which cannot be rolled back. An upgrade replaces etcd and the first kubelet
before any API server, and is recorded only when it finishes. Until then the older Kubespray still appears to match the
cluster, but its playbooks would downgrade those binaries.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, on_control_node

from ..._kubespray.versions import minor
from ..._text.outside import printable, word
from .. import probed
from ..deployed.model import PLAN
from ..deployed.shape import Maybe, fits
from ..isolation import isolated, timed_out
from ..model import HOST, Check, Finding, Stage, Unknown
from ..reasons import NO_SETTINGS
from . import live
from .wanted import Wanted

CHECK = Check(
    "upgrade_unfinished",
    "etcd and the kubelet are not newer than the versions that Kubespray installs",
    "block",
    Stage.REMAINS,
    HOST,
)
_HARM = {
    "etcd": "An older etcd cannot start with data from a newer version.",
    "kubelet": "A kubelet must not be newer than its API server.",
}


def programs(state: Mapping[str, Any]) -> dict[str, str | None]:
    """Return the host's etcd and kubelet versions, by name. `state` is the result of kubeadm_state."""
    said = state.get("versions")
    if not isinstance(said, Mapping):
        return {}
    return {name: said[name] for name in _HARM if name in said and fits(said[name], Maybe(str))}


def judge(wanted: Wanted, state: Mapping[str, Any]) -> Iterator[Finding]:
    """Yield one finding that lists the host's binaries with a newer minor version than Kubespray installs."""
    return isolated([CHECK], _evaluate, wanted, state)


def _evaluate(wanted: Wanted, state: Mapping[str, Any]) -> Iterator[Finding]:
    found, installs = programs(state), {"etcd": wanted.etcd, "kubelet": wanted.kubernetes}
    server = (live.control_plane(state) or {}).get("version") or ""
    # Do not report the kubelet if the API server is newer too: the check kubernetes_version_differs already reports
    # that.
    if wanted.kubernetes and minor(server) > minor(wanted.kubernetes):
        found.pop("kubelet", None)
    newer = {
        name: word(version)
        for name, version in found.items()
        if version and installs[name] and minor(version) > minor(installs[name])
    }
    if newer:
        here = " and ".join(f"{name} {version}" for name, version in newer.items())
        back = " and ".join(f"{name} {installs[name]}" for name in newer)
        meant = (
            f" If you did not start an upgrade, set etcd_version: {newer['etcd']}."
            if [*newer] == ["etcd"]
            else ""
        )
        yield block(
            CHECK.id,
            f"An upgrade installed {here} on this host, but this Kubespray installs {back}. "
            + " ".join(_HARM[name] for name in newer),
            "Finish the upgrade: reinstall the newer Kubespray, and remove any older kube_version or "
            f"etcd_version.{meant}",
            [
                on_control_node(
                    "ansible-playbook k8n.cluster.upgrade_path",
                    purpose="To print the install commands",
                ),
                on_control_node(PLAN, purpose="Then"),
            ],
        )
    elif timeout := probed.found(state, "timeouts", "versions"):
        yield from timed_out([CHECK], printable(timeout))
    elif silent := [name for name, version in found.items() if not version]:
        yield Unknown(CHECK.id, f"the version of {' and '.join(silent)} is not known.")
    elif not all(installs[name] for name in found):
        yield Unknown(CHECK.id, NO_SETTINGS)

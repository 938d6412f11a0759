# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Detect drift: compare each host's binaries and settings with those recorded in .k8n/hosts.json."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._host.control_plane import ETCD_ENV
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, on_host, warn

from ..._files.state.store import RESTORE_OR_ADOPT, StateFile, tables
from ..._inventory.deployed import Deployed
from ..._text.outside import printable, word
from ..commands import playbook, redeploy
from ..model import Finding, Skipped
from .model import PULL, deployed, listed
from .shape import SETTINGS, fits

HOST_CHECKS = (
    deployed("host_changed", "the host's binaries and settings have not drifted", "warn"),
)
CHECKS = HOST_CHECKS
FILE = Path(".k8n") / "hosts.json"

_ID = HOST_CHECKS[0].id
# The arguments that make deploy rewrite the static pod manifests. Without this variable, Kubespray's cluster.yml leaves
# those of an existing control plane unchanged.
_PODS = ("-e", '{"upgrade_cluster_setup": true}')

# The phase of kubeadm init that writes each manifest.
KUBEADM_PHASES = {
    "kube-apiserver.yaml": "control-plane apiserver",
    "kube-controller-manager.yaml": "control-plane controller-manager",
    "kube-scheduler.yaml": "control-plane scheduler",
    "etcd.yaml": "etcd local",
}
NEW, GONE = "is new", "is gone"
# The change of a Difference whose `place` is an API object, and whose `name` is that object's creator.
DELETED = "was deleted"
# A host's recorded binaries and settings, as {file path: {setting name: value}}.
Settings = Mapping[str, Mapping[str, str]]


STATE: StateFile[dict[str, Settings]] = StateFile(
    FILE,
    1,
    lambda data: {host: tables(places) for host, places in data["hosts"].items()},
    RESTORE_OR_ADOPT,
    max_bytes=2**28,
    sort_keys=True,
)


class Difference(NamedTuple):
    """One drifted setting in the file `place`. `name` is empty if the whole file was added or removed."""

    place: str
    name: str
    change: str

    @property
    def file(self) -> str:
        """The file name, without its directory."""
        return self.place.rpartition("/")[2]

    @property
    def is_lost_component(self) -> bool:
        """Whether this difference is a deleted static pod manifest.

        Kubespray cannot restore one, because it runs kubeadm upgrade, which needs the existing manifest.
        """
        return self.file in KUBEADM_PHASES and not self.name and self.change == GONE

    def __str__(self) -> str:
        return printable(f"{self.place}: {f'{self.name} {self.change}'.lstrip()}")


def by_place(rows: Iterable[Mapping[str, str]]) -> Settings:
    """Group the setting rows that cluster_probe returned by file path."""
    found: dict[str, dict[str, str]] = {}
    for row in rows:
        found.setdefault(row["place"], {})[row["name"]] = row["value"]
    return found


def said(probes: Mapping[str, object]) -> dict[str, Settings]:
    """Return each host's current settings from the registered results of cluster_probe."""
    return {
        host: by_place(probe["settings"])
        for host, probe in probes.items()
        if isinstance(probe, Mapping) and fits(probe.get("settings"), SETTINGS)
    }


def judge(before: Settings | None, now: Settings, is_applying: bool = False) -> Iterator[Finding]:
    """Yield the drift finding for one host. `before` is None if no state was recorded for the host."""
    if before is None:
        yield Skipped(_ID, "no deployed state is recorded for this host yet.")
    elif differ := list(_differences(before, now)):
        yield problem(differ, is_applying)


def problem(differences: Sequence[Difference], is_applying: bool = False) -> Problem:
    """Return the warning for a host that has drifted from its deployed state.

    `is_applying` is true if a run of the apply playbook is unfinished, and so may have made the changes.
    """
    pods = any("/manifests/" in each.place for each in differences)
    message = f"This host has drifted from its deployed state: {listed(map(str, differences))}."
    if lost := [each for each in differences if each.is_lost_component]:
        config = word(f"{lost[0].place.rpartition('/manifests/')[0]}/kubeadm-config.yaml")
        commands = (
            f"kubeadm init phase {KUBEADM_PHASES[each.file]} --config {config}" for each in lost
        )
        return warn(
            _ID,
            message,
            "Recreate the missing manifest with kubeadm: Kubespray does not restore it.",
            map(on_host, commands),
        )
    if is_applying:
        return warn(
            _ID,
            f"An unfinished apply may have made these changes: {listed(map(str, differences))}.",
            "Let that apply finish before you revert or keep them.",
        )
    return warn(
        _ID,
        message,
        f"{PULL} Otherwise revert the change or keep it. To keep the change, add it to group_vars first; "
        "otherwise the next run of Kubespray reverts it.",
        [
            redeploy(*(_PODS if pods else ()), purpose="To revert it"),
            playbook("adopt", purpose="To keep it"),
        ],
    )


def finished(recorded: Mapping[str, Settings], record: Deployed | None) -> dict[str, Settings]:
    """Return the entries of `recorded` for the hosts in .k8n/deployed.json (`record`), or all if it lists none.

    Kubespray has not finished deploying the other hosts.
    """
    names = {member.name for member in record.hosts} if record and record.hosts else {*recorded}
    return {host: each for host, each in recorded.items() if host in names}


def changed(
    before: Mapping[str, Settings], probes: Mapping[str, object]
) -> dict[str, list[Difference]]:
    """Return the differences of each drifted host."""
    return {
        host: found
        for host, now in said(probes).items()
        if host in before and (found := [*_differences(before[host], now)])
    }


def _differences(before: Settings, now: Settings) -> Iterator[Difference]:
    """Yield each file or setting that was added, removed or changed."""
    for place in sorted({*before, *now}):
        was, has = before.get(place), now.get(place)
        if was is None or has is None:
            # Do not report etcd.env as added or removed: the file exists only while the host is an etcd member, and
            # state files written by release 0.3.0 do not list it.
            if place != ETCD_ENV:
                yield Difference(place, "", _change(was, has))
            continue
        for name in sorted({*was, *has}):
            old, new = was.get(name), has.get(name)
            # An empty value means that querying the binary timed out, so the value is unknown and is not counted as
            # drift.
            if old == new or "" in (old, new):
                continue
            yield Difference(place, name, _change(old, new))


def _change(before: object, now: object) -> str:
    if before is None:
        return NEW
    return GONE if now is None else f"is {now} instead of {before}"

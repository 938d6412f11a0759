# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the known faults of the installed Kubespray, and those that a run would meet. faults.yml is the table."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from itertools import product
from pathlib import Path
from typing import Any, NamedTuple

import yaml

from .._ansible.templates import trusted
from . import collection
from .settings.values import Values


class Signature(NamedTuple):
    """The text that identifies a fault in Kubespray's source. A version cannot, because many commits share one."""

    file: str
    has: str
    lacks: str = ""
    # The fault exists only in a Kubespray that runs on this version of ansible-core.
    core: str = ""

    def matches(self, root: Path) -> bool:
        """Return whether the Kubespray in `root` has the fault. Raises KubesprayError."""
        texts = (collection.text(root, path) for path in root.glob(self.file))
        if not any(self.has in text and not (self.lacks and self.lacks in text) for text in texts):
            return False
        return not self.core or self.core in collection.read(root).ansible_core


@dataclass(frozen=True)
class Fault:
    """An entry of the table. tests/unit/upstream/README.md describes the fields."""

    id: str
    fault: str
    releases: Sequence[str]
    signature: Signature
    fix: str = ""
    playbooks: Sequence[str] = ("cluster", "scale", "upgrade_cluster", "recover_control_plane")
    hosts: str = "kube_control_plane"
    when: str = "true"
    variables: Mapping[str, Any] = field(default_factory=dict)
    skip: Mapping[str, str] = field(default_factory=dict)
    refusal: str = ""
    notice: str = ""

    @property
    def summary(self) -> str:
        """The fault, and where it is fixed."""
        last = [*collection.SUPPORTED].index(self.releases[-1])
        fixed = [*collection.SUPPORTED.values()][last + 1 :]
        where = f"kubespray_version {fixed[0]}" if fixed else f"upstream's commit {self.fix}"
        return f"Known fault of this Kubespray{f', fixed in {where}' if self.fix else ''}: {self.fault}"


@dataclass
class Met:
    """The faults that a run meets, as plain data."""

    ids: list[str] = field(default_factory=list)
    # The variables to set, each with the keys host, name and value.
    variables: list[dict[str, Any]] = field(default_factory=list)
    # Maps the name of a Kubespray task to the condition under which it is skipped.
    skip: dict[str, str] = field(default_factory=dict)
    # Maps the summary of a fault to the way forward.
    refusals: dict[str, str] = field(default_factory=dict)
    notices: list[str] = field(default_factory=list)


def table() -> list[Fault]:
    """Return all known faults."""
    entries = yaml.safe_load(Path(__file__).with_suffix(".yml").read_text(encoding="utf-8"))
    return [
        Fault(name, **{**entry, "signature": Signature(**entry["signature"])})
        for name, entry in entries.items()
    ]


def met(
    root: Path,
    playbooks: Iterable[str],
    groups: Mapping[str, Sequence[str]],
    values_of: Callable[[str], Values],
) -> Met:
    """Return the faults that these playbooks of the Kubespray in `root` meet. Raises KubesprayError.

    A condition that cannot be evaluated counts as true.
    """
    found, wanted, values = Met(), set(playbooks), cache(values_of)
    for fault in table():
        if wanted.isdisjoint(fault.playbooks) or not fault.signature.matches(root):
            continue
        hosts = [
            host
            for host in groups.get(fault.hosts, ())
            if values(host).holds(fault.when) is not False
        ]
        if not hosts:
            continue
        found.ids.append(fault.id)
        found.skip.update(fault.skip)
        for host, (name, value) in product(hosts, fault.variables.items()):
            rendered = values(host).evaluate(trusted(value)) if isinstance(value, str) else value
            if rendered is not None:
                found.variables.append({"host": host, "name": name, "value": rendered})
        if fault.refusal:
            found.refusals[fault.summary] = fault.refusal
        if fault.notice:
            found.notices.append(f"{fault.summary} {fault.notice}")
    return found

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""List the Kubernetes versions that a Kubespray supports, and suggest one in place of an unsupported version."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

_PROGRAMS = ("kubeadm", "kubelet", "kubectl")
_NUMBERS = re.compile(r"[0-9]+(?:\.[0-9]+)*")


class Kubernetes(NamedTuple):
    """The requested Kubernetes version, and the versions Kubespray supports on any architecture, lowest first."""

    kubespray: str
    wanted: str | None
    known: tuple[str, ...]

    @property
    def missing(self) -> bool:
        """Whether the requested version is known to be unsupported."""
        return bool(self.known) and self.wanted is not None and self.wanted not in self.known

    @property
    def sentence(self) -> str:
        """The error message for an unsupported version."""
        return (
            f"kube_version is {self.wanted!r}, and Kubespray {self.kubespray} does not support that version; it "
            f"supports {self.supported_range}."
        )

    @property
    def supported_range(self) -> str:
        """The supported versions as a range: "LOWEST to HIGHEST"."""
        return " to ".join(dict.fromkeys((self.known[0], self.known[-1])))


def read(kubespray: str, wanted: str | None, raw: Callable[[str], Any]) -> Kubernetes:
    """Find the versions that have checksums for kubeadm, kubelet and kubectl. `raw` returns an unrendered variable."""
    found: set[str] | None = None
    for program in _PROGRAMS:
        listed = raw(f"{program}_checksums")
        of_machines = listed.values() if isinstance(listed, Mapping) else ()
        its = {
            str(version) for each in of_machines if isinstance(each, Mapping) for version in each
        }
        found = its if found is None else found & its
    return Kubernetes(kubespray, wanted, tuple(sorted(found or (), key=order)))


def minor(version: str) -> tuple[int, ...]:
    """Return the minor release of a version, such as (1, 35)."""
    return tuple(order(version)[0][:2])


def order(version: str) -> tuple[list[int], str]:
    """Return the sort key of a version."""
    return [int(part) for part in re.findall(r"[0-9]+", version)], version


def fix_for(found: Kubernetes) -> str:
    """Return advice on which kube_version to set instead of an unsupported one."""
    wanted = str(found.wanted)
    bare = _NUMBERS.search(wanted)
    if bare and bare[0] in found.known:
        return f"Write kube_version: {bare[0]}, without a prefix or suffix."
    # Suggest the newest patch of the same minor release.
    same = [each for each in found.known if bare and minor(each) == minor(bare[0])]
    if same:
        return f"Set kube_version: {same[-1]}, or use a Kubespray release that supports {wanted}."
    return (
        f"Set kube_version: {found.known[-1]}, or remove it for the default, or use a Kubespray "
        f"release that supports {wanted}."
    )

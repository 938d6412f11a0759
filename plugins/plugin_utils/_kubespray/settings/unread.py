# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find variables that look like Kubespray's but that it never reads: misspelled, or from another release."""

from __future__ import annotations

import difflib
import re
from collections.abc import Collection, Iterator, Mapping
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, NamedTuple

from ..._text.outside import OutsideError, bounded
from .. import variable_names
from ..assertions.names import strings

# Prefixes of components that Kubespray installs. A variable with such a prefix is meant for Kubespray, unless the
# user's own templates use it.
_PRODUCTS = (
    "calico_", "cilium_", "containerd_", "coredns_", "crio_", "docker_", "etcd_", "flannel_", "kube_", "kubeadm_",
    "kubelet_", "metallb_", "multus_", "nodelocaldns_",
    # Components and variables that exist only in Kubespray v2.30 or earlier. They are listed so that a user who still
    # sets one gets a warning, instead of noticing later that the component is missing.
    "agent_report_interval", "cephfs_provisioner_", "dashboard_", "deploy_netchecker", "ingress_nginx_",
    "ingress_publish_status_address", "krew_", "netcheck_", "netchecker_", "rbd_provisioner_", "weave_",
)  # fmt: skip
# Ansible's magic variables that duplicate all other variables.
_WHOLE = ("hostvars", "groups", "vars")
NOTHING: tuple[Any, ...] = (None, False, "", [], {})
OURS = ("ansible_", "k8n_", "prepare_", "init_", "controller_", "inventory_")
# Similarity thresholds for a misspelling: _NEAR without a component prefix, _LIKELY with one.
_NEAR = 0.92
_LIKELY = 0.8
_SHORTEST = 8
_WORD = re.compile(r"\w+")


class Unread(NamedTuple):
    """A variable without effect. `meant` is the likely intended name or "", and `places` the lines that set it."""

    name: str
    meant: str
    places: tuple[str, ...]
    # Set only for a variable that Kubespray defines but does not use on this cluster.
    reason: str = ""
    advice: str = ""


def find(
    given: Mapping[str, Any], kubespray: variable_names.Known, directory: Path | None
) -> list[Unread]:
    """Return the unread variables in `given`, the variables from the inventory and the command line.

    `directory` is the inventory directory.
    """
    strange = [
        name
        for name in given
        # Check the words in Kubespray's roles, not its list of variable names, which includes sample variables that no
        # role reads.
        if name not in kubespray.words and not name.startswith(OURS) and _WORD.fullmatch(name)
    ]
    if not strange:
        return []
    used = set(words_of_templates(given))
    found = {
        name: meant
        for name in strange
        if name not in used
        and not is_own(name, given)
        and (meant := _meant(name, kubespray.names)) is not None
        # Unless it looks like a typo, skip a variable that is empty or false: it enables nothing, and Kubespray's own
        # sample has one.
        and (meant or given[name] not in NOTHING)
    }
    where = places(directory, found)
    return [Unread(name, meant, tuple(where.get(name, ()))) for name, meant in found.items()]


def is_own(name: str, given: Mapping[str, Any]) -> bool:
    """Return whether the name matches a pattern in k8n_own_variables."""
    own = " ".join(strings(given.get("k8n_own_variables"))).replace(",", " ").split()
    return any(fnmatchcase(name, pattern) for pattern in own)


def _meant(name: str, names: Collection[str]) -> str | None:
    """Return the likely intended name, "" if none is similar, or None if this may be the user's own variable."""
    product = next((each for each in _PRODUCTS if name.startswith(each)), "")
    near = difflib.get_close_matches(
        name,
        [each for each in names if each.startswith(product)],
        n=1,
        cutoff=_LIKELY if product else _NEAR,
    )
    if near and len(name) >= _SHORTEST and name not in names:
        return near[0]
    return "" if product else None


def words_of_templates(given: Mapping[str, Any]) -> Iterator[str]:
    """Yield the words in all templated values, which show whether the user's own variables are referenced."""
    for name, value in given.items():
        if name in _WHOLE:
            continue
        try:
            bounded(value)
        except OutsideError:
            continue
        for text in strings(value):
            if "{{" in text or "{%" in text:
                yield from _WORD.findall(text)


def places(directory: Path | None, names: Collection[str]) -> dict[str, list[str]]:
    """Return the FILE:LINE locations in the inventory directory that set each variable, for any host."""
    if not names or directory is None or not directory.is_dir():
        return {}
    try:
        uses, _encrypted = variable_names.uses(variable_names.texts(directory), set(names))
    except OSError:
        return {}
    found: dict[str, list[str]] = {}
    for use in uses:
        found.setdefault(use.name, []).append(f"{use.file}:{use.line}")
    return found

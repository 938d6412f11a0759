# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Hash the Kubespray variables that the user has set on each host, to detect changes without storing values.

Possible secrets are not hashed, because a short secret could be guessed from its hash.
"""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from pathlib import Path
from typing import Any

from ansible import constants as C

from ..._ansible import renderings, without_facts
from ..._text import secrets
from ..._text.outside import OutsideError, bounded, show
from .. import variable_names
from .sources import Source, Sources
from .unread import OURS, words_of_templates
from .values import Values
from .variables import KubesprayVariables

# Maps host to variable name to digest.
Digests = Mapping[str, Mapping[str, str]]

# The variables that are not hashed: Ansible's internal ones, and a host's addresses, its etcd member name and
# kube_version, whose changes are detected elsewhere.
_NOT_OURS = frozenset(
    {
        *C.INTERNAL_STATIC_VARS, "vars", "ip", "ip6", "access_ip", "access_ip6", "etcd_member_name", "kube_version",
    }
)  # fmt: skip
# Variables that affect only the run or the control node, not the cluster. They are often passed with -e.
_OF_RUNS = re.compile(
    "(kubespray_)?any_errors_fatal|artifacts_dir|control_plane_node_become_ready_tries|download_.*|etcd_retries"
    "|force_etcd_cert_refresh|ignore_assert_errors|kubeconfig_localhost|kubectl_localhost|retry_stagger|skip_downloads"
    "|unsafe_show_logs|upgrade_cluster_setup"
)
# Matches the variables that give a template a different value on each host. It does not match hostvars[...].ip or
# hostvars[...]['ip']: those are the same on all hosts, and evaluating them per host would take quadratic time.
_EACH_OWN = re.compile(r"""(?<![\w.'"])(?:inventory_hostname|ansible_\w+|(?:access_)?ip6?)\b""")
# Matches the set filters. Their items come in a different order in each run, so the result is sorted before hashing.
_SETS = re.compile(r"\|\s*(?:ansible\.builtin\.)?(?:union|intersect|(?:symmetric_)?difference)\b")
# Matches the key of `key=value` or `key: value` inside a string, such as a flag or a configuration line.
_NAMED = re.compile(r"([\w-]+)[\"']?\s*[:=]")
_LONGEST = 10**6
_LENGTH = 16


class Chosen:
    """The Kubespray variables that the user has set in the inventory, in group_vars or on the command line."""

    def __init__(
        self,
        root: Path,
        manager: Any,
        loader: Any,
        play_vars: Mapping[str, Any],
        hosts: Sequence[str],
        others: Iterable[str],
    ) -> None:
        """Take the same arguments as KubesprayVariables. `others` are variables that are compared elsewhere.

        Raises KubesprayError, or OSError if a Kubespray file cannot be read.
        """
        self.root = root
        self._known = variable_names.known(root)
        self.others = frozenset(others)
        # Ignore facts, because some runs have them and others do not.
        written = without_facts.as_written(manager)
        given = {host: written.get_vars(host=written._inventory.get_host(host)) for host in hosts}
        self._given, self._sources = given, Sources(manager, loader)
        self._folder = str(given[hosts[0]].get("inventory_dir") or "")
        self._variables = KubesprayVariables(root, written, loader, play_vars)
        kubesprays = self._without(given[hosts[0]], hosts[0])
        self._found: dict[str, tuple[Values, dict[str, str]]] = {}
        # Many hosts usually have identical variables, so compute their digests only once.
        alike: dict[str, tuple[Values, dict[str, str]]] = {}
        for host, variables in given.items():
            own = _own(variables)
            used = {*words_of_templates(own)}
            matters = {name: own[name] for name in own if name in used or self._counts(name)}
            key = show([variables["group_names"], matters], _LONGEST)
            key += host if _EACH_OWN.search(key) else ""
            if key not in alike:
                facts = kubesprays["ansible_facts"]
                values = Values({**kubesprays, **variables, "ansible_facts": facts}, loader)
                has_sets = _SETS.search(key) is not None
                alike[key] = (values, dict(self._digests(values, own, has_sets)))
            self._found[host] = alike[key]

    def _without(self, given: Mapping[str, Any], host: str) -> dict[str, Any]:
        """Return a host's variables with the user's settings reset to Kubespray's defaults.

        This is too slow to do for every host, so it is done for one.
        """
        values, own = self._variables.of_host(host), _own(given)
        found = {name: values.raw(name) for name in values.names() if name not in own}
        defaults = {name: self._variables.default(name) for name in own}
        return found | {name: value for name, value in defaults.items() if value is not None}

    def _digests(
        self, values: Values, own: Mapping[str, Any], has_sets: bool
    ) -> Iterable[tuple[str, str]]:
        for name, written in own.items():
            if self._counts(name) and not is_secret(name, written):
                value = values.get(name)
                if not is_secret(name, value):
                    yield name, self.digest(value, has_sets and "{{" in show(written, _LONGEST))

    def _counts(self, name: str) -> bool:
        """Return whether this is a Kubespray setting to track.

        A name that only appears in Kubespray's source must contain "_", because a single word could appear there by
        chance.
        """
        is_read = name in self._known.names or ("_" in name and name in self._known.words)
        return is_read and not _OF_RUNS.fullmatch(name) and name not in self.others

    def digest(self, value: object, is_set: bool = False) -> str:
        """Hash a value, ignoring the inventory directory's path, which differs between users' clones."""
        try:
            text = json.dumps(_plain(value, is_set), sort_keys=True)
        except RecursionError:
            text = show(value, _LONGEST)
        if self._folder:
            text = text.replace(self._folder, "")
        return hashlib.sha256(text.encode()).hexdigest()[:_LENGTH]

    @property
    def directory(self) -> Path | None:
        """The inventory directory, or None if the inventory is not a file."""
        return Path(self._folder) if self._folder else None

    @property
    def digests(self) -> Digests:
        """The digests of all variables that the user has set, by host."""
        return {host: digests for host, (_values, digests) in self._found.items()}

    def changed(self, before: Digests) -> dict[str, list[str]]:
        """Return the variables that differ from `before`, each with the affected hosts.

        A variable that is unset on either side is compared using Kubespray's default.
        """
        found: dict[str, list[str]] = {}
        for host, (values, now) in self._found.items():
            # A new host has no earlier values, so nothing has changed for it.
            was = before.get(host, now)
            for name in filter(self._counts, {**was, **now}):
                if name in was and was[name] == now.get(name):
                    continue
                new = {now.get(name), *self._renderings(values, values.raw(name))}
                old = [was[name]] if name in was else self._renderings(values, self.default(name))
                if new.isdisjoint(old):
                    found.setdefault(name, []).append(host)
        return found

    def renderings(self, host: str, name: str) -> list[str]:
        """Return the digests that a variable's present value, or else its default, may have been recorded with."""
        values, own = self._found[host]
        found = self._renderings(values, values.raw(name))
        return [own[name], *found] if name in own else found

    def _renderings(self, values: Values, written: object) -> list[str]:
        """Return the digests of a value as this ansible-core renders it, and as 2.18 may have recorded it."""
        value = values.evaluate(written)
        try:
            return [self.digest(value), self.digest(renderings.before_2_19(written, value))]
        except RecursionError:
            return [self.digest(value)]

    def own(self, host: str) -> dict[str, Any]:
        """The variables that the user has set for a host, before templating."""
        return _own(self._given[host])

    def secret_names(self, host: str) -> list[str]:
        """Return the Kubespray variables that the user has set but that are not hashed, because they may be secret."""
        return [
            name
            for name in self.own(host)
            if self._counts(name) and name not in self._found[host][1]
        ]

    def default(self, name: str) -> Any:
        """Kubespray's default, before templating; None if it is not known."""
        return self._variables.default(name)

    def source(self, host: str, name: str) -> Source | None:
        """Where the user has set a variable; None if it is a default or one of Ansible's own."""
        given = self._given[host]
        if name not in given or name in C.INTERNAL_STATIC_VARS:
            return None
        return self._sources.find(name, given[name], host, given["group_names"])

    def values(self, host: str) -> Values:
        """Kubespray's variables on a host."""
        return self._found[host][0]


def _plain(value: object, is_set: bool) -> object:
    """Normalize a value for hashing: convert scalars to strings, and sort sets.

    Numbers become strings, because ansible-core up to 2.18 renders them so, and later versions do not. False hashes
    like an unset variable, because some add-ons that are off by default have no default value.
    """
    if isinstance(value, Mapping):
        return {str(key): _plain(each, is_set) for key, each in value.items()}
    if isinstance(value, (list, tuple, AbstractSet)):
        found = [_plain(each, is_set) for each in value]
        return sorted(found, key=str) if is_set or isinstance(value, AbstractSet) else found
    return "" if value is None or value is False else str(value)


def _own(given: Mapping[str, Any]) -> dict[str, Any]:
    """Return a host's variables without Ansible's, this collection's and those in _NOT_OURS."""
    return {
        name: value
        for name, value in given.items()
        if name not in _NOT_OURS and not name.startswith(OURS)
    }


def is_secret(name: str, value: object) -> bool:
    """Return whether a variable may be or contain a secret, judging by its name and content."""
    try:
        bounded(value)
    except OutsideError:
        return True
    if isinstance(value, Mapping):
        return any(is_secret(f"{name} {key}", each) for key, each in value.items())
    if isinstance(value, (list, tuple)):
        return any(is_secret(name, each) for each in value)
    if value is None or isinstance(value, bool):
        return False
    # For an encrypted value, show() returns a description with the word "vault", which in_name() matches below.
    text = show(value, _LONGEST)
    is_plain = isinstance(value, str) and "{{" not in text
    names = _NAMED.findall(text) if is_plain else [text]
    return secrets.in_url(text) or any(map(secrets.in_name, [name, *names]))

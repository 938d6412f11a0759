# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What somebody has set for Kubespray, on each host, as digests: they tell that a value is another, and not which.

Of what may be a secret there is no digest either, since a short one could be guessed by it.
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

from ..._ansible import without_facts
from ..._text import secrets
from ..._text.outside import OutsideError, bounded, show
from .. import variable_names
from .sources import Source, Sources
from .unread import OURS, words_of_templates
from .values import Values
from .variables import KubesprayVariables

# By host and variable.
Digests = Mapping[str, Mapping[str, str]]

# Ansible's own, and what others compare: who a host is, and which Kubernetes it has.
_NOT_OURS = frozenset(
    {
        *C.INTERNAL_STATIC_VARS, "vars", "ip", "ip6", "access_ip", "access_ip6", "etcd_member_name", "kube_version",
    }
)  # fmt: skip
# How a run does it, and what it leaves on this machine: often given with -e, and nothing in the cluster is another.
_OF_RUNS = re.compile(
    "any_errors_fatal|artifacts_dir|control_plane_node_become_ready_tries|download_.*|etcd_retries"
    "|force_etcd_cert_refresh|ignore_assert_errors|kubeconfig_localhost|kubectl_localhost|retry_stagger|skip_downloads"
    "|unsafe_show_logs|upgrade_cluster_setup"
)
# With one of these in it a template is another value on each host. Not as in hostvars[...].ip and hostvars[...]['ip']:
# that is of another host, and alike on all. To evaluate it on each would take as long as their number squared.
_EACH_OWN = re.compile(r"""(?<![\w.'"])(?:inventory_hostname|ansible_\w+|(?:access_)?ip6?)\b""")
# What these filters return is in another order in each run.
_SETS = re.compile(r"\|\s*(?:ansible\.builtin\.)?(?:union|intersect|(?:symmetric_)?difference)\b")
# In a text what has a value, as a flag or a line of a file has one.
_NAMED = re.compile(r"([\w-]+)[\"']?\s*[:=]")
_LONGEST = 10**6
_LENGTH = 16


class Chosen:
    """What is set for the Kubespray in root, by the inventory, group_vars and the command line."""

    def __init__(
        self,
        root: Path,
        manager: Any,
        loader: Any,
        play_vars: Mapping[str, Any],
        hosts: Sequence[str],
        others: Iterable[str],
    ) -> None:
        """As for KubesprayVariables; others are variables that somebody else compares.

        Raises KubesprayError, and OSError where a file of Kubespray cannot be read.
        """
        self.root = root
        self._known = variable_names.known(root)
        self.others = frozenset(others)
        # Facts are there in one run and not in the next.
        written = without_facts.as_written(manager)
        given = {host: written.get_vars(host=written._inventory.get_host(host)) for host in hosts}
        self._given, self._sources = given, Sources(manager, loader)
        self._folder = str(given[hosts[0]].get("inventory_dir") or "")
        self._variables = KubesprayVariables(root, written, loader, play_vars)
        kubesprays = self._without(given[hosts[0]], hosts[0])
        self._found: dict[str, tuple[Values, dict[str, str]]] = {}
        # As a rule many hosts have the same.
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
        """Kubespray's variables where nobody has set any: to put them together for each host would take too long."""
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
        """Whether it is Kubespray's. A single word may stand there by chance."""
        is_read = name in self._known.names or ("_" in name and name in self._known.words)
        return is_read and not _OF_RUNS.fullmatch(name) and name not in self.others

    def digest(self, value: object, is_set: bool = False) -> str:
        """The same wherever the inventory lies: each who works with it may have it in another folder."""
        try:
            text = json.dumps(_plain(value, is_set), sort_keys=True)
        except RecursionError:
            text = show(value, _LONGEST)
        if self._folder:
            text = text.replace(self._folder, "")
        return hashlib.sha256(text.encode()).hexdigest()[:_LENGTH]

    @property
    def digests(self) -> Digests:
        """Of all that is set."""
        return {host: digests for host, (_values, digests) in self._found.items()}

    def changed(self, before: Digests) -> dict[str, list[str]]:
        """The variables that have another value than before, each with its hosts.

        What is no longer set, or was not, has the value that Kubespray gives it.
        """
        found: dict[str, list[str]] = {}
        for host, (values, now) in self._found.items():
            # One that is new has had no others.
            was = before.get(host, now)
            for name in filter(self._counts, {**was, **now}):
                new = now.get(name) or self.digest(values.get(name))
                if new != (
                    was.get(name) or self.digest(values.evaluate(self._variables.default(name)))
                ):
                    found.setdefault(name, []).append(host)
        return found

    def own(self, host: str) -> dict[str, Any]:
        """The variables that the user has set for a host, before templating."""
        return _own(self._given[host])

    def secret_names(self, host: str) -> list[str]:
        """Kubespray's variables that are set and have no digest."""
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
    """Its numbers as text, since up to ansible-core 2.18 a template makes a text of them; a set in one order.

    What is off is as what nobody has set: not every add-on that is off by default has a default.
    """
    if isinstance(value, Mapping):
        return {str(key): _plain(each, is_set) for key, each in value.items()}
    if isinstance(value, (list, tuple, AbstractSet)):
        found = [_plain(each, is_set) for each in value]
        return sorted(found, key=str) if is_set or isinstance(value, AbstractSet) else found
    return "" if value is None or value is False else str(value)


def _own(given: Mapping[str, Any]) -> dict[str, Any]:
    """Of a host's variables those that are a choice."""
    return {
        name: value
        for name, value in given.items()
        if name not in _NOT_OURS and not name.startswith(OURS)
    }


def is_secret(name: str, value: object) -> bool:
    """Whether it may be one, or hold one, by what it is called and what stands in it."""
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
    # Of what is encrypted it says that.
    text = show(value, _LONGEST)
    is_plain = isinstance(value, str) and "{{" not in text
    names = _NAMED.findall(text) if is_plain else [text]
    return secrets.in_url(text) or any(map(secrets.in_name, [name, *names]))

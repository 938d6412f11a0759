# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A host's facts as variables, made once for each change of the facts.

Ansible makes them again for each task of each host, and for each look at another host's hostvars: it copies all facts,
marks each text in them as not to be templated (ansible-core 2.19 and later read them from JSON instead), and takes out
names that facts must not have. The callback cleaned_facts enables what is here; see docs/support.md.
"""

from __future__ import annotations

import os
from functools import cached_property
from typing import Any

from ansible.plugins.loader import connection_loader
from ansible.utils import unsafe_proxy
from ansible.vars import clean, manager

from . import known_hooks

try:
    from ansible.vars.fact_cache import FactCache
except ImportError:  # ansible-core 2.19 and later, whose cache keeps texts
    FactCache = None

_HOOKS = {
    "ansible._internal._plugins._cache:PluginInterposer.get": "self key",
    "ansible._internal._plugins._cache:PluginInterposer._decode": "self value",
    "ansible._internal._plugins._cache:PluginInterposer._get_key": "key",
    "ansible.vars.manager:namespace_facts": "facts",
    "ansible.vars.manager:clean_facts": "facts",
}


class Facts(dict[str, Any]):
    """The facts of a host, and what Ansible makes of them; both hold as long as source and plugins are the same."""

    def __init__(self, facts: dict[str, Any], source: Any, plugins: list[str]) -> None:
        super().__init__(facts)
        self.source, self.plugins = source, plugins

    def __ior__(self, more: Any) -> Any:  # type: ignore[misc] # a dict gives itself
        """Leave these as they are: Ansible changes the facts that it got from its cache, and gives them back to it."""
        changed = dict(self)
        changed |= more
        return changed

    @cached_property
    def namespaced(self) -> Any:
        return clean.namespace_facts(self)["ansible_facts"]

    @cached_property
    def cleaned(self) -> Any:
        return clean.clean_facts(self)


class _Marked(dict, unsafe_proxy.AnsibleUnsafe):
    """Already marked, so that Ansible's wrap_var gives it back as it is."""


class MarkedFacts(Facts, _Marked):
    """Facts before ansible-core 2.19, which marks each text in them as not to be templated."""

    def __init__(self, source: dict[str, Any], plugins: list[str]) -> None:
        super().__init__(unsafe_proxy.wrap_var(source), source, plugins)

    @cached_property
    def cleaned(self) -> _Marked:
        return _Marked(clean.clean_facts(self))


def enable(variables: manager.VariableManager) -> None:
    """Let Ansible make a host's facts into variables once, in this process and for those that it forks from now on."""
    cache = variables._fact_cache
    if FactCache:
        # Not a dict, which Ansible takes where it cannot load a cache.
        if not isinstance(cache, FactCache) or hasattr(cache, "boxes"):
            return
        variables._fact_cache = _kept(cache)
    else:
        # A cache of this run alone gives the very facts that it has, which others may change.
        if type(cache).__name__ != "PluginInterposer" or not known_hooks.are_known(
            "cleaned_facts", _HOOKS
        ):
            return
        variables._fact_cache = _decoded(cache)
    manager.namespace_facts = _namespaced
    manager.clean_facts = _cleaned


def unchanging(facts: dict[str, Any]) -> dict[str, Any]:
    """Facts for a cache of this process alone that changes none of them; where this is enabled, made once as well."""
    if manager.clean_facts is not _cleaned:
        return facts
    plugins = list(connection_loader._extra_dirs)
    return MarkedFacts(facts, plugins) if FactCache else Facts(facts, facts, plugins)


def _decoded(cache: Any) -> Any:
    """The same cache, which reads a host's text once for each change of it."""
    process = os.getpid()
    kept: dict[str, Facts] = {}

    class DecodedFacts(type(cache)):  # type: ignore[misc] # a class that only a later Ansible has
        def get(self, key: str) -> Any:
            stored = self.__wrapped__.get(self._get_key(key))
            text = stored[self._PAYLOAD_KEY]
            plugins = list(connection_loader._extra_dirs)
            facts = kept.get(key)
            if facts is None or facts.source != text or facts.plugins != plugins:
                facts = Facts(self._decode(stored), text, plugins)
                # A worker that looks at many hosts lets go of each, as it does without.
                if os.getpid() == process:
                    kept[key] = facts
            return facts

    return DecodedFacts(cache.__wrapped__)


def _kept(cache: FactCache) -> FactCache:
    """The same cache, whose get() gives MarkedFacts: Ansible changes only what it takes by index."""

    class KeptFacts(FactCache):
        def __init__(self) -> None:
            self._plugin = cache._plugin
            self.process = os.getpid()
            # In a list: who makes them while they change puts them into one that is no longer looked at.
            self.boxes: dict[str, list[MarkedFacts]] = {}

        def get(self, key: str, default: Any = None) -> Any:
            box = self.boxes.setdefault(key, [])
            try:
                source = self[key]
            except KeyError:
                return default
            # Which names facts must not have depends on these.
            plugins = list(connection_loader._extra_dirs)
            for facts in box:
                if facts.source is source and facts.plugins == plugins:
                    return facts
            facts = MarkedFacts(source, plugins)
            # A worker that looks at many hosts of other plays lets go of each, as it does without.
            if os.getpid() == self.process:
                box[:] = [facts]
            return facts

        def __setitem__(self, key: str, value: Any) -> None:
            self.boxes.pop(key, None)
            super().__setitem__(key, value)

    return KeptFacts()


def _namespaced(facts: dict[str, Any]) -> Any:
    if isinstance(facts, Facts):
        return {"ansible_facts": dict(facts.namespaced)}
    return clean.namespace_facts(facts)


def _cleaned(facts: dict[str, Any]) -> Any:
    return facts.cleaned if isinstance(facts, Facts) else clean.clean_facts(facts)

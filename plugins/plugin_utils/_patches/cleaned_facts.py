# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Convert a host's facts to variables once per change, instead of on every use.

Ansible repeats the conversion for every task of every host, and for every access to another host's hostvars. It copies
all facts, marks each string as unsafe (2.19 and later decode them from JSON instead), and removes reserved names. The
callback cleaned_facts enables this; see docs/support.md.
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
except ImportError:  # ansible-core 2.19 and later, whose cache stores JSON strings
    FactCache = None

_CONVERSIONS = {
    "ansible.vars.manager:namespace_facts": "facts",
    "ansible.vars.manager:clean_facts": "facts",
}
_HOOKS = {
    "ansible._internal._plugins._cache:PluginInterposer.get": "self key",
    "ansible._internal._plugins._cache:PluginInterposer._decode": "self value",
    "ansible._internal._plugins._cache:PluginInterposer._get_key": "key",
    **_CONVERSIONS,
}
# What the patch assumes about ansible-core before 2.19.
_OLD_HOOKS = {
    "ansible.vars.fact_cache:FactCache.get": "self key default",
    "ansible.vars.fact_cache:FactCache.__setitem__": "self key value",
    "ansible.utils.unsafe_proxy:wrap_var": "v",
    **_CONVERSIONS,
}
_OLD_USES = {
    "ansible.vars.fact_cache:FactCache.__init__": {"_plugin"},
    "ansible.utils.unsafe_proxy:wrap_var": {"AnsibleUnsafe"},
    "ansible.vars.manager:VariableManager.get_vars": {"_fact_cache", "wrap_var", "clean_facts"},
}


class Facts(dict[str, Any]):
    """A host's facts, with the two forms that Ansible derives from them computed only once.

    An instance may be reused as long as `source` (the fact cache's entry) and `plugins` (the directories of connection
    plugins) are unchanged.
    """

    def __init__(self, facts: dict[str, Any], source: Any, plugins: list[str]) -> None:
        super().__init__(facts)
        self.source, self.plugins = source, plugins

    def __ior__(self, more: Any) -> Any:  # type: ignore[misc] # a dict gives itself
        """Make `facts |= more` return a new dict and leave this object unchanged.

        Ansible merges new facts in this way, and a change in place would make the cached properties stale.
        """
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
    """A dict whose content is already marked as unsafe, so that Ansible's wrap_var returns it unchanged."""


class MarkedFacts(Facts, _Marked):
    """Facts for ansible-core before 2.19, which marks every string in them as unsafe."""

    def __init__(self, source: dict[str, Any], plugins: list[str]) -> None:
        super().__init__(unsafe_proxy.wrap_var(source), source, plugins)

    @cached_property
    def cleaned(self) -> _Marked:
        return _Marked(clean.clean_facts(self))


def enable(variables: manager.VariableManager) -> None:
    """Cache the conversion of facts, in this process and in those that it forks from now on."""
    cache = variables._fact_cache
    if FactCache:
        # Skip the plain dict that Ansible falls back to if it cannot load a cache, and an already patched cache.
        if not isinstance(cache, FactCache) or hasattr(cache, "boxes"):
            return
        if not known_hooks.are_known("cleaned_facts", _OLD_HOOKS, _OLD_USES):
            return
        variables._fact_cache = _kept(cache)
    else:
        # Skip the in-memory cache: it returns its own fact objects, which other code may modify.
        if type(cache).__name__ != "PluginInterposer" or not known_hooks.are_known(
            "cleaned_facts", _HOOKS
        ):
            return
        variables._fact_cache = _decoded(cache)
    manager.namespace_facts = _namespaced
    manager.clean_facts = _cleaned


def unchanging(facts: dict[str, Any]) -> dict[str, Any]:
    """Wrap constant facts so that Ansible converts them to variables only once.

    The caller must not change the facts afterwards. Unless enable() has patched Ansible, they are returned unwrapped.
    """
    if manager.clean_facts is not _cleaned:
        return facts
    plugins = list(connection_loader._extra_dirs)
    return MarkedFacts(facts, plugins) if FactCache else Facts(facts, facts, plugins)


def _decoded(cache: Any) -> Any:
    """Return a replacement for the cache that decodes a host's JSON only when it has changed."""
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
                # Keep the result only in Ansible's main process. A forked worker that reads the facts of many hosts
                # would otherwise use more and more memory.
                if os.getpid() == process:
                    kept[key] = facts
            return facts

    return DecodedFacts(cache.__wrapped__)


def _kept(cache: FactCache) -> FactCache:
    """Return a replacement for Ansible's fact cache whose get() reuses one MarkedFacts object per host.

    Sharing that object is safe: when Ansible modifies facts, it reads them with cache[host] and not with get().
    """

    class KeptFacts(FactCache):
        def __init__(self) -> None:
            self._plugin = cache._plugin
            self.process = os.getpid()
            # Each host's converted facts, in a list of at most one item. __setitem__ discards the list, so a conversion
            # that is still running when the facts change cannot store a stale result.
            self.boxes: dict[str, list[MarkedFacts]] = {}

        def get(self, key: str, default: Any = None) -> Any:
            box = self.boxes.setdefault(key, [])
            try:
                source = self[key]
            except KeyError:
                return default
            # Which fact names Ansible removes as reserved depends on the connection plugins, so a cached result is
            # valid only for the same plugin directories.
            plugins = list(connection_loader._extra_dirs)
            for facts in box:
                if facts.source is source and facts.plugins == plugins:
                    return facts
            facts = MarkedFacts(source, plugins)
            # Keep the result only in Ansible's main process. A forked worker that reads the facts of many hosts would
            # otherwise use more and more memory.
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

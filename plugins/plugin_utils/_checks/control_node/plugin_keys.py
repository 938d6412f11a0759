# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Query Ansible for the ansible.cfg keys that ansible-core and its plugins define."""

from __future__ import annotations

import functools
import re
from collections.abc import Iterator
from pathlib import Path

from ansible import constants as C
from ansible.plugins import loader
from ansible.utils.collection_loader import AnsibleCollectionConfig

from .config_keys import Knowledge, Known, known


def knowledge() -> Knowledge:
    """Return the means to look up which ansible.cfg keys the running Ansible and its plugins accept."""
    return Knowledge(_at_once(), _all_of_core, _mentions)


def _at_once() -> list[Known]:
    """Return the keys of ansible-core and of the plugins that are already loaded."""
    entries = known(C.config.get_configuration_definitions())
    for kind in C.CONFIGURABLE_PLUGINS:
        for definitions in C.config.get_configuration_definitions(plugin_type=kind).values():
            entries += known(definitions)
    return entries


def _all_of_core() -> list[Known]:
    """Return the keys of every plugin that ships with ansible-core or is in a configured plugin path."""
    entries = []
    for kind in C.CONFIGURABLE_PLUGINS:
        plugins = getattr(loader, f"{kind}_loader")
        for plugin in plugins.all(class_only=True):
            entries += known(C.config.get_configuration_definitions(kind, plugin._load_name))
    return entries


def _mentions(section: str, key: str | None) -> bool:
    """Return whether a plugin of an installed collection documents this section and key.

    The files are scanned as text, not loaded: there may be a hundred collections, and a key can be in any documentation
    fragment.
    """
    return any(
        section in keys and (key is None or key in keys[section]) for keys in _collections_keys()
    )


@functools.cache
def _collections_keys() -> list[dict[str, set[str]]]:
    """Return {section: keys} for each plugin file of the installed collections that documents ini keys."""
    found = []
    for path in _plugin_files():
        text = path.read_text(encoding="utf-8", errors="replace")
        if "section:" in text:
            found.append(documented_keys(text))
    return found


def documented_keys(text: str) -> dict[str, set[str]]:
    """Return the ini keys that a plugin's source documents, by section.

    In Ansible's documentation format, `section:` and `key:` of one setting are in the same YAML list item.
    """
    found: dict[str, set[str]] = {}
    for item in re.split(r"\n *- |\{", text):
        for section in re.findall(r"\bsection: *[\"']?([^\s\"',}]+)", item):
            keys = re.findall(r"\bkey: *[\"']?([^\s\"',}]+)", item)
            found.setdefault(section, set()).update(map(str.lower, keys))
    return found


def _plugin_files() -> Iterator[Path]:
    for place in AnsibleCollectionConfig.collection_paths:
        for kind in (*C.CONFIGURABLE_PLUGINS, "doc_fragments"):
            yield from Path(place).glob(f"ansible_collections/*/*/plugins/{kind}/*.py")

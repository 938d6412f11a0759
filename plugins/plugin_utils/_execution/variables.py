# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Pass the `vars` of the user's import_playbook on to a child ansible-playbook run.

The child runs a generated playbook that imports its real playbook with the same unevaluated vars. So they keep their
precedence, and each host evaluates their templates for itself. Passing them with -e would instead override play
variables and the facts that Kubespray sets.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

import yaml
from ansible import template
from ansible.parsing.yaml.dumper import AnsibleDumper

_INTERNAL = ("_k8n_", "__k8n_")
TEMPLATE = re.compile(r"\{[{%#]|^#jinja2:")


def of_import(task: Any) -> dict[str, Any]:
    """Return the variables of the import_playbook, which Ansible merges into the vars of each imported play."""
    given = task.get_play().vars
    return {name: given[name] for name in given if not name.startswith(_INTERNAL)}


def playbook(name: str, given: Mapping[str, Any], manager: Any) -> bytes:
    """Return a generated playbook that imports the playbook `name` with the `given` variables."""
    plays: list[dict[str, Any]] = [{"ansible.builtin.import_playbook": name, "vars": given}]
    if facts := _referenced(given, manager):
        tasks = [
            {
                "name": "Set the variables that the import refers to",
                "ansible.builtin.set_fact": values,
                "delegate_to": host,
                "delegate_facts": True,
                "run_once": True,
                "no_log": True,
            }
            for host, values in facts.items()
        ]
        play = {"name": "Variables of the importing playbook", "hosts": "all:localhost"}
        keywords = {"gather_facts": False, "strategy": "linear", "tags": ["always"]}
        plays.insert(0, {**play, **keywords, "tasks": tasks})
    return _dump(plays)


def _referenced(given: Mapping[str, Any], manager: Any) -> dict[str, dict[str, Any]]:
    """Return, by host, the values from include_vars, set_fact and register that the import's variables refer to."""
    names = {*given, *_words(given)}
    found: dict[str, dict[str, Any]] = {}
    for cache in (manager._vars_cache, manager._nonpersistent_fact_cache):
        for host, values in cache.items():
            for name in sorted(names.intersection(values)):
                found.setdefault(host, {})[name] = _evaluated(manager, host, name, values[name])
    return found


def _evaluated(manager: Any, host: str, name: str, value: object) -> object:
    """Return a host's variable, rendered if it is a template.

    A template from include_vars may refer to variables that the child run does not have.
    """
    return manager._hostvars[host][name] if _words(value) else value


def _words(value: object) -> set[str]:
    if isinstance(value, Mapping):
        value = list(value.values())
    if isinstance(value, (list, tuple)):
        return set().union(*map(_words, value))
    if isinstance(value, str) and TEMPLATE.search(value) and is_trusted(value):
        return set(re.findall(r"\w+", value))
    return set()


def is_trusted(text: str) -> bool:
    if hasattr(template, "is_trusted_as_template"):
        return bool(template.is_trusted_as_template(text))
    return not hasattr(text, "__UNSAFE__")


def _dump(value: object) -> bytes:
    """Serialize to YAML, keeping vault values encrypted and marking text from hosts as unsafe."""
    return str(yaml.serialize(_node(value))).encode()


def _node(value: object) -> yaml.Node:
    if isinstance(value, Mapping):
        pairs = [(_node(key), _node(each)) for key, each in value.items()]
        return yaml.MappingNode("tag:yaml.org,2002:map", pairs)
    if isinstance(value, (list, tuple, set)):
        return yaml.SequenceNode("tag:yaml.org,2002:seq", list(map(_node, value)))
    scalar: Any = yaml.compose(yaml.dump(value, Dumper=AnsibleDumper), yaml.SafeLoader)
    if isinstance(value, str) and TEMPLATE.search(scalar.value) and not is_trusted(value):
        return yaml.ScalarNode("!unsafe", scalar.value)
    return yaml.ScalarNode(scalar.tag, scalar.value, style=scalar.style)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Compile each template once per run, instead of in every task of every host.

The callback compiled_templates enables this; see docs/support.md.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ansible.module_utils.compat.version import LooseVersion
from ansible.release import __version__
from jinja2 import Environment, nodes

from . import known_hooks, nested_variables, template_engine
from .compiled_code import keep, kept, key_of

# ansible-core 2.19 introduced a new template engine, which needs different patches.
HAS_ENGINE = LooseVersion(__version__) >= LooseVersion("2.19")

_COMPILE = "ansible.template:AnsibleEnvironment.compile"
_HOOKS = {
    _COMPILE: "self source name filename raw defer_init",
    "ansible.parsing.yaml.objects:AnsibleUnicode.__init__": "self args kwargs",
    **nested_variables.HOOKS,
}
# compile_once calls Jinja2's own compile(), and so would bypass an override in Ansible.
_USES = {_COMPILE: {"_parse", "_generate", "_compile"}, **nested_variables.USES}

_enabled = False


def enable() -> None:
    """Cache compiled templates, in this process and in those that it forks from now on."""
    global _enabled
    if HAS_ENGINE:
        template_engine.enable()
        return
    if _enabled or not known_hooks.are_known("compiled_templates", _HOOKS, _USES):
        return
    # Imported here, because ansible-core 2.19 and later have neither class.
    from ansible.parsing.yaml.objects import AnsibleUnicode
    from ansible.template import AnsibleEnvironment

    _enabled = True
    # A patch is the only way. Jinja2 caches only templates from a loader, and a collection cannot provide a Jinja2
    # extension, because Ansible creates its first environment before it can find collections.
    AnsibleEnvironment.compile = compile_once
    # Make deepcopy return an AnsibleUnicode itself. The string and its source position are immutable, so a copy would
    # only cost time.
    AnsibleUnicode.__deepcopy__ = lambda self, memo: self
    nested_variables.enable()


def compile_once(self: Environment, source: Any, *named: Any, **options: Any) -> Any:
    """A replacement for Environment.compile that reuses code compiled by any process of this run."""
    if named or options or not isinstance(source, str):
        return Environment.compile(self, source, *named, **options)
    key = key_of(self, source)
    code = kept(self, key)
    if code is None:
        code = Environment.compile(self, source)
        if not _varies(self, source):
            keep(self, key, code)
    return code


def _varies(environment: Environment, source: str) -> bool:
    """Return True if compiling may evaluate a filter or test, as in "{{ '%H:%M' | strftime }}".

    The result of such a template may differ next time, so its code must not be cached.
    """
    found = environment.parse(source).find_all((nodes.Filter, nodes.Test))
    return any(_is_constant(each) for each in found)


def _is_constant(node: nodes.Node) -> bool:
    """Return True if Jinja2 may evaluate the expression at compile time. Errs towards True."""
    if isinstance(node, nodes.Name):
        return False
    return all(_is_constant(part) for part in _required_parts(node))


def _required_parts(node: nodes.Node) -> Iterable[nodes.Node]:
    """Return the subexpressions that must be constant for Jinja2 to fold this expression."""
    if isinstance(node, (nodes.And, nodes.Or)):
        return (node.left,)
    if isinstance(node, nodes.CondExpr):
        return (node.test,)
    if isinstance(node, nodes.Compare):
        return (node.expr, node.ops[0])
    return node.iter_child_nodes()

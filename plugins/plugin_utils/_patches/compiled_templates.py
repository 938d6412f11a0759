# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Templates that are compiled once in a run, not again in each task of each host.

The callback compiled_templates enables it; see docs/support.md.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ansible.module_utils.compat.version import LooseVersion
from ansible.release import __version__
from jinja2 import Environment, nodes

from . import nested_variables, template_engine
from .compiled_code import keep, kept, key_of

# Later ones have an engine of their own.
HAS_ENGINE = LooseVersion(__version__) >= LooseVersion("2.19")


def enable() -> None:
    """Let all of Ansible's environments compile once, in this process and in those that it forks from now on."""
    if HAS_ENGINE:
        template_engine.enable()
        return
    # A later Ansible has neither.
    from ansible.parsing.yaml.objects import AnsibleUnicode
    from ansible.template import AnsibleEnvironment

    # There is no setting for it: Jinja2 keeps only what comes from a loader, and its extensions cannot come from a
    # collection, since Ansible makes its first environment before it can find one.
    AnsibleEnvironment.compile = compile_once
    # As for Python's own texts: neither a text nor its place in its file changes.
    AnsibleUnicode.__deepcopy__ = lambda self, memo: self
    nested_variables.enable()


def compile_once(self: Environment, source: Any, *named: Any, **options: Any) -> Any:
    """Be Environment.compile, but with the code that any process of this run has made of the same string."""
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
    """Whether compiling evaluates a filter or a test, as in "{{ '%H:%M' | strftime }}": it may differ next time."""
    found = environment.parse(source).find_all((nodes.Filter, nodes.Test))
    return any(_is_constant(each) for each in found)


def _is_constant(node: nodes.Node) -> bool:
    """Whether Jinja2 may know an expression's value when it compiles; rather yes than no."""
    if isinstance(node, nodes.Name):
        return False
    return all(_is_constant(part) for part in _enough(node))


def _enough(node: nodes.Node) -> Iterable[nodes.Node]:
    """The parts of an expression without which its value is not known; with them, it may be."""
    if isinstance(node, (nodes.And, nodes.Or)):
        return (node.left,)
    if isinstance(node, nodes.CondExpr):
        return (node.test,)
    if isinstance(node, nodes.Compare):
        return (node.expr, node.ops[0])
    return node.iter_child_nodes()

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Remove repeated work from the template engine of ansible-core 2.19 and later.

The engine recompiles conditions as expressions, wraps all of a host's variables for each template, copies all variables
when a filter copies its arguments, and copies every string of a role for each role that depends on it. The callback
compiled_templates enables this; see docs/support.md.
"""

from __future__ import annotations

import copy
import inspect
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextvars import ContextVar
from typing import Any

from jinja2 import Environment, nodes
from jinja2.environment import TemplateExpression

from . import known_hooks
from .compiled_code import keep, kept, key_of

_TEMPLATING = "ansible._internal._templating"
_HOOKS = {
    f"{_TEMPLATING}._jinja_bits:AnsibleEnvironment.compile": "self source name filename raw defer_init",
    f"{_TEMPLATING}._jinja_bits:AnsibleEnvironment.compile_expression": "self source args kwargs",
    f"{_TEMPLATING}._jinja_bits:_TemplateCompileContext": "escape_backslashes",
    f"{_TEMPLATING}._jinja_bits:_flatten_and_lazify_vars": "mapping",
    f"{_TEMPLATING}._lazy_containers:_AnsibleLazyTemplateMixin._try_create": "item lazy_options",
    f"{_TEMPLATING}._lazy_containers:_LazyValue": "value",
    f"{_TEMPLATING}._engine:TemplateEngine": "loader variables variables_factory marker_behavior",
    "ansible.module_utils._internal._datatag:_AnsibleTaggedStr.__reduce__": "self",
    "ansible.module_utils._internal._stack:caller_frame": "",
}
# The minimum size of a mapping of variables for it to be wrapped in _LazyVariables. Smaller mappings are cheap to
# process at once, and may be a template's local variables, which change while it runs.
_MANY = 200

_enabled = False
# The source of the expression being compiled, since Jinja2 passes only the parsed tree to compile().
_expression: ContextVar[str | None] = ContextVar("expression", default=None)


def enable() -> None:
    """Patch the engine, in this process and in those that it forks from now on."""
    global _enabled
    if _enabled or not known_hooks.are_known("compiled_templates", _HOOKS):
        return
    from ansible._internal._templating import _engine, _jinja_bits, _lazy_containers
    from ansible.module_utils._internal import _stack
    from ansible.module_utils._internal._datatag import _AnsibleTaggedStr

    _enabled = True
    environment = _jinja_bits.AnsibleEnvironment
    context = _jinja_bits._TemplateCompileContext
    environment.compile_expression = _expressions_once(environment.compile_expression, context)
    environment.compile = _templates_once(environment.compile, context)
    layers = _jinja_bits._flatten_and_lazify_vars
    _jinja_bits._flatten_and_lazify_vars = _with_lazy_variables(layers, _lazy_containers)
    _stack.caller_frame = _caller_frame
    # Make deepcopy return a tagged string itself. It is immutable, so a copy would only cost time.
    _AnsibleTaggedStr.__deepcopy__ = lambda self, memo: self
    if not hasattr(_engine.TemplateEngine, "__deepcopy__"):
        # Make deepcopy of a TemplateEngine shallow. When a filter deep-copies a lazily templated list, it would
        # otherwise copy the list's engine and thereby all variables, which do not change while the filter runs.
        _engine.TemplateEngine.__deepcopy__ = lambda self, memo: copy.copy(self)


def _caller_frame() -> inspect.FrameInfo | None:
    """A faster caller_frame(), which omits the source lines that Ansible does not use.

    Ansible calls it for every deprecation, even a hidden one, and inspect.stack() searches the files of all modules.
    """
    frame = inspect.currentframe()
    while frame and (frame := frame.f_back):
        if "_skip_stackwalk" not in frame.f_locals:
            code = frame.f_code
            return inspect.FrameInfo(
                frame, code.co_filename, frame.f_lineno, code.co_name, None, None
            )
    return None


def _templates_once(compile_: Callable[..., Any], context: Any) -> Callable[..., Any]:
    def compile_once(self: Any, source: Any, *named: Any, **options: Any) -> Any:
        text = _expression.get() if isinstance(source, nodes.Template) else source
        if named or options or text is None or self._debuggable_template_source:
            return compile_(self, source, *named, **options)
        # The compiled code can always be cached, because this engine evaluates nothing at compile time: it has no
        # optimizer, and its finalize function needs a runtime context.
        key = _key(self, text, context, is_expression=text is not source)
        code = kept(self, key)
        if code is None:
            code = compile_(self, source)
            keep(self, key, code)
        return code

    return compile_once


def _expressions_once(compile_expression: Callable[..., Any], context: Any) -> Callable[..., Any]:
    def expression_once(self: Any, source: str, undefined_to_none: bool = True) -> Any:
        code = kept(self, _key(self, source, context, is_expression=True))
        if code is None or self._debuggable_template_source:
            token = _expression.set(source)
            try:
                return compile_expression(self, source, undefined_to_none)
            finally:
                _expression.reset(token)
        template = self.template_class.from_code(self, code, self.make_globals(None))
        return TemplateExpression(template, undefined_to_none)

    return expression_once


def _key(environment: Environment, text: str, context: Any, *, is_expression: bool) -> str:
    compiling = context.current(optional=True)
    return key_of(environment, text, is_expression, compiling and compiling.escape_backslashes)


class _LazyVariables(Mapping[str, Any]):
    """A template's variables, each of which is prepared for templating only when the template reads it.

    Preparing all of them makes a forked worker copy every memory page that holds one, which takes longer than
    everything else in a skipped task.
    """

    def __init__(self, variables: dict[str, Any], wrapped: dict[str, Any], wrapper: Any) -> None:
        """`wrapped` is an empty instance of Ansible's lazy dict, and `wrapper` is Ansible's _LazyValue class.

        A value that is stored in that dict as `wrapper(value)` is templated when it is read.
        """
        self._variables, self._wrapped, self._wrapper = variables, wrapped, wrapper

    def __getitem__(self, name: str) -> Any:
        if name not in self._wrapped:
            self._wrapped[name] = self._wrapper(self._variables[name])
        return self._wrapped[name]

    def __contains__(self, name: object) -> bool:
        return name in self._variables

    def __iter__(self) -> Iterator[str]:
        return iter(self._variables)

    def __len__(self) -> int:
        return len(self._variables)


def _with_lazy_variables(layers: Callable[..., Any], containers: Any) -> Callable[..., Any]:
    def lazy_layers(mapping: Mapping[str, Any]) -> Iterable[Mapping[str, Any]]:
        # When a template includes or imports another, its variables arrive here a second time. Do not wrap them again.
        if isinstance(mapping, _LazyVariables):
            return (mapping,)
        # Compare the exact class, so that Ansible's dict subclasses keep their normal handling.
        if mapping.__class__ is dict and len(mapping) >= _MANY:
            wrapped = containers._AnsibleLazyTemplateMixin._try_create({})
            return (_LazyVariables(mapping, wrapped, containers._LazyValue),)
        found: Iterable[Mapping[str, Any]] = layers(mapping)
        return found

    return lazy_layers

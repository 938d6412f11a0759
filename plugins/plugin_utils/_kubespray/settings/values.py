# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A host's variables as Kubespray will see them, evaluated lazily by Ansible's templating.

A variable that is undefined or cannot be evaluated is None. Only render() raises.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.template import Templar

from ..._ansible.templates import ERRORS, trusted
from ..._text.outside import is_vaulted, is_word
from ..assertions.judge import truth
from ..assertions.names import closure

# The variables that many download URLs and checksums refer to, in dependency order. resolved() evaluates them once.
_COMMON = (
    "host_architecture",
    "image_arch",
    "kube_version",
    "kube_major_version",
    "kube_major_next_version",
    "etcd_version",
    "containerd_version",
    "calico_version",
)


class Values:
    """The variables of one host."""

    def __init__(self, variables: Mapping[str, Any], loader: Any) -> None:
        """`variables` are the host's unrendered variables, and `loader` is Ansible's DataLoader."""
        self._variables = variables
        self._loader = loader
        self._templar = Templar(loader=loader, variables=variables)

    @property
    def machine(self) -> str:
        """The host's CPU architecture, as printed by `uname -m`."""
        return str(self._variables["ansible_facts"]["architecture"])

    def on(self, machine: str) -> Values:
        """Return a copy for a host with the CPU architecture `machine`."""
        facts = {**self._variables["ansible_facts"], "architecture": machine}
        return self.beside({"ansible_architecture": machine, "ansible_facts": facts})

    def resolved(self) -> Values:
        """Return a copy with the _COMMON variables evaluated once, for speed.

        That fixes the CPU architecture, so call on() before this method, not after.
        """
        values = self
        for name in _COMMON:
            value = values.get(name)
            if isinstance(value, str) and is_word(value):
                values = values.beside({name: value})
        return values

    def of_groups(self, *names: str) -> Values:
        """Return a copy for a host that is in exactly these groups."""
        return self.beside({"group_names": list(names)})

    def beside(self, more: Mapping[str, Any]) -> Values:
        """Return a copy with additional variables, which take precedence."""
        return Values({**self._variables, **more}, self._loader)

    def edited(self, edit: Callable[[Mapping[str, Any]], Mapping[str, Any]]) -> Values:
        """Return a copy whose variables are the result of calling `edit` on the current ones."""
        return Values(edit(self._variables), self._loader)

    def read_by(self, templates: Iterable[str]) -> set[str]:
        """The names that these templates read, directly or through other variables."""
        return closure(templates, self._variables)

    def names(self) -> list[str]:
        return list(self._variables)

    def raw(self, name: str) -> Any:
        """Return a variable's unrendered value, or None if it is undefined."""
        return self._variables.get(name)

    def evaluate(self, value: Any, **options: bool) -> Any:
        """Render the templates in a value. Return None if that fails."""
        try:
            return self.render(value, **options)
        except ERRORS:
            return None

    def render(self, value: Any, **options: bool) -> Any:
        """Like evaluate(), but raise one of ERRORS."""
        return self._templar.template(value, **options)

    def get(self, name: str) -> Any:
        """Return a variable's rendered value."""
        return self.evaluate(self.raw(name))

    def text(self, name: str) -> str | None:
        """Return a scalar variable as a stripped string, or None if it is empty or undefined."""
        value = self.get(name)
        # Before ansible-core 2.19, templating does not decrypt a vault value.
        if is_vaulted(value):
            with contextlib.suppress(*ERRORS):
                value = str(value)
        return str(value).strip() or None if isinstance(value, (str, int, float)) else None

    def number(self, name: str) -> int | None:
        """Return a variable as an integer, or None if it is not one."""
        try:
            return int(self.get(name))
        except (TypeError, ValueError):
            return None

    def flag(self, name: str) -> bool | None:
        """Return a variable as a boolean, or None if it is not one."""
        return self.truth(self.raw(name))

    def truth(self, value: Any) -> bool | None:
        """Render a value and convert it to a boolean. Return None if it is not a boolean."""
        try:
            return bool(boolean(self.evaluate(value)))
        except TypeError:
            return None

    def holds(self, conditions: Any) -> bool | None:
        """Return whether a `when` condition, or all of a list of them, is true. None if that depends on the run."""
        listed = conditions if isinstance(conditions, list) else [conditions]
        return _all(self._condition(each) for each in listed)

    def _condition(self, condition: Any) -> bool | None:
        if condition is None:
            return True
        try:
            # files.tasks() trusts only strings with braces, so a bare condition must be marked as trusted here.
            text = trusted(condition) if isinstance(condition, str) else condition
            return truth(self._templar, text)
        except ERRORS:
            return None


def _all(answers: Iterator[bool | None]) -> bool | None:
    given = list(answers)
    if False in given:
        return False
    return None if None in given else True

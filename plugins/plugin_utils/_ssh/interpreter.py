# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Determine a host's Python interpreter as Ansible would, but without its two discovery commands."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Mapping
from typing import Any

from ansible import constants as C

from .module_failure import NO_PYTHON

# The fact in which Ansible caches the discovered interpreter.
FACT = "discovered_interpreter_python"
# The exit status of a shell that cannot find a command.
_NOT_FOUND = 127
_MODES = ("", "auto", "auto_silent")


def interpreter(variables: Mapping[str, Any], template: Callable[[Any], Any]) -> str | None:
    """Return the interpreter's path, or None if it must be discovered with search().

    This follows ansible-core's module_common, except that auto_legacy (a mode up to 2.20) is treated as a path.
    `variables` are the host's variables, and `template` is a templar's template method.
    """
    configured = C.config.get_config_value("INTERPRETER_PYTHON", variables=variables)
    # Template first: from ansible-core 2.19 on, the result of strip() is no longer trusted as a template.
    python = str(template(configured) or "").strip()
    if python not in _MODES:
        return python
    known = variables.get("ansible_facts", {}).get(FACT)
    return str(known) if known else None


def search(variables: Mapping[str, Any]) -> str:
    """Return a POSIX shell command that prints the first available Python, in ansible-core's discovery order."""
    names = C.config.get_config_value("INTERPRETER_PYTHON_FALLBACK", variables=variables)
    return " || ".join(f"command -v {shlex.quote(name)}" for name in names)


def rediscovering(run: Callable[[], dict[str, Any]], variables: dict[str, Any]) -> dict[str, Any]:
    """Run a module. If its cached interpreter no longer exists, as after a reinstall, discover one and run it again.

    `variables` are the task variables that `run` passes to Ansible. The retry is safe: the module never started.
    """
    result = run()
    facts = variables.get("ansible_facts") or {}
    error = " ".join(str(result.get(key)) for key in ("msg", "module_stderr", "module_stdout"))
    if (
        result.get("rc") == _NOT_FOUND
        and NO_PYTHON.search(error)
        and FACT in facts
        and str(facts[FACT]) in error
    ):
        variables["ansible_facts"] = {name: each for name, each in facts.items() if name != FACT}
        return run()
    return result

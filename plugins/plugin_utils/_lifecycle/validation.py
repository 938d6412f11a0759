# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check the variables of a run before any host is contacted or locked."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator, Mapping
from functools import cache, partial
from typing import Any

from ansible.errors import AnsibleError
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars

from .._ansible.refused import RefusedError
from .._checks import playbook_options, run_settings, targets, user_variables
from .._checks.audit.waiver_variable import Reader, readers
from .._files.snapshots import options as snapshots
from .._progress.command import STEP
from .._text.outside import is_vaulted, show
from . import options
from .maintenance.options import gate, search_path

_SNAPSHOTS = ("kept", "max_age_hours", "recipients")
# The variables whose values never appear in an error, because the user may have put a private key into them.
_NEVER_SHOWN = (snapshots.IDENTITY, snapshots.RECIPIENTS)


def without_inventory(loader: Any) -> list[str]:
    """Return the errors in the names of the extra variables, and print the warnings."""
    extra = load_extra_vars(loader)
    _warn(extra, playbook_options.unread_in_run())
    return user_variables.unknown({}, extra)


def mistakes(action: Any, task_vars: Mapping[str, Any], checks: bool = True) -> list[str]:
    """Return all errors in the run's variables, and print the warnings.

    If `checks` is false, the settings of the checks are left for preflight_settings to validate.
    """
    extra = load_extra_vars(action._loader)
    ours: dict[str, dict[str, object]] = {}
    names: dict[str, object] = {}
    for host in task_vars["groups"].get("all", ()):
        variables = task_vars["hostvars"].raw_get(host)
        names = names or variables
        ours[host] = {
            name: variables[name]
            for name in variables
            if str(name).startswith(user_variables.PREFIX)
        }
    found = user_variables.unknown(ours, extra)
    if STEP in os.environ:
        return found
    unread = playbook_options.unread_in_run()
    _warn(
        {**names, **extra},
        {name: text for name, text in unread.items() if name not in targets.VARIABLES},
    )
    reader = readers(action, task_vars)
    # Validate each distinct set of values once. Usually all hosts have the same.
    for host in {_identity(each): host for host, each in ours.items()}.values():
        found += values(
            playbook_options.running(), cache(partial(_settled, reader(host))), extra, checks
        )
    return [*dict.fromkeys(found)]


def values(playbook: str, get: Reader, extra: Mapping[str, Any], checks: bool = True) -> list[str]:
    """Return the errors in the values of a playbook's options.

    An error from the code that reads an option is more specific than a type error, so it takes precedence.
    """
    specs = playbook_options.declared(playbook)
    given = {name: get(name) for name in specs if get(name) is not None}
    of_checks, found = _of_checks(given), []
    for read in _readers(playbook, given, extra):
        try:
            read()
        except RefusedError as exc:
            found += [line.removeprefix("- ") for line in (str(exc) or exc.msg).splitlines()]
        except snapshots.StoreError as exc:
            found.append(str(exc))
    reported = {line.split()[0].rstrip(":") for line in (*of_checks, *found)}
    found += [
        f"{name} is {'invalid' if name in _NEVER_SHOWN else show(given[name])}; expected {expected}."
        for name, expected in playbook_options.invalid(specs, given.get)
        if name not in reported
    ]
    return [*of_checks, *found] if checks else found


def _readers(
    playbook: str, given: Mapping[str, object], extra: Mapping[str, Any]
) -> Iterator[Callable[[], object]]:
    yield partial(options.read, {name: given[name] for name in given if name in extra}, given)
    store = snapshots.Options({}, {"localhost": given})
    yield from (partial(getattr, store, attribute) for attribute in _SNAPSHOTS)
    if playbook in ("apply", "converge"):
        yield partial(gate, given.get, search_path())


def _of_checks(given: Mapping[str, object]) -> list[str]:
    found = run_settings.read(given.get)[1]
    if "k8n_checks" in given or "k8n_thresholds" in given:
        # Imported only if needed, because it imports all checks.
        from .._checks import levels

        try:
            levels.read(given.get("k8n_checks"), given.get("k8n_thresholds"))
        except levels.LevelsError as exc:
            found += exc.mistakes
    return found


def _identity(variables: Mapping[str, object]) -> tuple[object, ...]:
    """Return a hashable key for the variables. It uses id() instead of repr(), which would decrypt vault values."""
    return tuple(
        (name, each if isinstance(each, (str, int)) else id(each))
        for name, each in variables.items()
    )


def _settled(get: Reader, name: str) -> object:
    """Return a variable's value, or None if it needs facts or is vaulted. Those are validated where they are used."""
    try:
        return None if is_vaulted(value := get(name)) else value
    except AnsibleError:
        return None


def _warn(variables: Mapping[str, Any], unread: Mapping[str, str]) -> None:
    for line in user_variables.warnings(variables):
        Display().warning(line)
    for line in unread.values():
        Display().warning(
            f"{line} To list its options: {playbook_options.HELP} {playbook_options.running()}"
        )

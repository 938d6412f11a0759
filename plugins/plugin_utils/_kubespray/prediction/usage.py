# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find variables that Kubespray knows, but that nothing reads on this cluster."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from pathlib import Path
from typing import Any, NamedTuple

from ..index import cache, source
from ..index.parsing import words_of
from ..index.source import role_and_kind
from ..index.tasks import Task
from ..reach import Roles
from ..settings.files import as_templates
from ..settings.unread import NOTHING, OURS, Unread, is_own, places, words_of_templates
from ..settings.values import Values
from .conditions import Conditions, defaults, is_loop, prepared

_ALTERNATIVES = {
    "containerd_registry_auth": (
        "Remove it, and give the registry's mirror in containerd_registries_mirrors a header, such as "
        "header: {Authorization: 'Basic BASE64'}. Pods can also use imagePullSecrets."
    ),
    "eviction_hard_control_plane": "Remove it, and set eviction_hard in group_vars/kube_control_plane.",
}
_COMPUTED_NAME = re.compile(r"""['"](?:ansible\.builtin\.)?vars['"]|\bvars\[""")


class Unused(NamedTuple):
    """Why a variable has no effect. `is_dormant` is true if enabling another feature would make it take effect."""

    reason: str
    advice: str = ""
    is_dormant: bool = False


def readers(roles: Roles, names: AbstractSet[str]) -> Iterator[Task]:
    """The tasks of cluster.yml that read these names, or facts that are set from them."""
    found = roles.derived(names)
    for task in roles.playbook.tasks:
        if task.reads(found):
            if task.facts - found:
                found = roles.derived(found | task.facts)
            yield task


def unused(
    roles: Roles, name: str, hosts: Sequence[Values], changed: AbstractSet[str] = frozenset()
) -> Unused | None:
    """Return why the variable has no effect, or None if it may have one.

    `hosts` has each host's variables, from prepared(). A task that is skipped only because of a variable in `changed`
    still counts as reading the variable.
    """
    index, names = roles.index, roles.derived({name})
    advice = _ALTERNATIVES.get(name, "Remove it.")
    code = [
        *index.files("tasks", "handlers", "templates", "meta"),
        *index.matching("playbooks/*.yml"),
    ]
    if _may_be_computed(roles, names):
        return None
    files = {file for file in code if index.words(file) & names}
    is_download = any(each.startswith("downloads.") for each in names)
    if not files and not is_download:
        return Unused("no task or template of this Kubespray release reads it", advice)
    tasks = [task for task in roles.playbook.tasks if task.words & names]
    if (
        is_download
        or not tasks
        or any(role_and_kind(file)[1] in ("", "handlers") for file in files)
    ):
        return None
    skipped = None
    for values in hosts:
        decided = Conditions(index, values, names | changed | {"group_names"})
        for task in (each for each in tasks if decided.runs(each) is not False):
            if not (skipped := _other_template(roles, task, names, values, decided)):
                return None
    if skipped:
        return Unused(
            f"only the template {skipped} reads it, which Kubespray does not use with these versions",
            advice,
        )
    return Unused("only tasks that are disabled on this cluster read it", is_dormant=True)


def among(
    root: Path, given: Mapping[str, Any], values: Values, directory: Path | None
) -> list[Unread]:
    """Return the user's variables that differ from their defaults but have no effect. Raises KubesprayError."""
    index = source.of(root)
    if not index.matching("playbooks/cluster.yml"):
        return []
    doubtful = cache.cached(f"doubtful-{index.digest}", lambda: _doubtful(Roles(root)))
    suspects = [
        name
        for name, value in given.items()
        if name in doubtful and value not in (doubtful[name], *NOTHING) and not is_own(name, given)
        # Do not report *_image_repo: air-gapped setups point all of them at their mirror, even the unused ones.
        if not name.startswith(OURS)
        and not name.endswith("_image_repo")
        and name not in words_of_templates(given)
    ]
    if not suspects:
        return []
    roles, hosts = Roles(root), [prepared(index, values)]
    found = {
        name: why for name in suspects if (why := unused(roles, name, hosts)) and not why.is_dormant
    }
    where = places(directory, found)
    return [
        Unread(name, "", tuple(where.get(name, ())), why.reason, why.advice)
        for name, why in found.items()
    ]


def _doubtful(roles: Roles) -> dict[str, Any]:
    """Return the role defaults that may have no effect, with their values.

    Either nothing reads them, or they appear in only some of the templates from which a task chooses one.
    """
    index = roles.index
    files = {
        *index.files("tasks", "handlers", "templates", "meta"),
        *index.matching("playbooks/*.yml"),
    }
    read: set[str] = set()
    for task in roles.playbook.tasks:
        options = str(task.entry.get("template"))
        choices = [file for file in task.templates if f"'{file.rpartition('/')[2]}'" in options]
        if len(choices) > 1:
            files -= {*choices}
            read |= frozenset.intersection(*map(index.words, choices))
    read = roles.sources(read.union(*map(index.words, files)))
    read |= roles.sources(f"downloads.{name}" for name in defaults(index).get("downloads", ()))
    return {name: value for name, value in defaults(index).items() if name not in read}


def _other_template(
    roles: Roles, task: Task, names: set[str], values: Values, decided: Conditions
) -> str | None:
    """Return the name of a template that reads `names` but that the task does not choose with these `values`.

    Return None if the chosen template or the task itself reads them, or if the choice is unknown.
    """
    options = task.entry.get("template")
    if (
        not isinstance(options, Mapping)
        or is_loop(task.entry)
        or words_of(str(task.scopes)) & names
    ):
        return None
    src = str(options.get("src"))
    chosen = values.evaluate(as_templates(src)) if "{{" in src and decided.is_known(src) else None
    reading = [
        file.rpartition("/templates/")[2]
        for file in task.templates
        if roles.index.words(file) & names
    ]
    return reading[0] if chosen and reading and chosen not in reading else None


def _may_be_computed(roles: Roles, names: set[str]) -> bool:
    """Return whether a lookup('vars', ...) may build one of the names from the string literals on its line."""
    for file in roles.index.contents:
        if "vars" in roles.index.words(file):
            text = roles.index.text(file)
            for match in _COMPUTED_NAME.finditer(text):
                parts = re.findall(r"""['"](\w{4,})['"]""", text[match.end() :].partition("\n")[0])
                if any(
                    name.startswith(part) or name.endswith(part) for name in names for part in parts
                ):
                    return True
    return False

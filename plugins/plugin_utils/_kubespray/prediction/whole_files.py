# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Select and parse the files that are compared as a whole, because the inventory alone determines their content.

The drift check does not read them: settings_probe returns their text.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.entries import (
    Entry,
    of_text,
)
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.settings import pairs

from ..assertions.names import strings
from ..index.parsing import words_of
from ..index.source import Index
from ..index.tasks import Task, playbook
from ..settings.values import Values
from . import static_pods
from .conditions import Conditions
from .rendering import Renderer

# Kubespray writes these files, and the drift check reads them.
IN_DRIFT = (
    "/config.toml",
    "/etcd.env",
    "/kubelet.env",
    "/kubelet-config.yaml",
    "/kubeadm-config.yaml",
)
# The templates of these roles are temporary, or manifests whose objects are compared instead.
_SKIPPED_ROLES = ("download", "kubernetes-apps")
_BARE = re.compile(r"\{\{ *(\w+) *\}\}")
_INCLUDE = re.compile(r"\{%-?\s*(include|import|from|extends)\b|lookup\(")
_IS_MIRROR = "a mirror"
_MIRROR_KEY = re.compile(r'(host\."[^"]+")\.\w+')
_MIRROR = re.compile(r"""^\s*\[host\.["']([^"'\n]+)["']\]""", re.MULTILINE)


def destination(task: Task) -> str:
    """Return the unrendered `dest` of a template task, or "" for any other task."""
    options = task.entry.get("template")
    return str(options.get("dest")) if isinstance(options, Mapping) else ""


def writers(index: Index, values: Values) -> list[Task]:
    """Return the template tasks that certainly run, and whose result is predictable. `values` is from prepared()."""
    conditions, groups = Conditions(index, values), {"all", *values.raw("group_names")}
    found: dict[object, Task] = {}
    for task in playbook(index).tasks:
        if (
            task.source not in found
            and _may_be_compared(task)
            and words_of(str(task.play.get("hosts"))) & groups
            and conditions.runs(task)
        ):
            found[task.source] = task
    renderer = Renderer(index, values)
    tasks = (_with_chosen_templates(index, renderer, task) for task in found.values())
    return [task for task in tasks if _is_predictable(index, conditions, values, task)]


def placeholders(index: Index, values: Values, tasks: list[Task]) -> set[str]:
    """Return the variables that the templates insert unchanged, and whose values are known only at run time."""
    conditions = Conditions(index, values)
    names = {name for task in tasks for name in _BARE.findall(_text(index, task))}
    return {name for name in names if not _is_known(conditions, values, f"{{{{ {name} }}}}")}


def paths(index: Index, values: Values) -> Iterator[str]:
    """Yield the paths whose text the comparison needs from a host with these variables."""
    for outputs in Renderer(index, values).render(writers(index, values)):
        yield from (each.target for each in outputs or () if each.kind == "file")
    if "kube_control_plane" in values.raw("group_names"):
        yield from static_pods.paths(values)


def entries(path: str, text: str) -> list[Entry]:
    """Parse a host's file, keeping the spelling of its values."""
    if text.lstrip().startswith("{"):
        return [*of_text(text)]
    # A mirror needs no key, so its table is an entry of its own.
    tables = mirrors(text) if path.endswith("/hosts.toml") else ()
    return [*((f'host."{host}"', _IS_MIRROR) for host in tables), *pairs(text)]


def mirror_tables(rendered: Iterable[Entry]) -> set[Entry]:
    """Return the entries that entries() adds for the mirrors of a rendered file."""
    keys = (_MIRROR_KEY.fullmatch(name) for name, _value in rendered)
    return {(key[1], _IS_MIRROR) for key in keys if key}


def mirrors(text: str) -> list[str]:
    """Return the mirrors in a hosts.toml of containerd, in order."""
    return _MIRROR.findall(text)


def _may_be_compared(task: Task) -> bool:
    path = destination(task)
    return (
        bool(path and task.templates)
        and not path.endswith(IN_DRIFT)
        and not task.role.startswith(_SKIPPED_ROLES)
        and not ("item" in path and task.role.startswith("network_plugin"))
        and task.entry["template"].get("force", True) is True
        and not any(scope.entry.keys() & {"delegate_to", "run_once"} for scope in task.scopes)
    )


def _with_chosen_templates(index: Index, renderer: Renderer, task: Task) -> Task:
    """If a variable or loop chooses the template, the task lists all candidates. Keep the chosen ones."""
    if len(task.templates) == 1:
        return task
    names = renderer.each_item(task, task.entry["template"].get("src"))
    chosen = task._replace(templates=tuple(f"roles/{task.role}/templates/{name}" for name in names))
    is_valid = names and {*chosen.templates} <= {*task.templates}
    return chosen if is_valid and not _INCLUDE.search(_text(index, chosen)) else task


def _is_predictable(index: Index, conditions: Conditions, values: Values, task: Task) -> bool:
    """A placeholder can stand for an inserted value, but not for the input of a condition, loop or filter."""
    local = dict(index.variables(task.role, "vars"))
    for scope in task.scopes:
        local |= scope.entry.get("vars", {})
    text, loop = _text(index, task), [task.entry.get(key) for key in ("loop", "with_items")]
    return "#jinja2:" not in text and _is_known(
        conditions, values.beside(local), "\n".join([_BARE.sub("", text), *strings(loop)])
    )


def _is_known(conditions: Conditions, values: Values, template: str) -> bool:
    # A file may be older than the last change of a group.
    return conditions.is_known(template, values) and "groups" not in values.read_by([template])


def _text(index: Index, task: Task) -> str:
    return "\n".join(map(index.text, task.templates))

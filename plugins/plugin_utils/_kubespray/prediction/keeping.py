# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find variables with which Kubespray keeps a manual edit. Each candidate is tried on its template."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.settings import is_exact

from ..index.parsing import words_of
from .overwrites import Edit, Templates, has

# A host's text must not become a template.
_PLAIN = re.compile(r"""[\w"'./:,=%*@+ \[\]-]*""")
_RUNTIME = re.compile(r".*\.runtimes\.([\w-]+)\.(runtime_type|options\.\w+)")
_MAX_EDITS = 20


def variables(templates: Templates, edits: Sequence[Edit]) -> tuple[dict[str, Any], list[Edit]]:
    """The variables, whose lists and mappings add to the user's own, and the edits that they keep."""
    plain = [
        each for each in edits if is_exact(each.value) and _PLAIN.fullmatch(each.name + each.value)
    ][:_MAX_EDITS]
    found: dict[str, Any] = {}
    kept: list[Edit] = []
    for edit in plain:
        for candidate in () if edit in kept else _candidates(templates, edit, plain):
            trial = _merged(found, candidate)
            given = _merged({name: templates.values.raw(name) for name in trial}, trial)
            entries = templates.render(templates.values.beside(given), edit.path).get(edit.path, ())
            if has(entries, edit):
                found = trial
                kept += [each for each in plain if each.path == edit.path and has(entries, each)]
                break
    return found, kept


def _candidates(
    templates: Templates, edit: Edit, edits: Sequence[Edit]
) -> Iterator[dict[str, Any]]:
    if (runtime := _RUNTIME.fullmatch(edit.name)) and not edit.written and runtime[1] != "runc":
        options = {
            each.key: each.value.strip("\"'")
            for each in edits
            if (one := _RUNTIME.fullmatch(each.name)) and one[1] == runtime[1]
        }
        kind = options.pop("runtime_type", "io.containerd.runc.v2")
        yield {
            "containerd_additional_runtimes": [
                {"name": runtime[1], "type": kind, "options": options}
            ]
        }
    text = "".join(map(templates.index.text, templates.tasks[edit.path].templates))
    value = _typed(edit.value)
    # KEY: {{ variable }}, or kubeadm's name and value on two lines.
    for name in dict.fromkeys(
        re.findall(
            rf"(?<![\w-]){re.escape(edit.key)}(?:\s+value)? *[:=] *[\"']?\{{\{{ *(\w+)", text
        )
    ):
        is_list = isinstance(templates.values.raw(name), list)
        yield {name: str(value).split(",") if is_list else value}
    nested = {edit.key: value}
    for parent in reversed(edit.name.split(".")[:-1]) if edit.path.endswith(".yaml") else ():
        nested = {parent: nested}
    # An entry that the template has would appear twice.
    for name in () if edit.written else sorted(words_of(text)):
        if "_extra_" in name and isinstance(templates.values.raw(name), Mapping):
            yield {name: {edit.key: edit.value} if edit.is_flag else nested}


def _typed(text: str) -> Any:
    try:
        return json.loads(text)
    except ValueError:
        return text.strip("'")


def _merged(old: Any, new: Any) -> Any:
    if isinstance(old, Mapping) and isinstance(new, Mapping):
        return {**old, **{key: _merged(old.get(key), value) for key, value in new.items()}}
    if isinstance(old, list) and isinstance(new, list):
        return [*old, *(each for each in new if each not in old)]
    return new

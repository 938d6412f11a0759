# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Suggest Kubespray variables that reproduce a manual edit on a host, so that the next run keeps it.

Each suggestion is verified by rendering Kubespray's template with it.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.settings import is_exact

from ..index.parsing import words_of
from .overwrites import Edit, Templates, has

# Matches values without Jinja syntax. Only those are suggested, so that text read from a host is never evaluated as a
# template.
_PLAIN = re.compile(r"""[\w"'./:,=%*@#+ \[\]-]*""")
_RUNTIME = re.compile(r".*\.runtimes\.([\w-]+)\.(runtime_type|options\.\w+)")
_COREFILE = ".data.Corefile:"
_MAX_EDITS = 20


def variables(templates: Templates, edits: Sequence[Edit]) -> tuple[dict[str, Any], list[Edit]]:
    """Return the suggested variables and the edits that they preserve.

    Suggested lists and mappings are additions to the user's existing values.
    """
    plain = [*filter(_is_plain, edits)][:_MAX_EDITS]
    found: dict[str, Any] = {}
    kept: list[Edit] = []
    for edit in plain:
        for candidate in () if edit in kept else _candidates(templates, edit, edits):
            trial = _merged(found, candidate)
            given = _merged({name: templates.values.raw(name) for name in trial}, trial)
            entries = templates.render(templates.values.beside(given), edit.path).get(edit.path, ())
            if has(entries, edit):
                found = trial
                kept += [each for each in plain if each.path == edit.path and has(entries, each)]
                break
    return found, kept


def _is_plain(edit: Edit) -> bool:
    return bool(edit.value and is_exact(edit.value) and _PLAIN.fullmatch(edit.name + edit.value))


def _candidates(
    templates: Templates, edit: Edit, edits: Sequence[Edit]
) -> Iterator[dict[str, Any]]:
    if (runtime := _RUNTIME.fullmatch(edit.name)) and not edit.written and runtime[1] != "runc":
        options = {
            each.key: each.value.strip("\"'")
            for each in edits
            if _is_plain(each) and (one := _RUNTIME.fullmatch(each.name)) and one[1] == runtime[1]
        }
        kind = options.pop("runtime_type", "io.containerd.runc.v2")
        yield {
            "containerd_additional_runtimes": [
                {"name": runtime[1], "type": kind, "options": options}
            ]
        }
    text = "".join(map(templates.index.text, templates.tasks[edit.path].templates))
    if edit.name.startswith(_COREFILE):
        yield from _of_corefile(templates, edit, edits)
        return
    value = _typed(edit.value)
    # Match `KEY: {{ variable }}`, or kubeadm's two-line form with `name:` and `value:`.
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
    # Skip the *_extra_* variables if the template already writes this entry, which would then appear twice.
    for name in () if edit.written or edit.is_object else sorted(words_of(text)):
        if "_extra_" in name and isinstance(templates.values.raw(name), Mapping):
            yield {name: {edit.key: edit.value} if edit.is_flag else nested}


def _of_corefile(
    templates: Templates, edit: Edit, edits: Sequence[Edit]
) -> Iterator[dict[str, Any]]:
    """Yield candidate variables for edited forwarders and new directives in the Corefile's default zone."""
    if edit.name == f"{_COREFILE}.:53/forward":
        # Suggest upstream_dns_servers only if it is unset. A suggested list is appended to the user's list, and the two
        # together would not match the edited Corefile.
        if not templates.values.raw("upstream_dns_servers"):
            yield {"upstream_dns_servers": edit.value.split()[2:]}
        return
    own = [each for each in edits if each.path == edit.path]
    lines = [
        line
        for each in own
        if each.name.rpartition("/")[0] == f"{_COREFILE}.:53" and not each.written
        for line in _directive(
            each, [other for other in own if other.name.startswith(f"{each.name}/")]
        )
    ]
    name = f"{edit.path.rpartition('/')[2]}_additional_configs"
    if not templates.values.raw(name):
        yield {name: "\n".join(lines)}


def _directive(head: Edit, body: Sequence[Edit]) -> list[str]:
    """Return a Corefile directive's lines, or [] if it has nested blocks or repeated lines of unknown order."""
    if not all(
        _is_plain(each) and ", " not in each.value and each.name.count("/") < 3
        for each in (head, *body)
    ):
        return []
    return (
        [f"{head.value} {{", *(f"  {each.value}" for each in body), "}"] if body else [head.value]
    )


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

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
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.settings import is_exact

from ..._text import secrets
from ..assertions.names import strings
from ..index.parsing import words_of
from . import static_pods, whole_files
from .overwrites import Edit, Templates, Texts, has

# Matches values without Jinja syntax. Only those are suggested, so that text read from a host is never evaluated as a
# template.
_PLAIN = re.compile(r"""[\w"'./:,=%*@#+ \[\]-]*""")
_RUNTIME = re.compile(r".*\.runtimes\.([\w-]+)\.(runtime_type|options\.\w+)")
_COREFILE = ".data.Corefile:"
_VOLUME = re.compile(r"(/[^:]*):(/[^:]*):(ro|rw)")
_PATCHABLE = re.compile(
    r"(resources)\.(\w+)\.(.+)|(metadata)\.(labels|annotations)\.(.+)|(\w+Probe)\.(\w+(?:Seconds|Threshold))"
)
_PATH = re.compile(r"(?:^|[,:=])(/(?!/|dev/)[^,:]*)")
_MIRROR_OPTIONS = ("capabilities", "skip_verify", "override_path", "ca", "client")
_MAX_EDITS = 20


def variables(
    templates: Templates, edits: Sequence[Edit], texts: Texts
) -> tuple[dict[str, Any], list[Edit]]:
    """Return the suggested variables and the edits that they preserve.

    Suggested lists and mappings are additions to the user's existing values.
    """
    # Flags come last, because a flag may need a volume.
    plain = sorted(filter(_is_plain, edits), key=lambda each: each.is_flag)[:_MAX_EDITS]
    found: dict[str, Any] = {}
    kept: list[Edit] = []
    for edit in plain:
        if edit in kept or _lacks_volume(edit, {*edits} - {*kept}, texts):
            continue
        for candidate in _candidates(templates, edit, edits, texts):
            trial = _merged(found, candidate)
            given = _merged({name: templates.values.raw(name) for name in trial}, trial)
            entries = templates.render(templates.values.beside(given), edit.path).get(edit.path, ())
            if has(entries, edit):
                found = trial
                kept += [each for each in plain if each.path == edit.path and has(entries, each)]
                break
    return found, kept


def obstacle(edit: Edit, lost: Collection[Edit], texts: Texts) -> str:
    """Explain why no variable is suggested for one of the `lost` edits."""
    if _lacks_volume(edit, lost, texts):
        return "its path needs a volume"
    if edit.component and edit.value and not edit.is_flag:
        return "kubeadm_patches can keep it"
    return "no variable was found"


def _lacks_volume(edit: Edit, lost: Collection[Edit], texts: Texts) -> bool:
    """Return whether a flag names a path that the regenerated container may not see."""
    paths = _PATH.findall(edit.value) if edit.is_flag and not edit.name.endswith("prefix") else []
    if not paths:
        return False
    pod = static_pods.read(texts.get(edit.path) or "", edit.component)
    gone = {"", *(each.name for each in lost if each.path == edit.path)}
    return pod is None or any(static_pods.mount_of(pod, path) in gone for path in paths)


def _is_plain(edit: Edit) -> bool:
    return bool(edit.value and is_exact(edit.value) and _PLAIN.fullmatch(edit.name + edit.value))


def _candidates(
    templates: Templates, edit: Edit, edits: Sequence[Edit], texts: Texts
) -> Iterator[dict[str, Any]]:
    if edit.path.endswith("/hosts.toml"):
        yield from _of_mirrors(edit.path, texts.get(edit.path) or "")
        return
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
    if edit.component and not edit.is_flag and edit.name != static_pods.IMAGE:
        own = [each for each in edits if each.path == edit.path and _is_plain(each)]
        yield from _of_volumes(edit, own, text) if _is_new_volume(edit) else _of_patch(edit, own)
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


def _is_new_volume(edit: Edit) -> bool:
    is_volume = edit.name.startswith(static_pods.VOLUMES) and _VOLUME.fullmatch(edit.value)
    return bool(is_volume) and not edit.written


def _of_volumes(edit: Edit, own: Sequence[Edit], template: str) -> Iterator[dict[str, Any]]:
    volumes = []
    for each in filter(_is_new_volume, own):
        source, target, mode = each.value.split(":")
        name = each.name.removeprefix(static_pods.VOLUMES)
        volumes.append(
            {"name": name, "hostPath": source, "mountPath": target, "readOnly": mode == "ro"}
        )
    prefix = edit.component.removeprefix("kube-").replace("-", "_")
    yield from (
        {name: volumes}
        for name in sorted(words_of(template))
        if name.startswith(prefix) and name.endswith("_volumes")
    )


def _of_patch(edit: Edit, own: Sequence[Edit]) -> Iterator[dict[str, Any]]:
    """Yield one patch for all edited resources, probes, labels and annotations of a static pod."""
    fields: dict[str, Any] = {}
    for each in own if _PATCHABLE.fullmatch(edit.name) else ():
        if match := _PATCHABLE.fullmatch(each.name):
            nested = _typed(each.value) if match[7] else each.value
            for key in reversed([*filter(None, match.groups())]):
                nested = {key: nested}
            fields = _merged(fields, nested)
    patch = {"metadata": fields.pop("metadata")} if "metadata" in fields else {}
    if fields:
        patch["spec"] = {"containers": [{"name": edit.component, **fields}]}
    if patch:
        yield {"kubeadm_patches": [{"target": edit.component, "patch": patch}]}


def _of_mirrors(path: str, text: str) -> Iterator[dict[str, Any]]:
    """Yield the item that reproduces a whole hosts.toml, because Kubespray writes one file for each item."""
    live = dict(whole_files.entries(path, text))
    item = {"prefix": path.split("/")[-2]}
    item |= {"server": _typed(live["server"])} if "server" in live else {}
    mirrors = [
        # Kubespray requires capabilities. These are containerd's default.
        {"host": host, "capabilities": ["pull", "resolve", "push"]}
        | {
            key: _typed(live[name])
            for key in _MIRROR_OPTIONS
            if (name := f'host."{host}".{key}') in live
        }
        for host in whole_files.mirrors(text)
    ]
    found = {"containerd_registries_mirrors": [{**item, "mirrors": mirrors}]}
    if all(_PLAIN.fullmatch(each) and not secrets.in_url(each) for each in strings(found)):
        yield found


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

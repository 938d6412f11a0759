# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The output about a change that can be rolled back: its note in the plan, its file differences, and its failure."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._rollback import exits

from ..._text.lines import counted
from ..._text.outside import printable
from ..._text.secrets import HIDDEN
from ..._text.words import some
from ..step import Step

_PROTECTED = "Files and objects are saved first. If Kubespray or a health check fails, the change is rolled back."
_MAX_FINDINGS, _MAX_SETTINGS, _MAX_FILES = 3, 5, 12
# Path fragments of the main configuration files, which are listed first among the restored files.
_MAIN_FILES = ("/manifests/", "-config.yaml", ".env", ".toml")


def why_final(step: Step) -> str:
    """Return why a step cannot be rolled back, or "" if it can or if it changes no running component."""
    names = {*step.settings, *step.activates}
    if step.playbook == "upgrade_cluster" or "etcd_version" in names:
        return "a version upgrade cannot be undone"
    if step.changes_etcd_members or step.members:
        return "a change of the etcd members cannot be undone"
    if any(name.startswith("kube_encrypt") for name in names):
        return "Secrets that are stored with the new encryption cannot be read without it"
    if step.activates and not step.is_protected:
        return "to protect the changed settings, apply them in a plan of their own"
    return ""


def promise(step: Step) -> Iterator[str]:
    if why := why_final(step):
        yield f"No rollback: {why}. The step stops at the first failure."
    elif step.is_protected:
        yield _PROTECTED


def failures(by_host: Mapping[str, Sequence[Mapping[str, str]]]) -> list[str]:
    """Describe the failed component that most likely caused the other failures, with its error message."""
    found = sorted(
        ((host, each) for host, listed in sorted(by_host.items()) for each in listed),
        key=lambda pair: (exits.rank(pair[1]["component"]), not pair[1]["error"]),
    )
    if not found:
        return []
    first = found[0][1]
    hosts = dict.fromkeys(host for host, each in found if each["component"] == first["component"])
    others = dict.fromkeys(each["component"] for _host, each in found)
    del others[first["component"]]
    return [
        f"{first['component']} on {some(hosts)} {first['state']}{':' if first['error'] else '.'}",
        *([f"  {first['error']}"] if first["error"] else []),
        *([f"Also down: {some(others)}."] if others else []),
    ]


def findings(found: Iterable[Mapping[str, str]]) -> list[str]:
    """Describe the first few blocking findings, each check once."""
    by_check: dict[str, list[Mapping[str, str]]] = {}
    for each in found:
        by_check.setdefault(each["id"], []).append(each)
    lines = []
    for name, alike in [*by_check.items()][:_MAX_FINDINGS]:
        hosts = some(dict.fromkeys(each["place"] for each in alike if each["place"]))
        lines.append(f"{name}{f' on {hosts}' if hosts else ''}: {alike[0]['message']}")
    return lines


def settings(lines: Sequence[str]) -> list[str]:
    more = len(lines) - _MAX_SETTINGS
    shown = [f"Setting: {each}" for each in lines[:_MAX_SETTINGS]]
    return [*shown, *([f"And {counted(more, 'more setting')}."] if more > 0 else [])]


def difference(host: str, files: Sequence[Mapping[str, Any]], hides_values: bool) -> str:
    lines = [f"\nDIFFERENCE on {host}: {len(files)} of the saved files and objects changed."]
    with_entries = [each for each in files if each["entries"]][:_MAX_FILES]
    for file in with_entries:
        lines.append(f"   {file['path']}")
        # The items of a list share a name, so they look alike without their values.
        lines.extend(dict.fromkeys(_entry(each, hides_values) for each in file["entries"]))
    if others := [each["path"] for each in files if each not in with_entries]:
        lines.append(f"   Content not shown: {some(others, 5)}")
    return "\n".join(lines)


def _entry(entry: Mapping[str, Any], hides_value: bool) -> str:
    value = HIDDEN if hides_value or entry["value"] is None else entry["value"]
    return f"      {entry['sign']} {entry['name'] or 'a line without a key'}: {value}"


def restored(hosts: Mapping[str, Any], objects: Mapping[str, Any]) -> list[str]:
    """Summarize the reports of restore_files, by host, and of restore_objects."""
    changed = {host: each for host, each in sorted(hosts.items()) if each["files"]}
    paths = sorted(
        {path for each in changed.values() for path in each["files"]},
        key=lambda path: (not any(part in path for part in _MAIN_FILES), path),
    )
    restarted = dict.fromkeys(name for each in hosts.values() for name in each["restarted"])
    lines = []
    if paths:
        lines.append(f"Restored on {some(changed)}: {some(map(os.path.basename, paths))}.")
    if restarted:
        lines.append(f"Restarted: {some(restarted, 5)}.")
    if objects.get("objects"):
        lines.append(f"Restored in the cluster: {some(map(_named, objects['objects']))}.")
    return lines


def not_restored(hosts: Mapping[str, Any], objects: Mapping[str, Any]) -> list[str]:
    """Describe what has changed but was not restored, from the same reports."""
    left = {
        host: each["not_restored"] for host, each in sorted(hosts.items()) if each["not_restored"]
    }
    paths = sorted({printable(path) for each in left.values() for path in each})
    lines = [f"Changed on {some(left)}, and not restored: {some(paths, 5)}."] if left else []
    if objects.get("kept"):
        lines.append(
            "Not restored in the cluster, because they may hold data or somebody else's change: "
            f"{some(map(_named, objects['kept']), 5)}."
        )
    return lines


def _named(target: str) -> str:
    kind, _slash, rest = target.partition("/")
    return printable(f"{kind.partition('.')[0]} {rest.rpartition('/')[2]}")

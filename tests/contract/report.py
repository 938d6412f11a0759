# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check the supported Kubespray releases and master against the contract, and list what each one changes."""

from __future__ import annotations

import argparse
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import (
    collection,
    variable_names,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.contract import check
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.contract.declared import (
    Playbook,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.index import source, tasks
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.prediction import destructive

CLONE = Path(__file__).parents[2] / ".cache" / "kubespray.git"
_TYPES = {dict: "dictionary", list: "list", bool: "boolean", int: "number", float: "number"}
_TEMPLATE = "template"
# A key that is data, such as a version in a table of checksums.
_DATA = re.compile(r"v?[0-9]")


class Release:
    """What is compared of the Kubespray in `root`. Raises KubesprayError."""

    def __init__(self, root: Path) -> None:
        index = source.of(root)
        self.missing = check.missing(root)
        self.roles = {source.role_and_kind(file)[0] for file in index.contents} - {""}
        self.values = check.role_variables(index)
        self.known = variable_names.known(root)
        self.variables = self.known.names | self.values.keys()
        # Whether destructive.yml has a decision, by the title of the task.
        self.destructive = {
            destructive.title(task): bool(destructive.decision(task))
            for name in (Playbook.CLUSTER, Playbook.SCALE, Playbook.UPGRADE)
            if index.matching(f"playbooks/{name}.yml")
            for _cause, task in destructive.listed(tasks.playbook(index, name))
        }


def differences(old: Release, new: Release) -> dict[str, list[str]]:
    """Return the lines of each section. The first one is about `new` alone."""
    renamed = {_plain(role): role for role in new.roles - old.roles}
    before = {*map(_plain, old.destructive)}
    added = [title for title in new.destructive if _plain(title) not in before]
    shared = sorted(old.values.keys() & new.values.keys())
    return {
        "Missing items": [f"{item} (to {item.use.value})" for item in new.missing],
        "Renamed or removed roles": [
            f"{role} -> {renamed.get(_plain(role), 'removed')}"
            for role in sorted(old.roles - new.roles)
        ],
        "New destructive tasks": [
            f"{title} ({'reviewed' if new.destructive[title] else 'NOT REVIEWED'})"
            for title in added
        ],
        "Other destructive tasks without a decision": [
            title
            for title, decided in new.destructive.items()
            if not decided and title not in added
        ],
        "Renamed or removed variables": [*_names(old, new)],
        "Variables with another type or inner shape": [
            f"{name}: {change}"
            for name in shared
            if (change := _change(old.values[name], new.values[name]))
        ],
    }


def _plain(path: str) -> str:
    return path.replace("-", "_")


def _names(old: Release, new: Release) -> Iterator[str]:
    guesses = variable_names.removed(old.variables, new.known)
    added = sorted(new.variables - old.variables)
    for name in sorted(old.variables - new.variables):
        # A variable that was split keeps its name as the prefix of the parts.
        successors = [each for each in added if each.startswith(f"{name}_")] or guesses.get(name)
        if successors:
            yield f"{name} -> possibly {', '.join(successors)}"
            for each in successors:
                if change := _change(old.values.get(name), new.values.get(each)):
                    yield f"  {each}: {change}"
        else:
            yield f"{name} ({'removed' if name in guesses else 'no default, but still mentioned'})"


def _change(old: object, new: object) -> str:
    """Describe how the type or the inner shape of a default differs, or return "" if it does not or is unknown."""
    was, now = _type(old), _type(new)
    if {was, now} & {_TEMPLATE, "null"}:
        return ""
    if was != now:
        return f"{was} -> {now}"
    before, after = _shape(old), _shape(new)
    if not (before and after):
        return ""
    parts = [f"-{path}" for path in sorted(before.keys() - after.keys())]
    parts += [f"+{path}" for path in sorted(after.keys() - before.keys())]
    for path in sorted(before.keys() & after.keys()):
        if before[path] and after[path] and before[path] != after[path]:
            types = ("/".join(sorted(each[path])) for each in (before, after))
            parts.append(f"{path} {' -> '.join(types)}")
    return ", ".join(parts)


def _type(value: object) -> str:
    if isinstance(value, str):
        return _TEMPLATE if "{{" in value or "{%" in value else "string"
    return _TYPES.get(type(value), "null")


def _shape(value: object) -> dict[str, set[str]]:
    """Map each path inside a value to the known types there."""
    found: dict[str, set[str]] = {}
    for path, kind in _paths(value, ""):
        found.setdefault(path, set()).update({kind} - {_TEMPLATE, "null"})
    return found


def _paths(value: object, above: str) -> Iterator[tuple[str, str]]:
    """Yield (path, type). [] stands for the items of a list, and * for the keys of a table of similar entries."""
    parts = [(f"{above}[]", each) for each in value] if isinstance(value, list) else []
    if isinstance(value, Mapping):
        is_table = not above and all(isinstance(each, (Mapping, list)) for each in value.values())
        parts = [
            (f"{above}.{'*' if is_table or _DATA.match(str(key)) else key}", each)
            for key, each in value.items()
        ]
    for path, each in parts:
        yield path, _type(each)
        yield from _paths(each, path)


def _run(*command: object, given: bytes | None = None) -> bytes:
    return subprocess.run([*map(str, command)], input=given, capture_output=True, check=True).stdout


def report(repository: Path, supported: Sequence[str], others: Sequence[str], scratch: Path) -> int:
    """Print each release's differences from the one before. Return 1 if a supported one breaks the contract."""
    broken, base, base_name = [], None, ""
    for number, name in enumerate((*supported, *others)):
        git, root = ("git", "-C", repository), scratch / str(number)
        revision = collection.revision(name)
        commit = _run(*git, "log", "-1", "--format=%h of %cs", revision, "--").decode().strip()
        root.mkdir()
        _run("tar", "-xC", root, given=_run(*git, "archive", revision))
        compared = f", compared with {base_name}" if base else ""
        print(f"\n== {collection.pinned(name)[0]} ({commit}){compared}")
        try:
            release = Release(root)
        except collection.KubesprayError as exc:
            print(exc.why)
            broken.append(name)
            continue
        print(f"Missing: {len(release.missing)} of the contract's {len(check.ITEMS)} items.")
        for heading, lines in differences(base or release, release).items():
            if lines:
                print(f"{heading}:", *lines, sep="\n  ")
        broken += [name] if release.missing else []
        if name in supported:
            base, base_name = release, collection.pinned(name)[0]
    if failed := [name for name in broken if name in supported]:
        print(f"\nFAILED: supported releases break the contract: {', '.join(failed)}")
        return 1
    print(f"\nOK: all {len(supported)} supported releases satisfy the contract.")
    return 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--repository", type=Path, default=CLONE, help="a clone of Kubespray")
    parser.add_argument("refs", nargs="*", default=["master"], help="unsupported tags or branches")
    given = parser.parse_args()
    try:
        if given.repository == CLONE and not CLONE.exists():
            print(f"Cloning {collection.SOURCE} into {CLONE}", flush=True)
            _run("git", "clone", "--quiet", "--bare", collection.SOURCE, CLONE)
        with tempfile.TemporaryDirectory(prefix="k8n-contract-") as scratch:
            # Keep these releases from displacing the user's own in the index cache.
            os.environ["XDG_CACHE_HOME"] = scratch
            supported = [*collection.SUPPORTED.values()]
            return report(given.repository, supported, given.refs, Path(scratch))
    except subprocess.CalledProcessError as exc:
        print(
            f"{' '.join(exc.cmd)} failed: {exc.stderr.decode().strip()}\n"
            "Name a clone of Kubespray that has this revision: make contract REPOSITORY=/path/to/kubespray",
            file=sys.stderr,
        )
        return 2


if __name__ == "__main__":
    sys.exit(main())

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every name in released_names.yml still exists. At a release, run this file as a script to add the new names."""

from __future__ import annotations

import ast
import runpy
from functools import cache
from pathlib import Path

import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import registry, user_variables

ROOT = Path(__file__).resolve().parents[2]
RELEASED = Path(__file__).with_name("released_names.yml")


def load(text):
    return yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader)) or {}


def flattened(specs, prefix=""):
    """Yield the dotted path of each option or return value, and of its aliases, choices and config sources."""
    for name, spec in (specs or {}).items():
        for path in (f"{prefix}{each}" for each in (name, *spec.get("aliases", ()))):
            yield path
            yield from (f"{path}={choice}".replace(" ", "+") for choice in spec.get("choices", ()))
            for source in (*spec.get("env", ()), *spec.get("vars", ())):
                yield f"{path}@{source['name']}"
            yield from (f"{path}@{each['section']}.{each['key']}" for each in spec.get("ini", ()))
            for nested in ("options", "suboptions", "contains"):
                yield from flattened(spec.get(nested), f"{path}.")


@cache
def fragment(root, name):
    file, _dot, part = name.removeprefix("k8n.cluster.").partition(".")
    holder = runpy.run_path(str(root / f"plugins/doc_fragments/{file}.py"))["ModuleDocFragment"]
    return load(getattr(holder, part.upper() or "DOCUMENTATION"))


def documented_names(root):
    names = {"playbooks": {path.stem for path in root.glob("playbooks/*.yml")}}
    for path in root.glob("roles/*/meta/argument_specs.yml"):
        for entry, spec in load(path.read_bytes())["argument_specs"].items():
            names[f"role {path.parts[-3]} {entry}"] = set(flattened(spec.get("options")))
    for kind in ("callback", "inventory", "modules"):
        for path in root.glob(f"plugins/{kind}/[!_]*.py"):
            blocks = {
                name: load(ast.literal_eval(node.value))
                for node in ast.parse(path.read_bytes()).body
                if isinstance(node, ast.Assign)
                and (name := ast.unparse(node.targets[0])) in ("DOCUMENTATION", "RETURN")
            }
            options = set(flattened(blocks["DOCUMENTATION"].get("options")))
            for name in blocks["DOCUMENTATION"].get("extends_documentation_fragment", ()):
                if name.startswith("k8n.cluster."):
                    options.update(flattened(fragment(root, name).get("options")))
            names[f"{kind} {path.stem} options"] = options
            if returns := set(flattened(blocks.get("RETURN"))):
                names[f"{kind} {path.stem} returns"] = returns
    return names


def current_names():
    names = documented_names(ROOT)
    names["checks"] = set(registry.REGISTRY)
    names["thresholds"] = set(registry.THRESHOLDS)
    names["variables"] = set(user_variables.KNOWN)
    # Add node_probe's nested return values. Its documentation only refers to the modules that also return them.
    for part, module in (
        ("hostname", "hostname_check"),
        ("latency", "ssh_latency"),
        ("sudo", "sudo_check"),
    ):
        returns = names[f"modules {module} returns"]
        names["modules node_probe returns"].update(f"{part}.{name}" for name in returns)
    return names


def released_names():
    return {group: set(text.split()) for group, text in load(RELEASED.read_bytes()).items()}


def record(names):
    merged = released_names()
    for group, found in names.items():
        merged.setdefault(group, set()).update(found)
    header = RELEASED.read_text(encoding="utf-8").partition("---")[0]
    groups = {group: " ".join(sorted(found)) for group, found in merged.items()}
    RELEASED.write_text(
        header + yaml.safe_dump(groups, explicit_start=True, width=70), encoding="utf-8"
    )


def test_every_released_playbook_option_return_value_and_check_id_still_exists():
    released, current = released_names(), current_names()
    assert "deploy" in released["playbooks"]
    assert released.keys() - current.keys() == set()
    removed = [
        f"{group}: {name}" for group, names in released.items() for name in names - current[group]
    ]
    assert not removed, (
        f"Keep these working, or give their upgrade step in the changelog: {sorted(removed)}"
    )


if __name__ == "__main__":
    record(current_names())

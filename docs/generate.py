# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rewrite every generated part of the documentation: `python docs/generate.py`.

Needs ansible-core, but no PYTHONPATH, root or Kubespray.
"""

from __future__ import annotations

import ast
import importlib
import json
import re
import runpy
import sys
import tempfile
from collections.abc import Iterable, Sequence
from pathlib import Path
from types import ModuleType

import yaml

ROOT = Path(__file__).resolve().parent.parent
REFERENCE = ROOT / "docs" / "reference.md"
PLAYBOOK_INDEX = ROOT / "playbooks" / "README.md"
SCHEMA = ROOT / "docs" / "preflight.schema.json"
_PLACES = re.compile(r'(?<="place": \{"enum": )\[.*?\]')


def _imported(name: str) -> ModuleType:
    """Import on first use, because main() must first make the collection importable."""
    return importlib.import_module(f"ansible_collections.k8n.cluster.{name}")


def _table(header: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    lines = [
        "| " + " | ".join(cell.replace("|", r"\|") for cell in row) + " |"
        for row in (header, *rows)
    ]
    return "\n".join([lines[0], "|---" * len(header) + "|", *lines[1:]])


def checks() -> str:
    """One table for each group of checks, sorted in the order in which findings should be fixed."""
    model = _imported("plugins.plugin_utils._checks.model")
    registry = _imported("plugins.plugin_utils._checks.registry").REGISTRY
    headings = {
        model.HOST: "Preflight: each host",
        model.BETWEEN: "Preflight: between hosts",
        model.CONTROLLER: "Preflight: control node",
        model.INVENTORY: "Preflight: inventory and settings",
        model.ASSERTION: "Audit",
        model.DEPLOYED: "Verify",
    }
    rows: dict[str, list[Sequence[str]]] = {place: [] for place in model.PLACES}
    for check in sorted(registry.values(), key=lambda each: (each.stage, each.id)):
        notes = ["prepare fixes it"] if check.fixed_by_prepare else []
        notes += ["Kubespray asserts it"] if check.kubespray else []
        rows[check.place].append((f"`{check.id}`", check.severity, check.title, ", ".join(notes)))
    header = ("Id", "Severity", "Passes if", "Notes")
    return "\n\n".join(
        f"### {headings.get(place, place)}\n\n{_table(header, found)}"
        for place, found in rows.items()
    )


def thresholds() -> str:
    defaults = _imported("plugins.plugin_utils._checks.registry").THRESHOLDS
    rows = [(f"`{name}`", f"{value:g}") for name, value in sorted(defaults.items())]
    return _table(("Threshold", "Default"), rows)


def variables() -> str:
    options = _imported("plugins.plugin_utils._checks.playbook_options")
    rows = [
        (
            f"`{name}`",
            ", ".join(f"`{each}`" for each in spec.get("choices", ())) or spec["type"],
            "`{}`".format(json.dumps(spec["default"]).replace('"', ""))
            if "default" in spec
            else "",
            re.sub(r"C\((.+?)\)", r"`\1`", spec["description"]),
            ", ".join(options.readers(name)),
        )
        for name, spec in sorted(options.declared().items())
    ]
    return _table(("Variable", "Type", "Default", "Meaning", "Playbooks"), rows)


def plugins() -> str:
    rows = [
        (f"`{path.stem}`", kind.rstrip("s"), _short_description(path))
        for kind in ("inventory", "callback", "modules")
        for path in sorted((ROOT / "plugins" / kind).glob("[!_]*.py"))
    ]
    return _table(("Name", "Type", "Purpose"), rows)


def playbook_index() -> str:
    """The reference's section on playbooks, as a page of its own in playbooks/."""
    reference = REFERENCE.read_text(encoding="utf-8")
    license_header = reference.partition("\n# ")[0]
    section = reference.partition("\n## Playbooks\n")[2].partition("\n## ")[0]
    section = re.sub(r"\]\((?=#)", "](reference.md", section)
    section = re.sub(r"\]\((?!\.\./|https:)", "](../docs/", section)
    return (
        f"{license_header}\n<!-- Generated from docs/reference.md by `make docs`. -->\n\n"
        f"# Playbooks\n{section}"
    )


def _short_description(path: Path) -> str:
    for node in ast.parse(path.read_text(encoding="utf-8")).body:
        if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "DOCUMENTATION":
            return str(yaml.safe_load(ast.literal_eval(node.value))["short_description"])
    raise SystemExit(f"{path}: no DOCUMENTATION. Add one with a short_description.")


def filled(path: Path, parts: dict[re.Pattern[str], str]) -> str:
    """Return the file's text with each generated part replaced. Fail if a marker is missing."""
    text = path.read_text(encoding="utf-8")
    for pattern, content in parts.items():
        text, count = pattern.subn(content.replace("\\", r"\\"), text)
        if count != 1:
            raise SystemExit(
                f"{path}: found {count} matches of {pattern.pattern}, expected 1. Restore the markers from git."
            )
    return text


def between_markers(name: str) -> re.Pattern[str]:
    return re.compile(rf"(?<=<!-- {name} -->\n).*?(?=<!-- /{name} -->)", re.DOTALL)


def documents() -> dict[Path, str]:
    """The current text of every file that has a generated part."""
    tables = {
        "checks": checks(),
        "thresholds": thresholds(),
        "plugins": plugins(),
        "variables": variables(),
    }
    places = _imported("plugins.plugin_utils._checks.model").PLACES
    faults = _imported("tests.integration.faults.table")
    packages = runpy.run_path(str(ROOT / "docs/docsite/site/packages.py"))
    architecture = packages["PAGE"]
    return {
        REFERENCE: filled(
            REFERENCE, {between_markers(name): f"\n{text}\n\n" for name, text in tables.items()}
        ),
        PLAYBOOK_INDEX: playbook_index(),
        SCHEMA: filled(SCHEMA, {_PLACES: json.dumps([*places, None])}),
        faults.PAGE: faults.page(faults.load(), faults.seams()),
        packages["PICTURE"]: packages["picture"](),
        architecture: filled(architecture, {packages["TABLE"]: packages["table"]()}),
    }


def main() -> None:
    with tempfile.TemporaryDirectory() as directory:
        link = Path(directory, "ansible_collections", "k8n", "cluster")
        link.parent.mkdir(parents=True)
        link.symlink_to(ROOT)
        sys.path.insert(0, directory)
        for path, text in documents().items():
            if not path.is_file() or path.read_text(encoding="utf-8") != text:
                path.write_text(text, encoding="utf-8")
                print(f"updated {path.relative_to(ROOT)}")


if __name__ == "__main__":
    main()

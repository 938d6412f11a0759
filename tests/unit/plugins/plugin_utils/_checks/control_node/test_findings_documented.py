# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""docs/reference.md has every finding about the control node, with its severity."""

from __future__ import annotations

import re
from pathlib import Path

import ansible_collections.k8n.cluster

ROOT = Path(next(iter(ansible_collections.k8n.cluster.__path__)))
CODE = ROOT / "plugins" / "plugin_utils"


def in_code() -> set[tuple[str, str]]:
    found = set()
    for path in (CODE / "_checks" / "control_node").glob("*.py"):
        text = path.read_text(encoding="utf-8")
        if "module_utils._problems import" not in text:
            continue
        for severity, name in re.findall(r'\b(block|warn)\(\s*f?"([\w{}.]+)"', text):
            kinds = ("library", "collection") if "{need.kind}" in name else ("",)
            found |= {(name.replace("{need.kind}", kind), severity) for kind in kinds}
    return found


def in_docs(heading: str) -> set[tuple[str, str]]:
    text = (ROOT / "docs" / "reference.md").read_text(encoding="utf-8")
    table = text.partition(f"### {heading}\n")[2].partition("\n#")[0]
    return set(re.findall(r"^\| `(\w+)` \| (\w+) \|", table, re.M))


def test_every_control_node_finding_is_listed_with_its_severity_in_the_reference_docs() -> None:
    # Leave out controller_unknown, which is not in these checks' code: the report adds it if they did not run.
    control_node = {
        row for row in in_docs("Preflight: control node") if row[0] != "controller_unknown"
    }
    assert control_node <= in_code()
    assert in_code() <= control_node | in_docs("Preflight: inventory and settings"), (
        "run python docs/generate.py"
    )
    assert len(in_code()) > 25

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""docs/generate.py works in a fresh clone, and the committed documents are its output."""

from __future__ import annotations

import runpy
import shutil
import subprocess
import sys
from pathlib import Path

import ansible_collections.k8n.cluster
import pytest

ROOT = Path(next(iter(ansible_collections.k8n.cluster.__path__))).resolve()
GENERATE = runpy.run_path(str(ROOT / "docs/generate.py"))
NEW_CHECK = """
from dataclasses import replace
CHECKS = (*CHECKS, replace(CHECKS[0], id="just_added", title="a | b", severity="warn"))
THRESHOLDS = {**THRESHOLDS, "just_added_seconds": 7}
"""


def test_committed_documents_match_the_output_of_docs_generate_py():
    stale = [
        str(path.relative_to(ROOT))
        for path, text in GENERATE["documents"]().items()
        if path.read_text(encoding="utf-8") != text
    ]
    assert stale == [], "run python docs/generate.py"


def test_docs_generator_adds_a_new_verify_check_to_the_reference_in_a_fresh_checkout(tmp_path):
    for name in (
        "docs",
        "meta",
        "playbooks",
        "plugins",
        "roles",
        "tests/lab",
        "tests/integration/faults",
    ):
        shutil.copytree(ROOT / name, tmp_path / name)
    shutil.copy(ROOT / "ARCHITECTURE.md", tmp_path)
    with (tmp_path / "plugins/plugin_utils/_checks/deployed/certificates.py").open("a") as source:
        source.write(NEW_CHECK)

    subprocess.run([sys.executable, "-I", tmp_path / "docs/generate.py"], check=True)

    page = (tmp_path / "docs/reference.md").read_text(encoding="utf-8")
    assert r"| `just_added` | warn | a \| b |" in page.partition("### Verify\n")[2]
    assert "| `just_added_seconds` | 7 |" in page


def test_docs_generator_fails_if_a_page_lacks_the_end_marker_of_a_generated_section(tmp_path):
    page = tmp_path / "page.md"
    page.write_text("<!-- checks -->\nstale\n")
    with pytest.raises(SystemExit, match=r"page\.md: found 0 matches"):
        GENERATE["filled"](page, {GENERATE["between_markers"]("checks"): "new"})

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that the `find` text of each entry in tests/mutants/mutants.yml still occurs in the code."""

from __future__ import annotations

import runpy
from pathlib import Path

import ansible_collections.k8n.cluster
import yaml

MUTANTS = Path(next(iter(ansible_collections.k8n.cluster.__path__))).resolve() / "tests/mutants"


def test_every_mutation_test_entry_still_matches_its_source_line_and_lists_tests() -> None:
    misplaced = runpy.run_path(str(MUTANTS / "run.py"))["misplaced"]
    listed = yaml.safe_load((MUTANTS / "mutants.yml").read_text(encoding="utf-8"))
    assert [
        text for number, each in enumerate(listed, 1) if (text := misplaced(number, each))
    ] == []

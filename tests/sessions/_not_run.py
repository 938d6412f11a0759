# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""List the tests that the nox sessions skipped, with the reasons, at the end of the output.

The notes are collected in a file, because parallel sessions are separate processes.
"""

from __future__ import annotations

import atexit
import os
import re
import tempfile
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

NOTES = "K8N_NOT_RUN"


def print_at_exit() -> None:
    """Arrange for the list of skipped tests to be printed when nox exits. A nested nox leaves that to the outermost."""
    if NOTES not in os.environ:
        handle, os.environ[NOTES] = tempfile.mkstemp(prefix="k8n-not-run-")
        os.close(handle)
        atexit.register(_print_notes, Path(os.environ[NOTES]))


def note(text: str) -> None:
    """Record a skipped test or step. The text gives the reason, and how to enable it."""
    with open(os.environ[NOTES], "a", encoding="utf-8") as notes:
        notes.write(f"- {text}\n")


def note_skipped(report: Path) -> None:
    """Record the number of skipped tests for each reason in a JUnit report."""
    if not report.exists():
        return  # pytest stopped before it wrote the report
    reasons = Counter(
        skipped.get("message", "") for skipped in ElementTree.parse(report).iter("skipped")
    )
    for reason, count in reversed(reasons.most_common()):
        note(f"{count} of {report.stem}: {reason}")


def _print_notes(notes: Path) -> None:
    text = notes.read_text(encoding="utf-8")
    notes.unlink()
    if text:
        skipped = sum(map(int, re.findall(r"^- (\d+) of ", text, re.M)))
        print(f"\nNOT RUN:\n{text}Skipped tests: {skipped}", flush=True)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the sessions of noxfile.py have left out, and why, as the last lines of all.

The notes are in a file, because parallel sessions are processes of their own.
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


def say_at_exit() -> None:
    """Print the notes below what nox says itself, unless the nox that started this one does."""
    if NOTES not in os.environ:
        handle, os.environ[NOTES] = tempfile.mkstemp(prefix="k8n-not-run-")
        os.close(handle)
        atexit.register(_say, Path(os.environ[NOTES]))


def note(text: str) -> None:
    """Something was left out: what, why, and how it comes to run."""
    with open(os.environ[NOTES], "a", encoding="utf-8") as notes:
        notes.write(f"- {text}\n")


def note_skipped(report: Path) -> None:
    """Count a pytest run's skipped tests by their reasons, which say how they come to run."""
    if not report.exists():
        return  # it did not get so far
    reasons = Counter(
        skipped.get("message", "") for skipped in ElementTree.parse(report).iter("skipped")
    )
    for reason, count in reversed(reasons.most_common()):
        note(f"{count} of {report.stem}: {reason}")


def _say(notes: Path) -> None:
    text = notes.read_text(encoding="utf-8")
    notes.unlink()
    if text:
        skipped = sum(map(int, re.findall(r"^- (\d+) of ", text, re.M)))
        print(f"\nNOT RUN:\n{text}Skipped tests: {skipped}", flush=True)

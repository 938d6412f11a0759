# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that no file uses a banned word: one that is bold in the word list of CONTRIBUTING.md."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import ansible_collections.k8n.cluster
import pytest

ROOT = Path(next(iter(ansible_collections.k8n.cluster.__path__))).resolve()
LIST = re.compile(r"<!-- words -->.*<!-- /words -->", re.DOTALL)
NEVER = re.findall(
    r"^\| \*\*(.+)\*\* \|",
    LIST.findall((ROOT / "CONTRIBUTING.md").read_text(encoding="utf-8"))[0],
    re.MULTILINE,
)
# These files may contain the name of a deprecated option of preflight_report, although it is the first banned word with
# the suffix -ed.
WITH_OLD_OPTION = {
    "preflight_report.py",
    "released_names.yml",
    "test_deprecated_names.py",
    "changelog.yaml",
    "CHANGELOG.rst",
}
# Tool directories to skip, in case git is not available to list the files.
TOOLS = {".git", ".cache", ".nox", ".venv", ".mypy_cache", ".pytest_cache", ".ruff_cache", "__pycache__"}  # fmt: skip


def found(text: str) -> list[str]:
    """Return the banned words in a text, also with -s, -ed or -ing, inside names, or split across lines."""
    phrases = "|".join(r"[\W_]+".join(map(re.escape, phrase.split())) for phrase in NEVER)
    return re.findall(rf"(?<![a-z])(?:{phrases})(?:s|ed|ing)?(?![a-z])", text, re.IGNORECASE)


def files() -> Iterator[Path]:
    """Yield the tracked files, or all files if this copy is not a git repository."""
    run = subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, capture_output=True, check=False)
    names = [Path(name) for name in run.stdout.decode().split("\0") if name]
    tracked = names or [path.relative_to(ROOT) for path in ROOT.rglob("*")]
    for name in tracked:
        if TOOLS.isdisjoint(name.parts) and (ROOT / name).is_file():
            yield name


def test_no_file_contains_a_banned_word() -> None:
    wrong = {}
    names = list(files())
    for name in names:
        raw = (ROOT / name).read_bytes()
        # Skip binary files, which can contain any byte sequence.
        text = "" if b"\0" in raw else raw.decode("utf-8", "replace")
        if name == Path("CONTRIBUTING.md"):
            text = LIST.sub("", text)
        if name.name in WITH_OLD_OPTION:
            text = text.replace(f"{NEVER[0]}ed", "")
        if words := [*found(str(name)), *found(text)]:
            wrong[str(name)] = words
    assert len(names) > 500
    assert wrong == {}


@pytest.mark.parametrize("phrase", NEVER)
def test_banned_word_is_detected_when_capitalized_inflected_or_split_across_lines(
    phrase: str,
) -> None:
    broken = phrase.replace(" ", "\n    # ")
    for text in (
        phrase,
        phrase.capitalize(),
        f"_{phrase}ed_",
        f"{phrase}s.",
        f"{phrase}ing",
        broken,
    ):
        assert len(found(f"a {text} b")) == 1, text


def test_longer_word_that_contains_a_banned_word_is_allowed() -> None:
    assert NEVER
    assert not found(f"recom{NEVER[0]}ed a{NEVER[0]} {NEVER[0]}icant")

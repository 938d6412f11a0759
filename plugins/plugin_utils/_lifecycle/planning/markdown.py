# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Write a plan as reports/plan.md, for a pull request."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..._files import private_file
from ..._files.state import git
from ..._text.lines import counted
from ..._text.mask import Mask
from ..._text.outside import printable

FILE = Path("reports", "plan.md")


def write(folder: Path, summary: Mapping[str, Any], shown: str) -> None:
    """`summary` is the result of result.of(), and `shown` the plan as it was printed. Raises OSError."""
    git.make_private(folder / FILE.parent)
    private_file.write(folder / FILE, page(summary, shown))


def page(summary: Mapping[str, Any], shown: str) -> str:
    counts = (
        counted(len(summary[key]), noun)
        for key, noun in (("steps", "step"), ("refused", "refusal"))
    )
    lines = (printable(line, len(line)) for line in Mask()(shown).strip().split("\n"))
    text = "\n".join(lines)
    # Names and values stay text inside a code block, which only a fence at least as long as its own can end.
    fence = "`" * max([3, *(len(each) + 1 for each in re.findall("`+", text))])
    return (
        f"## Plan: `{summary['outcome']}`\n\n{', '.join(counts)}.\n\n{fence}text\n{text}\n{fence}\n"
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The table in .cache/bench.md, with the results of bench.py by ansible-core version."""

from __future__ import annotations

import time
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

PAGE = Path(__file__).resolve().parents[3] / ".cache" / "bench.md"
_HEAD = """\
| core | hosts | Kubespray | day | runs | (b) wall, CPU | (d) wall, CPU | b : d wall | b : d CPU | e : d CPU |
|---|---|---|---|---|---|---|---|---|---|
"""


class Median(NamedTuple):
    """The median wall time and control node CPU time, in seconds."""

    wall: float
    cpu: float


def write(core: str, hosts: str, kubespray: str, rounds: int, took: Mapping[str, Median]) -> None:
    """Add or replace the table row for the minor version of ansible-core `core` and the host set `hosts`.

    `took` holds the medians by ansible.cfg variant: "b" (Kubespray's), "d" (init's) and optionally "e" (an earlier
    init's).
    """
    b, d = took["b"], took["d"]
    key = f"| {core.rpartition('.')[0]} | {hosts} |"
    cells = (
        kubespray,
        time.strftime("%Y-%m-%d"),
        str(rounds),
        *(f"{each.wall:.0f} s, {each.cpu:.0f} s" for each in (b, d)),
        f"**{b.wall / d.wall:.2f}**",
        f"**{b.cpu / d.cpu:.2f}**",
        f"{took['e'].cpu / d.cpu:.2f}" if "e" in took else "",
    )
    table = PAGE.read_text(encoding="utf-8").partition(_HEAD)[2] if PAGE.exists() else ""
    rows = [row for row in table.splitlines() if not row.startswith(key)]
    rows.append(f"{key} {' | '.join(cells)} |")
    PAGE.parent.mkdir(parents=True, exist_ok=True)
    PAGE.write_text(_HEAD + "\n".join(sorted(rows)) + "\n", encoding="utf-8")

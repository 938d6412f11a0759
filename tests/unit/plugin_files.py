# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find a module, action or playbook by its short name."""

from __future__ import annotations

import importlib
import re
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


@cache
def dotted(kind):
    """Map the short name of each plugin of this kind to its name within the collection."""
    folder = ROOT / "plugins" / kind
    return {
        each.stem: ".".join(each.relative_to(folder).with_suffix("").parts)
        for each in folder.rglob("[!_]*.py")
    }


def fqcn(name):
    return f"k8n.cluster.{(dotted('modules') | dotted('action'))[name]}"


def path(kind, name, root=ROOT):
    return root / "plugins" / kind / f"{dotted(kind).get(name, name).replace('.', '/')}.py"


def imported(kind, name):
    return importlib.import_module(
        f"ansible_collections.k8n.cluster.plugins.{kind}.{dotted(kind)[name]}"
    )


def playbook_names() -> list[str]:
    """Return each playbook's path relative to playbooks/, without the suffix. Internal playbooks are included."""
    folder = ROOT / "playbooks"
    paths = (*folder.glob("*.yml"), *folder.glob("__internal/*.yml"))
    return sorted(str(each.relative_to(folder).with_suffix("")) for each in paths)


def is_local(play) -> bool:
    """Return whether a play targets only localhost, or no host if its import is not selected."""
    return bool(
        re.fullmatch(
            r"localhost|\{\{ 'localhost'\s+if lookup\(.*\) else 'all:!all' }}", play["hosts"]
        )
    )

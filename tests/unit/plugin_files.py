# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find a module or action by its short name, through the redirects of meta/runtime.yml."""

from __future__ import annotations

import importlib
import re
from functools import cache
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]


@cache
def redirects(kind):
    routes = yaml.safe_load((ROOT / "meta/runtime.yml").read_bytes())["plugin_routing"]
    return {
        name: route["redirect"].removeprefix("k8n.cluster.")
        for name, route in routes.get(kind, {}).items()
        if "redirect" in route
    }


def path(kind, name, root=ROOT):
    return root / "plugins" / kind / f"{redirects(kind).get(name, name).replace('.', '/')}.py"


def imported(kind, name):
    target = redirects(kind).get(name, name)
    return importlib.import_module(f"ansible_collections.k8n.cluster.plugins.{kind}.{target}")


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

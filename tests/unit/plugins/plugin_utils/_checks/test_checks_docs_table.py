# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the check declarations from which docs/generate.py builds the table of checks."""

from __future__ import annotations

import re
from pathlib import Path

import ansible_collections.k8n.cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import PLACES
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.registry import (
    REGISTRY,
    THRESHOLDS,
)

ROOT = Path(next(iter(ansible_collections.k8n.cluster.__path__)))


def test_every_check_has_a_valid_id_severity_scope_and_title() -> None:
    for name, check in REGISTRY.items():
        assert re.fullmatch(r"[a-z][a-z0-9_]+", name), name
        assert check.severity in ("block", "warn"), name
        assert check.place in PLACES, name
        assert 10 < len(check.title) <= 90, name
        assert not check.title.endswith("."), name
    for name, value in THRESHOLDS.items():
        assert value > 0, name


def test_every_problem_id_in_the_code_is_a_registered_check() -> None:
    found: dict[str, set[str]] = {}
    for path in (ROOT / "plugins").rglob("*.py"):
        text = path.read_text(encoding="utf-8")
        for severity, name in re.findall(r'\b(block|warn)\(\s*"(\w+)"', text):
            found.setdefault(name, set()).add(severity)
    assert len(found) > 60
    assert [name for name in found if name not in REGISTRY] == []
    assert {
        name: severities
        for name, severities in found.items()
        if REGISTRY[name].severity not in severities
    } == {}

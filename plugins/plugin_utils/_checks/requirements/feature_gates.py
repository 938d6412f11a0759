# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Detect feature gates that the requested Kubernetes version rejects.

The Kubernetes binaries cannot be asked, because they are not downloaded yet, so feature_gates.yml lists the gates.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache, partial
from pathlib import Path
from typing import Any

import yaml

from ..._kubespray.settings.arguments import GATES
from ..._kubespray.versions import order
from .model import Rule, Variables


@cache
def _releases() -> dict[str, Any]:
    return dict(yaml.safe_load(Path(__file__).with_suffix(".yml").read_text(encoding="utf-8")))


def _reasons(gate: str, minor: str) -> Iterator[str]:
    name, _equals, value = (part.strip() for part in gate.partition("="))
    for release, gates in _releases().items():
        if order(release) <= order(minor) and name in gates["removed"].split():
            yield f"{name} (removed in {release})"
        elif (
            release == minor
            and name
            in gates["always_off" if value.lower() in ("true", "t", "1") else "always_on"].split()
        ):
            yield f"{name} (locked to its default)"


def _rejected(variable: str, variables: Variables) -> str:
    gates = [
        gate for each in variables.items(variable) for gate in str(each).split(",") if "=" in gate
    ]
    minor = ".".join(variables.text("kube_version").lstrip("v").split(".")[:2]) if gates else ""
    return ", ".join(reason for gate in gates if minor for reason in _reasons(gate, minor))


RULES = tuple(
    Rule(
        partial(_rejected, variable),
        f"Kubernetes <kube_version> does not start with these gates in {variable}: <found>.",
        f"Remove them from {variable}.",
    )
    for variable in ("kube_feature_gates", *GATES.values())
)

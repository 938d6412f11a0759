# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The plan, with its ordered steps and its refusals, and its storage in plan.json."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from dataclasses import fields
from typing import Any, NamedTuple

from .._files.state.store import DIRECTORY, StateFile, deleting
from . import kinds
from .messages import Refusal
from .step import OPTIONAL, Step


class Plan(NamedTuple):
    """Ordered steps and refusals. `digest` identifies the inventory and settings that the plan was made from."""

    steps: tuple[Step, ...]
    refused: tuple[Refusal, ...]
    etcd: str
    digest: str

    def text(self) -> str:
        """Serialize the plan for plan.json."""
        steps = [_dump_step(step) for step in self.steps]
        return STATE.dumps({**self._asdict(), "steps": steps})

    def remainder_of(self, saved: Plan) -> Plan | None:
        """Return this plan if it is what is left of the approved plan `saved`, otherwise None.

        That is so if both have the same digest, and this plan's steps match the last steps of `saved`.
        """
        rest = saved.steps[max(len(saved.steps) - len(self.steps), 0) :]
        steps = tuple(filter(None, (now.remainder_of(was) for now, was in zip(self.steps, rest))))
        fits = self.digest == saved.digest and len(steps) == len(self.steps)
        return self._replace(steps=steps) if fits else None


def _dump_step(step: Step) -> dict[str, Any]:
    optional = {each.name for each in fields(step) if each.metadata == OPTIONAL}
    return {
        "what": step.what,
        **{name: value for name, value in vars(step).items() if value or name not in optional},
    }


def _parse_step(data: Mapping[str, Any]) -> Step:
    values = {**data}
    kind = kinds.named(values.pop("what"))
    for each in fields(kind):
        if each.metadata == OPTIONAL and each.name not in values:
            continue
        # Raise KeyError for a missing field. Using the default instead would run something that the user did not
        # approve.
        value = values[each.name]
        if str(each.type).startswith("tuple"):
            values[each.name] = tuple(value)
    return kind(**values)


def _parse(data: Mapping[str, Any]) -> Plan:
    steps = tuple(map(_parse_step, data["steps"]))
    return Plan(steps, tuple(map(tuple, data["refused"])), data["etcd"], data["digest"])


STATE = StateFile(DIRECTORY / "plan.json", 1, _parse, deleting("Delete the file and plan again."))


def read(text: str) -> Plan:
    """Parse the output of Plan.text(). Raises StateError."""
    return STATE.loads(text)


def digest(*inputs: object) -> str:
    """Return a hash of the inputs, for detecting changes."""
    return hashlib.sha256(json.dumps(inputs, sort_keys=True, default=str).encode()).hexdigest()

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Bring the expected effects of settings into a plan."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.observation import (
    DIFFERS,
    FOREIGN,
    UNSEEN,
)

from ..._kubespray.settings.chosen import Digests
from ..._text.fixes import extended
from ..._text.words import some
from ..messages import KUBELET_RESTARTS, Refusal
from ..step import Step
from . import remedies, verdicts
from .model import CHECKPOINT, Expectations, Expected
from .verdicts import Status

_KEPT = {FOREIGN: "of another tool or a manual edit", UNSEEN: "it could not be read"}
_RESTARTS = (
    "Components that have not loaded their new configuration then restart, one host at a time."
)


class Effects:
    """The expected effects of the settings, together with their state on the cluster before any change."""

    def __init__(self, expected: Expectations, observed: Mapping[str, Any]) -> None:
        self._expected = {name: _only_own(name, each, observed) for name, each in expected.items()}
        self._observed = observed
        self._verdicts = verdicts.decide(expected, observed)
        self.unused = {name for name, each in expected.items() if each["unused"]}
        self.removable = {
            name
            for name, each in expected.items()
            if any(one["action"] == "object" for one in each["follow_ups"])
            or each["commands"] != self._expected[name]["commands"]
        }
        self.contradicted = {
            name: each.detail
            for name, each in self._verdicts.items()
            if each.needs_run and not expected[name]["is_changed"] and name not in self.unused
        }

    def corrected(self, recorded: Digests) -> Digests:
        """Return `recorded` with a dummy digest for each setting that the running cluster contradicts.

        Such a setting then counts as changed, so that the plan applies it again.
        """
        return {
            host: {
                name: "differs" if name in self.contradicted else digest
                for name, digest in own.items()
            }
            for host, own in recorded.items()
        }

    def open(self, planned: Mapping[str, object]) -> Iterator[tuple[str, verdicts.Verdict]]:
        """Yield the settings that are not in effect and that no step applies."""
        for name, each in self._verdicts.items():
            if each.status is Status.NO_EFFECT or (
                each.status is Status.PENDING
                and name not in planned
                and not self._expected[name]["is_changed"]
            ):
                yield name, each

    def refusals(self) -> Iterator[Refusal]:
        for name, each in self._expected.items():
            if verdicts.unmet(name, each, self._observed):
                yield (
                    f"{name} needs a manual step.",
                    extended(verdicts.remedy(each), " Then plan again."),
                )

    def attach(self, steps: Sequence[Step], names: Sequence[str]) -> tuple[Step, ...]:
        """Add the settings' follow-up actions, such as rollouts, to the last step that configures the whole cluster."""
        last = max(
            (number for number, step in enumerate(steps) if step.configures_cluster), default=None
        )
        if last is None or not names:
            return tuple(steps)
        known = [self._expected[name] for name in names if name in self._expected]
        follow_ups = [*{str(one): one for each in known for one in each["follow_ups"]}.values()]
        # Run the rollouts first: when a later action deletes a ConfigMap to have it recreated, the new pods must be the
        # ones that recreate it.
        follow_ups.sort(key=lambda each: each["action"] != "rollout")
        effects = [
            *(remedies.sentence(each["action"], each["target"]) for each in follow_ups),
            _RESTARTS,
            *(note for each in known for note in each["notes"]),
            *(
                verdicts.remedy(each)
                for each in known
                if each["commands"] and not each["is_precondition"]
            ),
        ]
        drains = any(each["action"] == CHECKPOINT for each in follow_ups)
        own = [each for each in steps[last].effects if not (drains and each == KUBELET_RESTARTS)]
        step = replace(
            steps[last],
            effects=(*own, *dict.fromkeys(effects)),
            activates=tuple(names),
            follow_ups=tuple(follow_ups),
        )
        return (*steps[:last], step, *steps[last + 1 :])


def _only_own(name: str, expected: Expected, observed: Mapping[str, Any]) -> Expected:
    """Remove from `expected` each deletion of a file or object that Kubespray is not proven to have created.

    A note is added for each item that is kept as a result.
    """
    seen = verdicts.observations(name, expected, observed)
    allowed: dict[tuple[str, ...], dict[str, bool]] = {}
    kept: dict[tuple[str, str], list[str]] = {}
    for check, host, state in seen:
        if "deletion" in check:
            # Do not delete a leftover label or taint that now has a different value: it is no longer the one that the
            # old setting created.
            is_replaced = check["is_leftover"] and state == DIFFERS
            allowed.setdefault(tuple(check["deletion"]), {})[host] = (
                state not in _KEPT and not is_replaced
            )
        if state == FOREIGN or (state == UNSEEN and "deletion" in check):
            kept.setdefault((check["label"], _KEPT[state]), []).extend(
                [] if check["kind"] == "object" else [host]
            )
    follow_ups = []
    for each in expected["follow_ups"]:
        hosts = allowed.get((each["action"], each["target"]), {})
        if all(hosts.values()):
            follow_ups.append(each)
        elif any(hosts.values()):
            follow_ups.append({**each, "hosts": [host for host in hosts if hosts[host]]})
    notes = [
        f"Kept, because {why}: {label}{f' on {some(on)}' if on else ''}."
        for (label, why), on in kept.items()
    ]
    is_taken_over = any(
        state == FOREIGN and verdicts.is_addon(check) for check, _host, state in seen
    )
    commands = [] if is_taken_over else expected["commands"]
    return {
        **expected,
        "follow_ups": follow_ups,
        "notes": [*expected["notes"], *notes],
        "commands": commands,
    }

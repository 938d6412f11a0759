# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that a new type of plan step needs only one file and one list entry, and that released plans still load."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import kinds, model, run, text
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.step import Step
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._lifecycle.step_commands import (
    commands,
)
from recorded_cluster import HEAD, HOSTS, NEW, cluster, planned

# Plans saved by a released version: each plan.json, with the title, steps.json key and commands of its steps.
RELEASED = json.loads(Path(__file__).with_name("released_plans.json").read_text(encoding="utf-8"))
MOVED = (
    "activate|api_endpoint|etcd_leave|etcd_rejoin|etcd_restore|etcd_servers|etcd_v2_off|uncordon"
)


def reworded(title):
    """Translate a step title from a released plan.json to its current wording.

    Only the displayed title may change; the step's key in steps.json must stay the same.
    """
    title = re.sub("Give (.*) the data of etcd again", r"Rejoin \1 to etcd", title)
    return title.replace("Tell all hosts that etcd is", "Set the etcd endpoints on all hosts to")


def as_run_today(kind, runs):
    """Return the commands of a released plan with today's checks, which run in other playbooks."""
    text = re.sub(rf"k8n\.cluster\.({MOVED})\b", r"k8n.cluster.__internal.\1", json.dumps(runs))
    runs = json.loads(re.sub(r"\b(k8n_(leave|rejoin|restore))\b", r"_\1", text))
    if kind.startswith("Apply"):
        # The executor runs preflight when it saves the hosts, and they are prepared before the first wave.
        kept = [each for each in runs if each != ["k8n.cluster.preflight"]]
        is_deploy = kept[-1][0] == "k8n.cluster.deploy"
        return [*kept[:-1], *([["k8n.cluster.prepare"]] if is_deploy else []), kept[-1]]
    if not kind.startswith("Add") or ["k8n.cluster.preflight"] not in runs:
        return runs
    at = runs.index(["k8n.cluster.preflight"])
    return [*runs[:at], ["k8n.cluster.__internal.preflight_with_facts"], *runs[at + 2 :]]


@dataclass(frozen=True)
class Reboot(Step):
    what = "reboot"
    heading = "Reboot {}"

    zones: tuple[str, ...] = ()

    @classmethod
    def preconditions(cls, context):
        if not context.new:
            yield "No spare node.", "Add one."

    @classmethod
    def plan(cls, context):
        yield cls((HEAD,), "reboot", effects=("Its pods restart.",), zones=("east",))

    def commands(self, context):
        yield ["k8n.cluster.reboot", "--limit", *self.hosts]

    def advice(self):
        return "Check the console."


def test_new_type_of_plan_step_works_with_only_a_class_and_a_registry_entry(monkeypatch, tmp_path):
    monkeypatch.setattr(kinds, "KINDS", [*kinds.KINDS, Reboot])
    refused = planned(cluster())
    assert (refused.steps, refused.refused) == ((), (("No spare node.", "Add one."),))

    made = planned(cluster([*HOSTS, NEW]))
    assert f"2. Reboot {HEAD}\n   k8n.cluster.__internal.reboot\n   Its pods restart." in "\n".join(
        text.lines(made, {})
    )
    model.STATE.write(tmp_path, made.text())
    saved = model.STATE.read(tmp_path)
    assert made.remainder_of(saved) == saved

    command, output = ["k8n.cluster.reboot", "--limit", HEAD], []
    assert run.run(saved, [], tmp_path, lambda each: int(each == command), output.append) == 1
    assert "at k8n.cluster.reboot. Check the console." in output[-1]
    assert run.run(saved, [], tmp_path, lambda each: 0, output.append) == 0
    assert [*run.times(tmp_path)] == ["Add the worker", "Reboot ..."]


def test_every_module_in_a_steps_package_is_registered_as_exactly_one_step_type():
    files = Path(kinds.__file__).parent.rglob("steps/[a-z]*.py")
    assert sorted(path.stem for path in files) == sorted(kind.what for kind in kinds.KINDS)


@pytest.mark.parametrize("case", RELEASED, ids=lambda case: case["steps"][0][1])
def test_plan_saved_by_an_earlier_release_loads_and_runs_equivalent_commands(case):
    saved = model.read(case["file"])
    assert json.loads(saved.text()) == json.loads(case["file"])
    assert [
        [step.title, step.kind, commands(step, ["hosts.ini"], Path("prod"))] for step in saved.steps
    ] == [[reworded(title), kind, as_run_today(kind, runs)] for title, kind, runs in case["steps"]]


@pytest.mark.parametrize(
    ("old", "new", "cause"),
    [('"what": "', '"what": "x', "unknown kind"), ('"tags"', '"other"', "'tags' is missing")],
)
def test_saved_plan_with_an_unknown_step_type_or_a_missing_field_is_rejected(old, new, cause):
    with pytest.raises(StateError, match=cause):
        model.read(RELEASED[0]["file"].replace(old, new))
